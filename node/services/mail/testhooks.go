package mail

import (
	"context"
	"time"
)

// The tests of mail run a whole node, so they are in package frontend and need exported methods.
// Nothing else calls these.

// SkipDelays makes every retry due now.
func (s *Service) SkipDelays() {
	s.mu.Lock()
	if o := s.outbox; o != nil {
		for _, key := range o.queue {
			if d := o.deliveries[key]; !d.Message.NextTry.IsZero() {
				due, m := *d, *d.Message
				m.NextTry, due.Message = time.Time{}, &m
				o.deliveries[key] = &due
			}
		}
	}
	s.mu.Unlock()
	s.RetryNow()
}

// CheckNotices runs consecutive checks for notices.
func (s *Service) CheckNotices(ctx context.Context, checks int) {
	var seen map[string]bool
	for range checks {
		seen = s.notify(ctx, seen)
	}
}

// Idle reports whether the outbox is closed, and nothing private is in memory.
func (s *Service) Idle() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.outbox == nil
}
