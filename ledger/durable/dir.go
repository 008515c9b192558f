package durable

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

// Exists reports whether path names a file, a directory or a link, even a dangling one. A path that
// cannot be examined counts as missing.
func Exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// MkdirAll creates a directory and any missing parents with mode 0700. It syncs the parent, so the
// directory is durable even if it already existed.
func MkdirAll(dir string) error {
	dir = filepath.Clean(dir)
	parent := filepath.Dir(dir)
	if _, err := os.Stat(parent); errors.Is(err, fs.ErrNotExist) && parent != dir {
		if err := MkdirAll(parent); err != nil {
			return err
		}
	}
	if err := os.Mkdir(dir, 0o700); err == nil {
		err = Give(dir, parent)
		if err != nil {
			return err
		}
	} else if err := os.MkdirAll(dir, 0o700); err != nil { // succeeds if the directory exists
		return err
	}
	return SyncDir(parent)
}

// SyncDir fsyncs a directory, making its entries durable. On Windows that is neither possible nor
// needed.
func SyncDir(path string) error {
	return syncDir(path, os.Open)
}

// SyncDirIn is like [SyncDir], for a directory inside root.
func SyncDirIn(root *os.Root, name string) error {
	return syncDir(name, root.Open)
}

func syncDir(name string, open func(string) (*os.File, error)) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	d, err := open(name)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

// Disk returns the free and total bytes of the file system that contains dir.
func Disk(dir string) (free, all uint64, err error) { return diskSpace(dir) }

// Unfinished is the infix of [WriteFile]'s temporary files, between the final name and a random
// number.
const Unfinished = ".unfinished-"

// RemoveUnfinished removes the temporary files that interrupted [WriteFile] calls left in dir for
// the given base names. The caller must hold the lock that guards writes to those files.
func RemoveUnfinished(dir string, files ...string) error {
	there, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	var errs []error
	for _, entry := range there {
		name, number, ok := strings.Cut(entry.Name(), Unfinished)
		if !ok || number == "" || strings.Trim(number, "0123456789") != "" || !slices.Contains(files, name) || !entry.Type().IsRegular() {
			continue
		}
		errs = append(errs, os.Remove(filepath.Join(dir, entry.Name())))
	}
	return errors.Join(errs...)
}

// Glob returns the paths below dir that match a slash-separated pattern. Unlike with [filepath.Glob],
// brackets and stars in dir itself are taken literally.
func Glob(dir, pattern string) ([]string, error) {
	found, err := fs.Glob(os.DirFS(filepath.Clean(dir)), pattern)
	for i, name := range found {
		found[i] = filepath.Join(dir, filepath.FromSlash(name))
	}
	return found, err
}
