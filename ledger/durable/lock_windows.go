package durable

import (
	"io"
	"os"

	"golang.org/x/sys/windows"
)

// exclusiveLock creates or truncates a file, and keeps everybody else from opening it.
func exclusiveLock(file string) (io.Closer, error) {
	name, err := windows.UTF16PtrFromString(file)
	if err != nil {
		return nil, err
	}

	const access = windows.GENERIC_READ | windows.GENERIC_WRITE
	const noSharing = 0
	handle, err := windows.CreateFile(name, access, noSharing, nil, windows.CREATE_ALWAYS, windows.FILE_ATTRIBUTE_NORMAL, 0)
	if err != nil {
		return nil, err // not a PathError, which would keep [Lock] from retrying
	}
	return os.NewFile(uintptr(handle), file), nil
}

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
	lock, err := exclusiveLock(file)
	if noLock(err) {
		return io.NopCloser(nil), nil
	}
	return lock, err
}

// CanWrite reports whether this process may write to a directory. On this platform that cannot be
// checked in advance, so it always reports true.
func CanWrite(string) bool { return true }
