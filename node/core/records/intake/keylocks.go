package intake

import (
	"context"
	"slices"
	"sync"

	"pyvnode/node/core/records/keyindex"
)

// keyLocks has a readers-writer lock for each key. A caller takes all of its keys at once, so callers
// cannot deadlock. The zero value is ready to use.
type keyLocks struct {
	mu        sync.Mutex
	shared    map[keyindex.Key]int
	exclusive map[keyindex.Key]bool
	released  chan struct{} // closed at the next release; nil if nobody waits
}

// share waits until no key is locked exclusively, and locks all in shared mode.
func (l *keyLocks) share(ctx context.Context, keys []keyindex.Key) (release func(), err error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if err := l.awaitNone(ctx, keys, l.isExclusive); err != nil {
		return nil, err
	}
	if l.shared == nil {
		l.shared = map[keyindex.Key]int{}
	}
	for _, key := range keys {
		l.shared[key]++
	}

	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		for _, key := range keys {
			if l.shared[key]--; l.shared[key] == 0 {
				delete(l.shared, key)
			}
		}
		l.wake()
	}, nil
}

// lock locks keys exclusively. It blocks new shared locks while it waits for the existing ones to be
// released.
func (l *keyLocks) lock(ctx context.Context, keys []keyindex.Key) (release func(), err error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if err := l.awaitNone(ctx, keys, l.isExclusive); err != nil {
		return nil, err
	}
	if l.exclusive == nil {
		l.exclusive = map[keyindex.Key]bool{}
	}
	for _, key := range keys {
		l.exclusive[key] = true
	}

	if err := l.awaitNone(ctx, keys, l.isShared); err != nil {
		l.unlock(keys)
		return nil, err
	}
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.unlock(keys)
	}, nil
}

// The methods below require l.mu.

func (l *keyLocks) isExclusive(key keyindex.Key) bool { return l.exclusive[key] }

func (l *keyLocks) isShared(key keyindex.Key) bool { return l.shared[key] > 0 }

func (l *keyLocks) unlock(keys []keyindex.Key) {
	for _, key := range keys {
		delete(l.exclusive, key)
	}
	l.wake()
}

func (l *keyLocks) wake() {
	if l.released != nil {
		close(l.released)
		l.released = nil
	}
}

// awaitNone waits until none of the keys is held. It unlocks l.mu meanwhile.
func (l *keyLocks) awaitNone(ctx context.Context, keys []keyindex.Key, held func(keyindex.Key) bool) error {
	for slices.ContainsFunc(keys, held) {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if l.released == nil {
			l.released = make(chan struct{})
		}
		released := l.released

		l.mu.Unlock()
		select {
		case <-released:
		case <-ctx.Done():
		}
		l.mu.Lock()
	}
	return nil
}
