package livecount

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"pyvnode/ledger"
)

// DefaultWitnessAfter is how long something waits for an entry that this node writes anyway, before
// a witness entry vouches for it.
const DefaultWitnessAfter = 5 * time.Second

const (
	// settling is how long changes are gathered before they are counted.
	settling = 20 * time.Millisecond
	// patience is how long counting waits for signatures that are being checked. After that it
	// checks them itself.
	patience = 10 * time.Second
	// recountShare is how many times as long as counting anew took nothing is counted after it. A
	// liar can bring it about.
	recountShare = 9
)

// Options are the options of [Ledger.Run].
type Options struct {
	// WitnessAfter is how long what this node owes may wait; 0 means [DefaultWitnessAfter]. It is a
	// local matter.
	WitnessAfter time.Duration
	// Vouch writes a witness entry that cites some logs, each at a sequence number or a later one.
	// Nil means that none is written: counting is all.
	Vouch  func(ctx context.Context, cite map[ledger.Origin]uint64) error
	Logger *slog.Logger
}

// Run keeps up with the store, and writes witness entries if this node cosigns, until ctx ends or
// something cannot be read.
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
	r := running{Ledger: l, Options: o}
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
			return fmt.Errorf("count who vouches for what: %w", err)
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
		case <-ctx.Done():
			return nil
		}
	}
}

// running is what [Ledger.Run] remembers from turn to turn.
type running struct {
	*Ledger
	Options
	pace    pace
	waiting time.Time     // since when counting waits for signatures
	pause   time.Duration // before the next turn
	counted bool
}

// turn counts what is new and writes what is due. It returns when to look again if nothing changes.
func (r *running) turn(ctx context.Context) (again time.Time, err error) {
	begin := time.Now()
	r.pause = settling
	if r.store.Unverified() > 0 {
		if r.waiting.IsZero() {
			r.waiting = begin
		}
		if until := r.waiting.Add(patience); begin.Before(until) {
			return until, nil
		}
	}
	r.waiting = time.Time{}
	anew, err := r.Update(ctx, begin)
	if err != nil {
		return again, err
	}
	if anew && r.counted {
		r.pause = max(settling, recountShare*time.Since(begin))
	}
	r.counted = true
	look := r.review(time.Now())
	for r.Vouch != nil {
		now := time.Now()
		due, next := r.due(&r.pace, now, r.WitnessAfter)
		if due == nil {
			again = next
			break
		}
		if due.named {
			r.pace.named = noted(r.pace.named, namedWitnesses, now)
		} else {
			r.pace.strangers = noted(r.pace.strangers, strangerWitnesses, now)
		}
		if err := r.Vouch(ctx, due.cite); err != nil {
			// It may not sign yet, or what was to be cited has been disputed meanwhile.
			r.Logger.Debug("no witness entry could be written", "error", err)
			again = now.Add(r.WitnessAfter)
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
