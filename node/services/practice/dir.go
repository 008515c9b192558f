package practice

import (
	"errors"
	"os"
	"path/filepath"

	"pyvnode/ledger/durable"
)

const dirPattern = "pyvnode-practice-*"

// Dir is the temporary directory of a practice node or network. It is locked while it is in use.
type Dir struct {
	path   string
	unlock func() error
}

// NewDir creates a directory, and deletes those that killed processes left behind.
func NewDir() (*Dir, error) {
	removeAbandoned()
	path, err := os.MkdirTemp("", dirPattern)
	if err != nil {
		return nil, err
	}
	unlock, err := durable.LockDir(path, false)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(path))
	}
	return &Dir{path, unlock}, nil
}

// Data returns a single node's data directory.
func (d *Dir) Data() string { return d.Path("node") }

// Path returns the path of a file in the directory.
func (d *Dir) Path(name string) string { return filepath.Join(d.path, name) }

// Remove deletes the directory.
func (d *Dir) Remove() error { return errors.Join(d.unlock(), os.RemoveAll(d.path)) }

// removeAbandoned ignores errors, because some directories may belong to other users.
func removeAbandoned() {
	paths, _ := durable.Glob(os.TempDir(), dirPattern)
	for _, path := range paths {
		info, err := os.Lstat(path)
		if err != nil || !info.IsDir() {
			continue
		}
		d := &Dir{path: path}
		if files, _ := os.ReadDir(path); len(files) == 0 {
			continue // a node that is starting has not locked its directory yet
		}
		if d.unlock, err = durable.LockDir(path, false); err == nil {
			_ = d.Remove()
		}
	}
}
