package inflight

import (
	"context"
	"sync"

	"pyvnode/node/base/problem"
)

// Stream charges the items of an endless request to a budget, from when each is read until it is
// answered. Like a small body, its first 64 KiB of unanswered items are free. Only one goroutine may
// add items, but another may end their turns.
type Stream struct {
	budget *Budget

	mu     sync.Mutex
	items  []item // those that are unanswered, oldest first
	size   int    // total bytes of the unanswered items
	closed bool
}

type item struct {
	size   int
	weight int64 // 0 if it is free
}

// NewStream returns a stream, which the caller must close.
func (b *Budget) NewStream() *Stream { return &Stream{budget: b} }

// AwaitTurn waits until an item of a size may be processed.
func (s *Stream) AwaitTurn(ctx context.Context, size int) error {
	s.mu.Lock()
	free := s.size+size <= chunkBytes
	s.mu.Unlock()

	next := item{size: size}
	if !free {
		next.weight = int64(min(size, maxTurn))
		if s.budget.turns.Acquire(ctx, next.weight) != nil {
			return context.Cause(ctx)
		}
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		s.budget.turns.Release(next.weight)
		return problem.ErrConnectionLost
	}
	s.items = append(s.items, next)
	s.size += size
	return nil
}

// EndTurn releases the oldest item.
func (s *Stream) EndTurn() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.items) > 0 {
		s.budget.turns.Release(s.items[0].weight)
		s.size -= s.items[0].size
		s.items = s.items[1:]
	}
}

// Close releases all items.
func (s *Stream) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, unanswered := range s.items {
		s.budget.turns.Release(unanswered.weight)
	}
	s.items = nil
	s.closed = true
}
