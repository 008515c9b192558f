package pebbledb

import (
	"errors"
	"sync/atomic"
	"time"
)

// ErrClosed is returned by every use of a database or snapshot once its Close has begun.
var ErrClosed = errors.New("the ledger is closed")

// errStillInUse is the failure of a Close that gave up waiting for a call or a scan.
var errStillInUse = errors.New("the database is still being read")

// closePatience is how long Close waits for the calls and scans in progress. A scan ends at its next
// step, so only a hung disk or an abandoned scan takes this long.
const closePatience = 30 * time.Second

// closedFlag is the bit of [usage.state] that Close sets.
const closedFlag = 1 << 62

// usage counts the calls in progress, because Pebble panics if it is used during or after its Close.
// Unlike a read lock, it lets a scan make further calls while Close is waiting.
type usage struct {
	state atomic.Int64  // the number of calls, plus closedFlag
	idle  chan struct{} // receives a value when a call leaves the closed database idle
}

func newUsage() *usage { return &usage{idle: make(chan struct{}, 1)} }

// enter begins a call, or returns [ErrClosed]. After a nil result, the caller must call leave.
func (u *usage) enter() error {
	if u.state.Add(1)&closedFlag != 0 {
		u.leave()
		return ErrClosed
	}
	return nil
}

func (u *usage) leave() {
	if u.state.Add(-1) != closedFlag {
		return
	}
	select {
	case u.idle <- struct{}{}:
	default: // already signalled
	}
}

func (u *usage) isClosed() bool { return u.state.Load()&closedFlag != 0 }

// close refuses new calls, and waits for those in progress. It returns [ErrClosed] if it was called
// before, and errStillInUse after closePatience.
func (u *usage) close() error {
	before := u.state.Or(closedFlag)
	switch {
	case before&closedFlag != 0:
		return ErrClosed
	case before == 0:
		return nil
	}

	select {
	case <-u.idle:
		return nil
	case <-time.After(closePatience):
		return errStillInUse
	}
}
