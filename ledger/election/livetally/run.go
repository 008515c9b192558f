package livetally

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
)

// DefaultViewAfter is how long a cosigner waits for desks to shut before it writes its view of a
// closing.
const DefaultViewAfter = time.Minute

// Options configures [Elections.Run].
type Options struct {
	// ViewAfter is how long a view waits for desks to shut; 0 means [DefaultViewAfter].
	ViewAfter time.Duration
	// WitnessAfter is the minimum interval between views; 0 means [livecount.DefaultWitnessAfter].
	// Nodes need not agree on either duration.
	WitnessAfter time.Duration
	// Haste, if not nil, is put in force while an item of a meeting is in progress; see
	// [ItemWitnessAfter].
	Haste *livecount.Haste
	// Write appends a record to this node's log. The entry cites each log in cite at the given
	// sequence number or later. If Write is nil, the node writes nothing automatically.
	Write func(ctx context.Context, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) error
	// MaySign returns an error if this node must not sign yet. Until it has its complete log, it
	// cannot know what it has already written.
	MaySign func() error
	Logger  *slog.Logger
}

// Run writes the entries that ballots require of this node, such as shuts and views, and keeps the
// counts up to date, until ctx is done or a read fails. On a node that writes to the ledger, it starts
// working once a ballot is unfinished. On other nodes it waits for the first query.
func (e *Elections) Run(ctx context.Context, o Options) error {
	if o.ViewAfter == 0 {
		o.ViewAfter = DefaultViewAfter
	}
	if o.WitnessAfter == 0 {
		o.WitnessAfter = livecount.DefaultWitnessAfter
	}
	r := runLoop{Elections: e, Options: o, warming: make(chan struct{}, 1)}
	defer r.running.Wait()
	defer e.keepChecked()
	stored, stop := e.store.Watch()
	defer stop()
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		changed, asked := e.counted.Changed(), e.asked
		again, err := r.turn(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return fmt.Errorf("follow elections: %w", err)
		}
		if r.begun {
			asked = nil
		} else {
			changed = stored
		}
		var ring <-chan time.Time
		if !again.IsZero() {
			timer.Reset(time.Until(again))
			ring = timer.C
		}
		select {
		case <-changed:
		case <-asked:
		case <-ring:
		case <-ctx.Done():
			return nil
		}
	}
}

// runLoop is the state of the [Elections.Run] loop.
type runLoop struct {
	*Elections
	Options
	begun        bool
	shut, viewed time.Time     // times of this node's last shut, and of its last view or witness entry
	warming      chan struct{} // full while a background count is running
	running      sync.WaitGroup
}

// turn processes new entries and writes those that are due. It returns when to run again if nothing
// changes.
func (r *runLoop) turn(ctx context.Context) (again time.Time, err error) {
	if !r.begun {
		if r.begun = r.begins(); !r.begun {
			return again, nil
		}
		r.counted.Need()
		if err := r.Update(ctx); err != nil {
			return again, err
		}
	}
	if err := r.follow(ctx); err != nil {
		return again, err
	}
	if err := r.noteIdle(ctx); err != nil {
		return again, err
	}
	r.hurry()
	r.warm(ctx)
	steps, again := r.due()
	if r.Write == nil || len(steps) == 0 {
		return again, nil
	}
	// Recompute the duties from the whole store. If the node may sign before this update, its own
	// log is complete, so it never repeats an entry, even after being restored from a backup.
	now := time.Now()
	if r.MaySign != nil && r.MaySign() != nil {
		return now.Add(r.WitnessAfter), nil
	}
	if err := r.Update(ctx); err != nil {
		return again, err
	}
	steps, again = r.due()
	for _, s := range steps {
		if err := r.write(ctx, s); err != nil {
			// Signing is not allowed, or an entry to cite has become disputed.
			r.Logger.Warn("cannot write a required election entry; will retry", "action", s.action, "error", err)
			return now.Add(r.WitnessAfter), ctx.Err()
		}
	}
	if len(steps) > 0 {
		return now, r.Update(ctx)
	}
	return again, nil
}

// hurry shortens the delay of witness entries while an item of a meeting is in progress.
func (r *runLoop) hurry() {
	if r.Haste == nil {
		return
	}
	r.mu.Lock()
	until := r.board.hurryUntil(r.graph, time.Now())
	r.mu.Unlock()
	r.Haste.Until(until)
}

// warm starts a background count for an unclosed ballot in which this node has a role, and evicts
// unused counts.
func (r *runLoop) warm(ctx context.Context) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for id := range r.board.parts {
		phase := r.board.phase(r.graph, id)
		if phase == election.PhaseClosed || (phase == election.PhaseDefined && r.board.ballots[id].Item != nil) { // it may never open
			continue
		}
		if c := r.counts[countKey{ballot: id}]; c != nil && !c.live.Anew() {
			c.asked = time.Now()
		} else if len(r.counts) < maxCounts && len(r.warming) == 0 {
			r.start(ctx, id)
		}
	}
	r.evict(countKey{})
}

// start counts a ballot in the background.
func (r *runLoop) start(ctx context.Context, ballot record.ContentID) {
	r.warming <- struct{}{}
	r.running.Go(func() {
		defer func() { <-r.warming }()
		if _, err := r.Brief(ctx, ballot, false, nil); err != nil && ctx.Err() == nil {
			r.Logger.Warn("cannot count a ballot", "ballot", ballot, "error", err)
		}
	})
}

// begins reports whether to start following the store: there was a query, or a ballot may be
// unfinished and this node writes to the ledger.
func (r *runLoop) begins() bool {
	r.mu.Lock()
	asked := r.held != nil
	r.mu.Unlock()

	writes := r.store.Held().Undisputed(r.own) > 0 || slices.Contains(r.board.rules.Cosigners, r.own)
	return asked || (writes && !Idle(r.Elections))
}

// due returns the entries that this node should write now.
func (r *runLoop) due() (steps []step, again time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.held == nil {
		return nil, again
	}
	r.causal.View(func(_ *count.Graph, c *count.Counter, _ *store.Held) {
		steps, again = r.board.due(&dutyContext{
			graph:     r.graph,
			counter:   c,
			held:      r.held,
			now:       time.Now(),
			viewAfter: r.ViewAfter,
			pace:      r.WitnessAfter,
			shut:      r.shut,
			viewed:    r.viewed,
			most:      maxClosings(r.board.rules.RecordLimit()),
		})
	})
	return steps, again
}

// maxClosings returns how many closings fit in a record of limit bytes.
func maxClosings(limit int) int {
	const rest, each = 512, 96 // bytes of fixed overhead, and per hash
	return min(max((limit-rest)/each, 1), election.MaxClosings)
}

func (r *runLoop) write(ctx context.Context, s step) error {
	if s.action == "" {
		r.viewed = time.Now()
		return r.Write(ctx, ledger.KindWitness, new(record.Dict), s.cite)
	}
	payload, err := election.ClosingsPayload(s.action, s.closings)
	if err != nil {
		return err
	}
	if s.action == election.ActionShut {
		r.shut = time.Now()
	} else {
		r.viewed = time.Now()
	}
	return r.Write(ctx, election.KindBallot, payload, s.cite)
}
