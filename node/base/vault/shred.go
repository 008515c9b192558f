package vault

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"pyvnode/ledger/durable"
)

// shredSuffix marks a file that is being overwritten.
const shredSuffix = ".shred"

// Shred overwrites and removes a file, if it exists. It renames the file first, so a crash never leaves
// a half-overwritten file under the original name.
func Shred(path string) error {
	doomed := strings.TrimSuffix(path, shredSuffix) + shredSuffix
	if err := durable.Rename(path, doomed); err != nil {
		return replaced(err, fs.ErrNotExist, nil)
	}
	if err := overwrite(doomed); err != nil {
		return err
	}
	return os.Remove(doomed)
}

// overwrite fills a regular file with zeros. It does not follow links.
func overwrite(path string) error {
	info, err := os.Lstat(path)
	if err != nil || !info.Mode().IsRegular() {
		return err
	}
	if err := durable.SyncDir(filepath.Dir(path)); err != nil { // otherwise a power failure could undo a rename
		return err
	}
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = io.CopyN(f, zeros{}, info.Size())
	return errors.Join(err, f.Sync(), f.Close())
}

type zeros struct{}

func (zeros) Read(b []byte) (int, error) {
	clear(b)
	return len(b), nil
}
