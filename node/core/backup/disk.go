package backup

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// DiskOf identifies the file system that holds a path, or would hold it if it were created. It returns
// "" if it cannot tell. Two partitions of one drive count as different disks.
func DiskOf(path string) string {
	path, err := filepath.Abs(path)
	if err != nil {
		return ""
	}
	for {
		id, err := fileSystemID(path)
		if !errors.Is(err, fs.ErrNotExist) || path == filepath.Dir(path) {
			return id
		}
		path = filepath.Dir(path)
	}
}

// CheckFiles returns the newest generation in dir, or an error unless it has all its files with the
// right sizes. Unlike [Verify], it does not read them.
func CheckFiles(dir string) (*Manifest, error) {
	m, err := Read(dir)
	if err != nil {
		return nil, err
	}
	for _, f := range m.AllFiles() {
		path := filepath.Join(dir, f.Name)
		info, err := os.Stat(path)
		if err != nil {
			return nil, err
		}
		if info.Size() != f.Size {
			return nil, damaged(path, "it has the wrong size")
		}
	}
	return m, nil
}
