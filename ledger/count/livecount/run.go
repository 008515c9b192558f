package livecount

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"pyvnode/ledger"
)

// DefaultWitnessAfter is the default witness interval. It paces the witnessing of strangers, retries,
// the views of ballots and the reports of silent cosigners.
const DefaultWitnessAfter = 5 * time.Second

const (
	// Changes are counted at once, up to countBurst in a row. After that the node is busy, and counts
	// once per countInterval.
	countBurst    = 32
	countInterval = 20 * time.Millisecond
	// For hurryTime after a client has begun to wait, hurriedCountInterval replaces countInterval.
	hurryTime            = 250 * time.Millisecond
	hurriedCountInterval = 2 * time.Millisecond
	// Counting verifies up to fewUnverified signatures itself. For more, it waits up to verifyTimeout
	// for the verification in the background.
	fewUnverified = 1024
	verifyTimeout = 10 * time.Second
	// signingPoll is how often a node that owes a witness entry checks whether it may sign yet.
	signingPoll = 250 * time.Millisecond
	// After a full recount, counting pauses for recountShare times as long as the recount took,
	// because a Byzantine party can trigger recounts.
	recountShare = 9
)

// Options configure [Ledger.Run].
type Options struct {
	// WitnessAfter is how long a duty may be outstanding before a witness entry is written. If it is
	// 0, the entries of members and cosigners are witnessed at once, subject to a budget unless a
	// client is waiting, and those of strangers after [DefaultWitnessAfter]. Nodes need not agree on
	// the value.
	WitnessAfter time.Duration
	// Vouch writes a witness entry that cites each given log at or after the given sequence number.
	// If it is nil, Run only counts.
	Vouch func(ctx context.Context, cite map[ledger.Origin]uint64) error
	// MaySign returns an error while Vouch would fail or block. It may be nil.
	MaySign func() error
	// Awaited returns how many entries of a member's or cosigner's log a client waits for, or has
	// waited for. Those entries are witnessed at the hurried pace. known is false if a client could
	// be waiting without this node being told. If Awaited is nil, known is taken to be false for
	// every log.
	Awaited func(ledger.Origin) (entries uint64, known bool)
	// Hurried receives a value when a client has begun to wait. It may be nil.
	Hurried <-chan struct{}
	// Haste can shorten the witness interval for a while. It may be nil.
	Haste  *Haste
	Logger *slog.Logger
}

// Run follows the store, saves the count and, if this node is a cosigner, writes witness entries. It returns when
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
	l.running.Store(true)
	defer l.flush()
	r := newRunLoop(l, o)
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
			if !r.rest(ctx) {
				return nil
			}
		case <-o.Hurried:
			r.hurried = time.Now()
			if !r.rest(ctx) {
				return nil
			}
		case <-ring:
		case <-o.Haste.woken():
		case <-ctx.Done():
			return nil
		}
	}
}

// Haste is a temporary limit on the witness interval. It also refills the prompt budget faster.
// It is safe for concurrent use.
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

	paces     paces
	witnessed time.Time // when the last witness entry was written
	hurried   time.Time // when a client last began to wait

	turns   *rate.Limiter
	busy    bool          // changes arrive faster than turns allows
	waiting time.Time     // when counting began to wait for signatures
	pause   time.Duration // before the next turn
	counted bool
}

func newRunLoop(l *Ledger, o Options) *runLoop {
	return &runLoop{
		Ledger:  l,
		Options: o,
		paces:   newPaces(),
		turns:   rate.NewLimiter(rate.Every(countInterval), countBurst),
	}
}

// turnInterval returns the time between iterations of the run loop while the node is busy.
func (r *runLoop) turnInterval() time.Duration {
	if time.Since(r.hurried) < hurryTime {
		return hurriedCountInterval
	}
	return countInterval
}

// rest waits until a change may be counted. It returns false if ctx is done first.
func (r *runLoop) rest(ctx context.Context) bool {
	r.turns.SetLimit(rate.Every(r.turnInterval()))
	wait := max(r.pause, r.turns.Reserve().Delay())
	r.busy = r.turns.Tokens() < countBurst/2
	if wait == 0 {
		return true
	}

	select {
	case <-time.After(wait):
		return true
	case <-ctx.Done():
		return false
	}
}

// turn counts new entries and writes a witness entry if one is due. It returns when to run again if
// nothing changes.
func (r *runLoop) turn(ctx context.Context) (again time.Time, err error) {
	begin := time.Now()
	r.pause = 0
	if r.store.Unverified() > fewUnverified {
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
		r.pause = recountShare * time.Since(begin)
	}
	r.counted = true

	again = r.review(time.Now())
	if r.Vouch != nil && len(r.rules.Cosigners) > 0 {
		again = sooner(again, r.witness(ctx))
	}
	return again, nil
}

// witness writes a witness entry if one is due, and returns when to check again if nothing changes.
func (r *runLoop) witness(ctx context.Context) (again time.Time) {
	now := time.Now()
	interval := r.Haste.limit(cmp.Or(r.WitnessAfter, DefaultWitnessAfter), now)
	recent := r.takeActivity()
	r.paces.update(interval, float64(recent.named)/float64(recordsPerWitness*len(r.rules.Cosigners)))

	due, again := r.due(now, interval)
	switch {
	case due == nil:
		return again
	case r.MaySign != nil && r.MaySign() != nil:
		return now.Add(signingPoll)
	case r.busy && recent.own > 0 && now.Sub(r.witnessed) < promptRefill:
		return now.Add(r.turnInterval()) // this node's next record probably cites the same entries
	}

	due.pace.spend(now)
	r.witnessed = now
	if err := r.Vouch(ctx, due.cite); err != nil {
		// The log may be sealed, or a required citation became disputed.
		r.Logger.Debug("no witness entry could be written", "error", err)
	}
	return now.Add(interval) // a stored entry is a change, which starts the next turn sooner
}
