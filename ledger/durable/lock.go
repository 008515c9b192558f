package durable

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"pyvnode/ledger/oserror"
)

// ErrLocked is returned when a lock is already held.
var ErrLocked = errors.New("in use by another process")

const (
	// lockPatience is Lock's timeout. Other holders keep the lock only while they modify one file.
	lockPatience = 10 * time.Second
	lockPoll     = 2 * time.Millisecond
)

// Lock acquires an exclusive lock on file, against other processes and other callers in this one,
// and returns a function that releases it. The file is created if needed and is never removed.
// Within a process, a lock must always be named by the same path. Lock waits until ctx is done or
// for 10 seconds, after which the error wraps [ErrLocked].
func Lock(ctx context.Context, file string) (unlock func() error, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, lockPatience, ErrLocked)
	defer cancel()
	tick := time.NewTicker(lockPoll)
	defer tick.Stop()
	for {
		lock, err := TryLock(file)
		if err == nil {
			return lock.Close, nil
		}
		if errors.As(err, new(*fs.PathError)) { // cannot create the file, so retrying will not help
			return nil, err
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return nil, fmt.Errorf("%s: %w", file, context.Cause(ctx))
		}
	}
}

// TryLock is like [Lock], but fails at once if the file is locked. Closing the result releases the lock.
func TryLock(file string) (io.Closer, error) {
	lock, err := exclusiveLock(file)
	if err != nil {
		return nil, err
	}
	if err := Give(file, filepath.Dir(file)); err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	return lock, nil
}

// LockFile is the empty file that [LockDir] locks.
const LockFile = "LOCK"

// locks tracks the directories that this process has locked. POSIX locks do not work within one
// process: closing any descriptor for the file releases them.
var locks = lockTable{used: map[string]*lockState{}}

type lockTable struct {
	mu   sync.Mutex
	used map[string]*lockState
}

type lockState struct {
	readers int // 0 for one writer
	file    io.Closer
}

// errInProcess is returned when this process already holds a conflicting lock.
var errInProcess = errors.New("already in use by this process")

// LockDir locks a directory for one writer or any number of readers, without waiting. Readers
// change nothing, not even the lock file; if they cannot open it, as on read-only media, they
// proceed without a lock. The error wraps [ErrLocked] unless it is due to permissions or a
// read-only file system.
func LockDir(dir string, reading bool) (unlock func() error, err error) {
	unlock, err = locks.lock(dir, reading)
	if err != nil && !errors.Is(err, fs.ErrPermission) && !oserror.IsReadOnly(err) {
		err = fmt.Errorf("%w (%w)", ErrLocked, err)
	}
	return unlock, err
}

func (l *lockTable) lock(dir string, reading bool) (unlock func() error, err error) {
	dir, err = filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	state := l.used[dir]
	switch {
	case state == nil:
		file := filepath.Join(dir, LockFile)
		state = new(lockState)
		if reading {
			state.file, err = shareLock(file)
		} else {
			state.file, err = TryLock(file)
		}
		if err != nil {
			return nil, err
		}
		l.used[dir] = state
	case !reading || state.readers == 0:
		return nil, errInProcess
	}
	if reading {
		state.readers++
	}
	return func() error { return l.unlock(dir, state) }, nil
}

func (l *lockTable) unlock(dir string, state *lockState) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if state.readers--; state.readers > 0 {
		return nil
	}
	delete(l.used, dir)
	return state.file.Close()
}

// noLock reports whether err means that the lock file is missing or inaccessible.
func noLock(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) || oserror.IsReadOnly(err)
}

// openLock opens a lock file for reading. It returns nil if the file is missing or inaccessible.
func openLock(file string) (*os.File, error) {
	f, err := os.Open(file)
	if noLock(err) {
		return nil, nil
	}
	return f, err
}
