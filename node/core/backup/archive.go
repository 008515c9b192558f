package backup

import (
	"archive/tar"
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"
)

// archiveDir writes a directory as a tar archive, without the paths for which skip reports true. Files
// that disappear meanwhile are left out.
//
// The directory may be a symbolic link, for example to an encrypted disk. Links inside it are not
// followed, because they could lead anywhere.
func (w *writer) archiveDir(ctx context.Context, out io.Writer, dir string, skip func(name string) bool) error {
	root, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return err
	}
	archive := tar.NewWriter(out)
	err = filepath.WalkDir(root, func(file string, e fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil {
			return err
		}

		inside, err := filepath.Rel(root, file)
		name := filepath.ToSlash(inside)
		switch {
		case err != nil:
			return err
		case name == "." && !e.IsDir():
			return errors.New("it is not a directory")
		case name != "." && skip(name):
			if e.IsDir() {
				return fs.SkipDir
			}
		case e.Type().IsRegular():
			return archiveFile(ctx, archive, name, file)
		case !e.IsDir():
			w.warn("%s is a symbolic link or special file, and is not backed up", file)
		}
		return nil
	})
	return cmp.Or(err, archive.Close())
}

func archiveFile(ctx context.Context, to *tar.Writer, name, file string) error {
	f, err := os.Open(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	// Data appended meanwhile is left for the next backup.
	if err := to.WriteHeader(&tar.Header{Name: name, Size: info.Size(), Mode: 0o600, ModTime: info.ModTime(), Format: tar.FormatPAX}); err != nil {
		return err
	}
	_, err = io.CopyN(to, &reader{ctx, f}, info.Size())
	if errors.Is(err, io.EOF) {
		err = errors.New("it was truncated while it was being read; try again")
	}
	return err
}

// isOrdinary reports whether a member of an untrusted archive is a regular file that stays inside the
// target directory.
func isOrdinary(h *tar.Header) bool {
	for key := range h.PAXRecords {
		if strings.HasPrefix(key, "GNU.sparse.") { // a few bytes could fill the disk
			return false
		}
	}
	return h.Typeflag == tar.TypeReg && filepath.IsLocal(h.Name) && path.Clean(h.Name) == h.Name
}

// extract creates a private file. A zero modTime means now.
func extract(root *os.Root, name string, modTime time.Time, from io.Reader) error {
	name = filepath.FromSlash(name)
	if err := root.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		return err
	}
	f, err := root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, from)
	return errors.Join(err, f.Sync(), f.Close(), root.Chtimes(name, modTime, modTime))
}
