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

// DefaultViewAfter is how long a cosigner waits for desks to shut, before it says what it has seen
// of a ballot that is closing.
const DefaultViewAfter = time.Minute

// Options are the options of [Elections.Run].
type Options struct {
	// ViewAfter is how long a view waits for desks to shut; 0 means [DefaultViewAfter].
	ViewAfter time.Duration
	// WitnessAfter is how long it takes from one view to the next, at least; 0 means
	// [counting.DefaultWitnessAfter]. Both are local matters.
	WitnessAfter time.Duration
	// Write writes a record of a kind into this node's log. The entry cites some logs, each at a
	// sequence number or a later one. Nil means that this node writes nothing by itself.
	Write func(ctx context.Context, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) error
	// MaySign says why this node may not sign, and nil if it may. Before it knows its own log to the
	// end, it does not know what it has said.
	MaySign func() error
	Logger  *slog.Logger
}

// Run writes what this node owes to elections, and keeps counts up to date, until ctx ends or
// something cannot be read. It begins when there is a ballot, if this node takes part in the
// network by writing, and else when somebody asks for elections.
func (e *Elections) Run(ctx context.Context, o Options) error {
	if o.ViewAfter == 0 {
		o.ViewAfter = DefaultViewAfter
	}
	if o.WitnessAfter == 0 {
		o.WitnessAfter = livecount.DefaultWitnessAfter
	}
	r := running{Elections: e, Options: o, warming: make(chan struct{}, 1)}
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

// running is what [Elections.Run] remembers from turn to turn.
type running struct {
	*Elections
	Options
	begun        bool
	shut, viewed time.Time     // when this node last wrote one
	warming      chan struct{} // is full while a ballot is counted beside everything else
	running      sync.WaitGroup
}

// turn follows what is new and writes what is due. It returns when to look again if nothing changes.
func (r *running) turn(ctx context.Context) (again time.Time, err error) {
	if !r.begun {
		if r.begun = r.begins(); !r.begun {
			return again, nil
		}
		r.counted.Need()
	}
	if err := r.follow(ctx); err != nil {
		return again, err
	}
	r.warm(ctx)
	steps, again := r.due()
	if r.Write == nil || len(steps) == 0 {
		return again, nil
	}
	// What is owed is found out once more, from all that the store holds. If this node may sign
	// before that, its own log is there to the end: then it says nothing twice, also if it was put
	// back from an old copy.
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
			// It may not sign, or what was to be cited has been disputed meanwhile.
			r.Logger.Warn("what this node owes to elections could not be written; it is tried again", "action", s.action, "error", err)
			return now.Add(r.WitnessAfter), ctx.Err()
		}
	}
	if len(steps) > 0 {
		return now, r.Update(ctx)
	}
	return again, nil
}

// warm begins to count a ballot in which this node has a part and that is not closed, if that is not
// done, and forgets counts that nobody needs.
func (r *running) warm(ctx context.Context) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for id := range r.board.parts {
		if r.board.phase(r.graph, id) == election.PhaseClosed {
			continue
		}
		if c := r.counts[countKey{ballot: id}]; c != nil && !c.live.Anew() {
			c.asked = time.Now()
		} else if len(r.counts) < mostCounts && len(r.warming) == 0 {
			r.start(ctx, id)
		}
	}
	r.evict(countKey{})
}

// start counts a ballot beside everything else.
func (r *running) start(ctx context.Context, ballot record.ContentID) {
	r.warming <- struct{}{}
	r.running.Go(func() {
		defer func() { <-r.warming }()
		if _, err := r.Brief(ctx, ballot, false, nil); err != nil && ctx.Err() == nil {
			r.Logger.Warn("a ballot could not be counted", "ballot", ballot, "error", err)
		}
	})
}

// begins reports whether there is a reason to follow: somebody has asked, or there are ballots and
// this node writes.
func (r *running) begins() bool {
	r.mu.Lock()
	asked := r.held != nil
	r.mu.Unlock()
	return asked || r.store.Count(election.KindBallot) > 0 && (r.store.Held().Undisputed(r.own) > 0 || slices.Contains(r.board.rules.Cosigners, r.own))
}

// due returns what this node owes now.
func (r *running) due() (steps []step, again time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.held == nil {
		return nil, again
	}
	r.counted.View(func(_ *count.Graph, c *count.Counter, _ *store.Held) {
		steps, again = r.board.due(&outlook{counter: c, held: r.held, now: time.Now(), viewAfter: r.ViewAfter, pace: r.WitnessAfter,
			shut: r.shut, viewed: r.viewed, most: mostClosings(r.board.rules.RecordLimit())})
	})
	return steps, again
}

// mostClosings returns how many closings a record of so many bytes can name.
func mostClosings(limit int) int {
	const rest, each = 512, 96 // bytes of a packed record, and for each hash in it
	return min(max((limit-rest)/each, 1), election.MaxClosings)
}

// write writes one entry.
func (r *running) write(ctx context.Context, s step) error {
	if s.action == "" {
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
