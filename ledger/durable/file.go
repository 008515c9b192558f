package durable

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
)

// DamageError reports a corrupt file.
type DamageError struct {
	Path   string
	Detail string
}

func (e *DamageError) Error() string { return fmt.Sprintf("%s is damaged: %s", e.Path, e.Detail) }

// SameFile reports whether two paths lead to the same existing file or directory.
func SameFile(a, b string) bool {
	first, err := os.Stat(a)
	if err != nil {
		return false
	}
	second, err := os.Stat(b)
	return err == nil && os.SameFile(first, second)
}

// ReadFile reads a whole file. It fails if the file is larger than limit bytes.
func ReadFile(path string, limit int64) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	tooLarge := func() error { return fmt.Errorf("larger than the limit of %d bytes", limit) }
	if info, err := f.Stat(); err == nil && info.Mode().IsRegular() && info.Size() > limit {
		return nil, tooLarge()
	}
	raw, err := io.ReadAll(io.LimitReader(f, limit+1))
	if err == nil && int64(len(raw)) > limit { // a pipe, or a file that is growing
		err = tooLarge()
	}
	return raw, err
}

// WriteFile replaces one of the node's own files atomically and durably. It gets exactly the given
// mode, because root may write it for the service's user.
func WriteFile(path string, data []byte, mode fs.FileMode) error {
	f, err := create(path, Private, Unfinished+"%d")
	if err != nil {
		return err
	}
	if mode != Private { // skipping chmod lets private files go on file systems without modes
		err = f.Chmod(mode)
	}
	err = errors.Join(err, Give(f.Name(), filepath.Dir(path)))
	if err == nil {
		_, err = f.Write(data)
	}
	if err != nil {
		return errors.Join(err, f.Abort())
	}
	return f.Commit()
}

// The permissions of a new [File], which the umask may narrow.
const (
	Private  fs.FileMode = 0o600
	Readable fs.FileMode = 0o644
)

// File is a file that is written as a stream and appears atomically on Commit. The caller must call
// Commit or Abort. To write a byte slice, use [WriteFile].
type File struct {
	*os.File
	path  string
	fresh bool // must not replace an existing file
	done  bool
}

// Create starts a temporary file next to path, with the permissions perm before the umask. Commit
// renames it to path, replacing any existing file.
func Create(path string, perm fs.FileMode) (*File, error) { return create(path, perm, ".%d.part") }

// CreateNew is like [Create], but it and Commit fail with an error wrapping [fs.ErrExist] if path
// exists.
func CreateNew(path string, perm fs.FileMode) (*File, error) {
	if err := vacant(path); err != nil {
		return nil, err
	}
	f, err := Create(path, perm)
	if err == nil {
		f.fresh = true
	}
	return f, err
}

// create starts a temporary file named path followed by suffix, which formats a random number.
// [os.CreateTemp] would need a chmod afterwards, which ignores the umask.
func create(path string, perm fs.FileMode, suffix string) (*File, error) {
	name := path + fmt.Sprintf(suffix, rand.Uint32())
	f, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_EXCL, perm)
	if err != nil {
		if failed := (*fs.PathError)(nil); errors.As(err, &failed) {
			failed.Op, failed.Path = "create", path // report the final name, not the temporary one
		}
		return nil, err
	}
	return &File{File: f, path: path}, nil
}

func vacant(path string) error {
	_, err := os.Lstat(path)
	switch {
	case err == nil:
		return &fs.PathError{Op: "create", Path: path, Err: fs.ErrExist}
	case errors.Is(err, fs.ErrNotExist):
		return nil
	}
	return err
}

// Commit syncs the file and renames it to its final name. If that fails, it removes the temporary
// file.
func (f *File) Commit() error {
	err := errors.Join(f.Sync(), f.File.Close())
	if err == nil && f.fresh {
		err = vacant(f.path)
	}
	if err == nil {
		err = Rename(f.Name(), f.path)
	}
	if err != nil {
		return errors.Join(err, f.Abort())
	}
	f.done = true
	return SyncDir(filepath.Dir(f.path))
}

// Abort removes the file. After Commit it does nothing.
func (f *File) Abort() error {
	if f.done {
		return nil
	}
	f.done = true
	_ = f.File.Close() // may already be closed; only the removal matters
	return os.Remove(f.Name())
}

// NewerError reports that a file or directory has a format version that only a newer release
// supports.
type NewerError struct{ Version, Known int }

func (e *NewerError) Error() string {
	return fmt.Sprintf("a newer release of pyvnode wrote it: it has version %d, and this release supports up to version %d", e.Version, e.Known)
}
