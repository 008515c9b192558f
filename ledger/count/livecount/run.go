package livecount

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"pyvnode/ledger"
)

// DefaultWitnessAfter is how long the node waits for a regular entry to cite an event before it
// writes a witness entry.
const DefaultWitnessAfter = 5 * time.Second

const (
	// debounceDelay is the debounce delay between a change and counting it.
	debounceDelay = 20 * time.Millisecond
	// verifyTimeout is how long counting waits for background signature verification before it verifies
	// the signatures itself.
	verifyTimeout = 10 * time.Second
	// After a full recount, counting pauses for recountShare times as long as the recount took,
	// because a Byzantine party can trigger recounts.
	recountShare = 9
)

// Options configure [Ledger.Run].
type Options struct {
	// WitnessAfter is how long a duty may be outstanding before a witness entry is written; 0 means
	// [DefaultWitnessAfter]. Nodes need not agree on it.
	WitnessAfter time.Duration
	// Vouch writes a witness entry that cites each given log at or after the given sequence number.
	// If it is nil, Run only counts.
	Vouch func(ctx context.Context, cite map[ledger.Origin]uint64) error
	// Haste can shorten WitnessAfter for a while. It may be nil.
	Haste  *Haste
	Logger *slog.Logger
}

// Run follows the store and, if this node is a cosigner, writes witness entries. It returns when
// ctx is done or a read fails.
func (l *Ledger) Run(ctx context.Context, o Options) error {
	if !l.counts() {
		select {
		case <-l.needed:
		case <-ctx.Done():
			return nil
		}
	}
	changed, stop := l.store.Watch()
	defer stop()
	r := runLoop{Ledger: l, Options: o}
	if r.WitnessAfter == 0 {
		r.WitnessAfter = DefaultWitnessAfter
	}
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		again, err := r.turn(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return fmt.Errorf("count confirmations: %w", err)
		}
		var ring <-chan time.Time
		if !again.IsZero() {
			timer.Reset(time.Until(again))
			ring = timer.C
		}
		select {
		case <-changed:
			if !sleep(ctx, r.pause) {
				return nil
			}
		case <-ring:
		case <-o.Haste.woken():
		case <-ctx.Done():
			return nil
		}
	}
}

// Haste is a temporary limit on [Options.WitnessAfter]. It is safe for concurrent use.
type Haste struct {
	after time.Duration
	until atomic.Pointer[time.Time]
	wake  chan struct{}
}

// NewHaste returns a limit that is not yet in force.
func NewHaste(after time.Duration) *Haste {
	h := &Haste{after: after, wake: make(chan struct{}, 1)}
	h.until.Store(new(time.Time))
	return h
}

// Until puts the limit in force until the given time.
func (h *Haste) Until(end time.Time) {
	if now := time.Now(); !h.until.Swap(&end).After(now) && end.After(now) {
		select {
		case h.wake <- struct{}{}:
		default:
		}
	}
}

// woken returns a channel that receives when the limit comes into force.
func (h *Haste) woken() <-chan struct{} {
	if h == nil {
		return nil
	}
	return h.wake
}

// limit returns d, or less while the limit is in force.
func (h *Haste) limit(d time.Duration, now time.Time) time.Duration {
	if h == nil || !h.until.Load().After(now) {
		return d
	}
	return min(h.after, d)
}

// runLoop is the loop state of [Ledger.Run].
type runLoop struct {
	*Ledger
	Options
	pace    rateLimiter
	waiting time.Time     // when counting began to wait for signatures
	pause   time.Duration // before the next turn
	counted bool
}

// turn counts new entries and writes any witness entries that are due. It returns when to run again
// if nothing changes.
func (r *runLoop) turn(ctx context.Context) (again time.Time, err error) {
	begin := time.Now()
	r.pause = debounceDelay
	if r.store.Unverified() > 0 {
		if r.waiting.IsZero() {
			r.waiting = begin
		}
		if until := r.waiting.Add(verifyTimeout); begin.Before(until) {
			return until, nil
		}
	}
	r.waiting = time.Time{}
	anew, err := r.Update(ctx, begin)
	if err != nil {
		return again, err
	}
	if anew && r.counted {
		r.pause = max(debounceDelay, recountShare*time.Since(begin))
	}
	r.counted = true
	look := r.review(time.Now())
	for r.Vouch != nil {
		now := time.Now()
		due, next := r.due(&r.pace, now, r.Haste.limit(r.WitnessAfter, now))
		if due == nil {
			again = next
			break
		}
		if due.named {
			r.pace.named = recordWrite(r.pace.named, namedWitnesses, now)
		} else {
			r.pace.strangers = recordWrite(r.pace.strangers, strangerWitnesses, now)
		}
		if err := r.Vouch(ctx, due.cite); err != nil {
			// The store may not be allowed to sign yet, or a required citation became disputed.
			r.Logger.Debug("no witness entry could be written", "error", err)
			again = now.Add(r.Haste.limit(r.WitnessAfter, now))
			break
		}
		if _, err := r.Update(ctx, time.Now()); err != nil {
			return again, err
		}
	}
	if again.IsZero() || !look.IsZero() && look.Before(again) {
		again = look
	}
	return again, nil
}

func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
