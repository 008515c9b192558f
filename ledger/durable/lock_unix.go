//go:build darwin || dragonfly || freebsd || linux || netbsd || openbsd

package durable

import (
	"errors"
	"io"
	"os"
	"sync"
	"syscall"
)

// lockedFiles has the paths that this process has locked with [exclusiveLock]. POSIX would grant the
// process such a lock again, and release it when either descriptor is closed.
var lockedFiles sync.Map

// exclusiveLock creates or truncates a file, and locks it without waiting.
func exclusiveLock(file string) (io.Closer, error) {
	if _, held := lockedFiles.LoadOrStore(file, true); held {
		return nil, errors.New("lock held by current process")
	}

	f, err := os.Create(file)
	if err != nil {
		lockedFiles.Delete(file)
		return nil, err
	}

	lock := lockedFile{f}
	all := syscall.Flock_t{Type: syscall.F_WRLCK, Whence: io.SeekStart}
	if err := syscall.FcntlFlock(f.Fd(), syscall.F_SETLK, &all); err != nil {
		_ = lock.Close() // nothing was written
		return nil, err
	}
	return lock, nil
}

// lockedFile is a file in [lockedFiles].
type lockedFile struct{ f *os.File }

func (l lockedFile) Close() error {
	err := l.f.Close()
	if !errors.Is(err, os.ErrClosed) { // after a second Close, the path may have another holder
		lockedFiles.Delete(l.f.Name())
	}
	return err
}

// shareLock takes a shared lock on a file.
func shareLock(file string) (io.Closer, error) {
	f, err := openLock(file)
	if err != nil {
		return nil, err
	}
	if f == nil {
		return io.NopCloser(nil), nil
	}
	all := syscall.Flock_t{Type: syscall.F_RDLCK, Whence: io.SeekStart}
	if err := syscall.FcntlFlock(f.Fd(), syscall.F_SETLK, &all); err != nil {
		_ = f.Close() // nothing was written
		return nil, err
	}
	return f, nil
}

// CanWrite reports whether this process may write to a directory.
func CanWrite(dir string) bool {
	const w = 2 // W_OK of access(2)
	return syscall.Access(dir, w) == nil
}
