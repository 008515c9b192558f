package dataroot

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"path"
	"unicode/utf8"
)

// Limits on user files. Clients cannot refer to a path longer than maxUserPath.
const (
	maxUserPath  = 1024 // bytes, relative to the user's directory
	maxUserFiles = 1_000_000
)

// UserFile is a user's file on the server.
type UserFile struct {
	User string
	Name string // slash-separated, relative to the user's directory
	Size int64
	root *Root
}

// Path returns the file's path in the data directory.
func (f UserFile) Path() string { return path.Join(payloadDir, f.User, f.Name) }

// Open opens the file for reading. The reader stops at Size, even if the file has grown since.
func (f UserFile) Open() (io.ReadCloser, error) {
	file, _, err := f.root.open(f.Path())
	if err != nil {
		return nil, err
	}
	return &cutFile{io.LimitReader(file, f.Size), file}, nil
}

type cutFile struct {
	io.Reader
	file *os.File
}

func (f *cutFile) Close() error { return f.file.Close() }

// Files yields the user files in sorted order. Unreadable and irregular files are reported as
// findings, including symbolic links, which are not followed. Empty directories are reported as
// [NotTaken]. The only error yielded is the context's.
func (r *Root) Files(ctx context.Context, found func(Finding)) iter.Seq2[UserFile, error] {
	return func(yield func(UserFile, error) bool) {
		w := &fileWalk{root: r, ctx: ctx, found: found, yield: yield}
		for _, e := range r.list(payloadDir, maxListed, found) {
			if w.ended {
				return
			}
			name := path.Join(payloadDir, e.Name())
			switch {
			case e.IsDir() && utf8.ValidString(name):
				w.dir(e.Name(), "")
			case e.IsDir():
				found(Finding{File: name, Reason: BadFile, Detail: "the name is not valid UTF-8"})
			case !e.Type().IsRegular():
				found(Finding{File: name, Reason: BadFile, Detail: notRegular(e.Type())})
			default:
				found(Finding{File: name, Reason: BadFile, Detail: "not inside a user's directory"})
			}
		}
		if w.left > 0 {
			found(Finding{File: payloadDir, Reason: TooMany, Detail: fmt.Sprintf("%d files beyond the limit of %d are skipped", w.left, maxUserFiles)})
		}
	}
}

func notRegular(mode fs.FileMode) string {
	return fmt.Sprintf("not a regular file: %v", mode.Type())
}

// fileWalk walks the user directories.
type fileWalk struct {
	root  *Root
	ctx   context.Context
	found func(Finding)
	yield func(UserFile, error) bool
	files int
	left  int // files over the limit
	ended bool
}

// dir walks a subdirectory of a user's home, or the home itself if inside is "".
func (w *fileWalk) dir(user, inside string) {
	where := path.Join(payloadDir, user, inside)
	if len(inside) > maxUserPath {
		w.found(Finding{File: where, Reason: BadFile, Detail: fmt.Sprintf("the path exceeds %d bytes, so clients cannot use it; its content is skipped", maxUserPath)})
		return
	}
	problems := 0
	entries := w.root.list(where, maxListed, func(f Finding) {
		problems++
		w.found(f)
	})
	if len(entries) == 0 && problems == 0 {
		w.found(Finding{File: where, Reason: NotTaken, Detail: "an empty directory"})
	}
	for _, e := range entries {
		if w.ctx.Err() != nil && !w.ended {
			w.ended = true
			w.yield(UserFile{}, context.Cause(w.ctx))
		}
		if w.ended {
			return
		}
		w.entry(user, path.Join(inside, e.Name()), e)
	}
}

func (w *fileWalk) entry(user, name string, e fs.DirEntry) {
	if e.IsDir() && utf8.ValidString(name) {
		w.dir(user, name)
		return
	}
	at := path.Join(payloadDir, user, name)
	info, err := w.root.root.Lstat(at)
	switch {
	case errors.Is(err, fs.ErrNotExist): // deleted concurrently
	case err != nil:
		w.found(unreadable(at, err))
	case !utf8.ValidString(name):
		w.found(Finding{File: at, Reason: BadFile, Detail: "the name is not valid UTF-8"})
	case !info.Mode().IsRegular():
		w.found(Finding{File: at, Reason: BadFile, Detail: notRegular(info.Mode())})
	case w.files == maxUserFiles:
		w.left++
	default:
		w.files++
		w.ended = !w.yield(UserFile{User: user, Name: name, Size: info.Size(), root: w.root}, nil)
	}
}
