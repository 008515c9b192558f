//go:build !(darwin || dragonfly || freebsd || linux || netbsd || openbsd)

package durable

import (
	"io"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// shareLock locks a file against writers. On this platform the lock excludes other readers too.
func shareLock(file string) (io.Closer, error) {
	f, err := openLock(file)
	if err != nil {
		return nil, err
	}
	if f == nil {
		return io.NopCloser(nil), nil
	}
	if err := f.Close(); err != nil {
		return nil, err
	}
	lock, err := vfs.Default.Lock(file)
	if noLock(err) {
		return io.NopCloser(nil), nil
	}
	return lock, err
}

// CanWrite reports whether this process may write to a directory. On this platform that cannot be
// checked in advance, so it always reports true.
func CanWrite(string) bool { return true }
