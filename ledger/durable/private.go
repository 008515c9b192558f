package durable

import (
	"fmt"
	"io/fs"
	"runtime"
)

// PermissionError reports that other users of this machine can access a private file.
type PermissionError struct {
	Path string
	Mode fs.FileMode
}

func (e *PermissionError) Error() string {
	return fmt.Sprintf("%s can be read by other users of this machine (mode %#o), but it must be private to this node", e.Path, e.Mode)
}

// CheckPrivate returns a [*PermissionError] if a file's mode grants any access to its group or to
// others. It always succeeds on Windows, which has no such bits.
func CheckPrivate(file string, info fs.FileInfo) error {
	if mode := info.Mode().Perm(); mode&0o077 != 0 && runtime.GOOS != "windows" {
		return &PermissionError{Path: file, Mode: mode}
	}
	return nil
}
