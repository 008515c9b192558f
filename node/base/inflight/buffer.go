package inflight

import (
	"sync"
	"time"
)

// slowAfter is the time after which an unfinished transfer counts as slow.
const slowAfter = 2 * time.Second

// buffer is an amount of memory that transfers share. When it is full, slow transfers may keep only half
// of it, so that they cannot lock the others out. It is safe for concurrent use.
type buffer struct {
	limit int

	mu     sync.Mutex
	used   int
	moving map[*transfer]bool // the transfers that can be evicted
}

func newBuffer(limit int) *buffer { return &buffer{limit: limit, moving: map[*transfer]bool{}} }

// transfer is a body that arrives, or an answer that leaves.
type transfer struct {
	started time.Time
	// interrupt makes a blocked read or write of the transfer fail.
	interrupt func()

	// These are guarded by the buffer's mu.
	charged    int
	progressed time.Time
	evicted    bool
}

// charge notes a transfer's progress, raises its charge to a total, and reports whether there was room. No
// transfer is charged more than half of the buffer, so that one of any size can succeed.
func (b *buffer) charge(t *transfer, total int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()

	total = min(total, b.limit/2)
	now := time.Now()
	t.progressed = now
	for !t.evicted && b.used-t.charged+total > b.limit {
		if !b.evictSlowest(now) {
			return false
		}
	}
	if t.evicted {
		return false
	}

	b.used += total - t.charged
	t.charged = total
	b.moving[t] = true
	return true
}

// evictSlowest ends the slow transfer that has been idle for longest. It reports false if slow transfers
// are within their share of the buffer.
func (b *buffer) evictSlowest(now time.Time) bool {
	var slowest *transfer
	total := 0
	for t := range b.moving {
		if now.Sub(t.started) < slowAfter {
			continue
		}
		total += t.charged
		if slowest == nil || t.progressed.Before(slowest.progressed) {
			slowest = t
		}
	}
	if total <= b.limit/2 {
		return false
	}

	b.used -= slowest.charged
	slowest.charged = 0
	slowest.evicted = true
	delete(b.moving, slowest)
	slowest.interrupt()
	return true
}

// finish protects a transfer from eviction, and reports whether it has been evicted already.
func (b *buffer) finish(t *transfer) (evicted bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.moving, t)
	return t.evicted
}

// release returns a transfer's share of the buffer.
func (b *buffer) release(t *transfer) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.moving, t)
	b.used -= t.charged
	t.charged = 0
}
