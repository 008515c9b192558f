// Package gather collects concurrent calls into groups, so that they can share a request or a commit.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with [Gatherer.Do].
package gather

import (
	"context"
	"sync"
	"time"
)

const (
	// MaxDelay is the longest that a call waits for others.
	MaxDelay = 4 * time.Millisecond
	// MaxItems is the size of the largest group.
	MaxItems = 256

	// minItems is the number of concurrent calls below which none waits.
	minItems = 4
	// The usual number of concurrent calls is the highest of the current and the previous period.
	period = 100 * time.Millisecond
)

// Gatherer forms groups of as many items as it has recently had calls at once. Callers that each wait for their
// last item then all end up in one group, which starts as soon as the last of them arrives. The zero value is
// ready to use.
type Gatherer[T any] struct {
	mu             sync.Mutex
	open           *group[T] // the group that takes further items, or nil
	active         int       // the calls that have not returned
	peak, lastPeak int       // of active, in the current and the previous period
	periodBegan    time.Time
}

type group[T any] struct {
	items []T
	full  chan struct{}
	done  chan struct{}
}

// Do calls alone if there are few concurrent calls. Otherwise it adds item to a group, and waits until together
// has handled that group. Only the first call's together is used, in a new goroutine. If ctx ends first, Do
// returns its error, and the item stays in the group.
func (g *Gatherer[T]) Do(ctx context.Context, item T, alone func(), together func([]T)) error {
	joined, isFirst := g.join(item)
	defer g.leave()

	if joined == nil {
		alone()
		return nil
	}
	if isFirst {
		go g.run(joined, together)
	}
	select {
	case <-joined.done:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// join counts a call, and adds its item to a group. It returns nil if the call should not wait.
func (g *Gatherer[T]) join(item T) (joined *group[T], isFirst bool) {
	g.mu.Lock()
	defer g.mu.Unlock()

	g.active++
	usual := g.usual(time.Now())
	if usual < minItems {
		return nil, false
	}

	if g.open == nil {
		g.open = &group[T]{full: make(chan struct{}), done: make(chan struct{})}
	}
	joined = g.open
	joined.items = append(joined.items, item)
	if len(joined.items) >= min(usual, MaxItems) {
		g.open = nil
		close(joined.full)
	}
	return joined, len(joined.items) == 1
}

// usual returns how many calls have recently been active at once. The caller holds mu.
func (g *Gatherer[T]) usual(now time.Time) int {
	if age := now.Sub(g.periodBegan); age > period {
		g.lastPeak = g.peak
		if age > 2*period {
			g.lastPeak = 0
		}
		g.peak = 0
		g.periodBegan = now
	}
	g.peak = max(g.peak, g.active)
	return max(g.peak, g.lastPeak)
}

func (g *Gatherer[T]) leave() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.active--
}

// run waits until a group is full or due, and handles it.
func (g *Gatherer[T]) run(due *group[T], together func([]T)) {
	defer close(due.done)
	select {
	case <-due.full:
	case <-time.After(MaxDelay):
	}

	g.mu.Lock()
	if g.open == due {
		g.open = nil
	}
	g.mu.Unlock()
	together(due.items)
}
