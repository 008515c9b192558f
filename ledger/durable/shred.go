package durable

import (
	"errors"
	"os"
)

// maxShredded is the number of bytes that [Shred] overwrites.
const maxShredded = 2 << 20

// Shred overwrites a small file and deletes it. The content may survive on storage that relocates
// writes, such as SSDs and file systems with snapshots.
func Shred(path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	info, err := f.Stat()
	if err == nil {
		_, err = f.Write(make([]byte, min(info.Size(), maxShredded)))
	}
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	return os.Remove(path)
}
