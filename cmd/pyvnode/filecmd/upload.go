package filecmd

import (
	"context"
	"io"
	"io/fs"
	"os"
	"sync/atomic"
	"time"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/files"
	"pyvnode/node/client"
	"pyvnode/node/frontend/localapi"
)

var errChanged = &terminal.Failure{
	Code:    terminal.ExitFailure,
	Reason:  "file-changed",
	Message: "the file changed while it was being read, so nothing was added",
	Hint:    "wait until it is complete, and run the command again",
}

// upload streams a file to the node.
func upload(ctx context.Context, a *cli.App, node *localapi.Client, path string, u files.Upload) (added *client.File, err error) {
	err = terminal.WithFile(path, func(file *os.File) error {
		info, err := file.Stat()
		if err != nil {
			return err
		}
		if info.IsDir() {
			return terminal.UsageError(path+" is a directory", "pack it into one file first")
		}
		u.Size = -1
		if info.Mode().IsRegular() {
			u.Size = info.Size()
		}

		content := &stableFile{ctx: ctx, file: file, before: info}
		progress := showProgress(a, "adding", content, u.Size)
		defer progress.stop()
		u.Content = progress

		added, err = node.UploadFile(ctx, u)
		if content.changed.Load() {
			return errChanged
		}
		return err
	})
	return added, err
}

// interruptDelay is how long an interrupt may take to be noticed after it has ended a pipe's writer.
const interruptDelay = 500 * time.Millisecond

// stableFile is a reader that fails at the end of its content if that may be incomplete: a regular file has
// changed meanwhile, or Ctrl-C has ended a pipe. Otherwise the node would notarise a fragment.
type stableFile struct {
	ctx     context.Context
	file    *os.File
	before  fs.FileInfo
	changed atomic.Bool
}

func (s *stableFile) Read(p []byte) (int, error) {
	n, err := s.file.Read(p)
	if err != io.EOF {
		return n, err
	}

	if !s.before.Mode().IsRegular() {
		select {
		case <-s.ctx.Done():
			return n, context.Cause(s.ctx)
		case <-time.After(interruptDelay):
			return n, io.EOF
		}
	}

	now, err := s.file.Stat()
	if err != nil {
		return n, err
	}
	if now.Size() != s.before.Size() || !now.ModTime().Equal(s.before.ModTime()) {
		s.changed.Store(true)
		return n, errChanged
	}
	return n, io.EOF
}
