package records

import (
	"context"
	"fmt"
	"sync"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/count/livecount"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
)

// Forks classifies the evidence of all networks as an audit does, but trusts the store.
func (r *Reader) Forks(ctx context.Context) ([]audit.Fork, error) {
	current, err := r.forks(ctx)
	if err != nil {
		return nil, err
	}
	earlier, err := earlierForks(ctx, r)
	return append(current, earlier...), err
}

func earlierForks(ctx context.Context, r *Reader) (all []audit.Fork, err error) {
	for e := range r.History(ctx) {
		forks, err := e.forks(ctx)
		if err != nil {
			return nil, err
		}
		all = append(all, forks...)

		for _, f := range e.Dropped(ctx).Forks {
			all = append(all, f.Fork)
		}
	}

	saved, _ := r.contradictions() // warnings and audits report damaged files
	return health.AppendForks(all, saved), nil
}

// EvidenceSource is a [Source] that also keeps evidence outside its ledgers.
type EvidenceSource interface {
	// Contradictions returns the evidence about all earlier networks; see [health.ReadContradictions].
	Contradictions() ([]health.Contradiction, error)
}

func (r *Reader) contradictions() ([]health.Contradiction, error) {
	if r.past != nil {
		if source, ok := r.past.source.(EvidenceSource); ok {
			return source.Contradictions()
		}
	}
	return nil, nil
}

// droppedCache holds the result of [Earlier.Dropped], which cannot change while the ledger is open.
type droppedCache struct {
	once  sync.Once
	found health.Dropped
}

// Dropped returns the forks and final records that this node had, and that the final ledger lacks.
func (e *Earlier) Dropped(ctx context.Context) health.Dropped {
	e.dropped.once.Do(func() {
		// The chain does not need the replaced copy. An audit says so if it cannot be read.
		e.dropped.found, _ = health.FindDropped(context.WithoutCancel(ctx), e.Data, e.s)
	})
	return e.dropped.found
}

// FindFork is like [Reader.FindAccusation], and classifies the evidence.
func (r *Reader) FindFork(ctx context.Context, name string) (audit.Fork, error) {
	ev, err := r.FindAccusation(ctx, name)
	if err != nil {
		return audit.Fork{}, err
	}
	forks, err := r.Forks(ctx)
	if err != nil {
		return audit.Fork{}, err
	}

	for _, f := range forks {
		if f.ID == ev.ID {
			return f, nil
		}
	}
	return audit.Fork{}, problem.Refuse(problem.ClassNotFound, "not-found", "list the evidence again",
		"new evidence has just replaced %s", ev.ID.Short()).Try(problem.ShowEvidenceList)
}

// ForkWarnings warns of the forks in all networks that are not settled in the data directory.
func (r *Reader) ForkWarnings(ctx context.Context, data string) []health.Warning {
	forks, err := r.forks(ctx)
	return append(warnOfForks(data, forks, err), earlierWarnings(ctx, r, data)...)
}

// earlierWarnings warns of the forks in earlier networks, and of records that their successors left out.
func earlierWarnings(ctx context.Context, r *Reader, data string) []health.Warning {
	forks, err := earlierForks(ctx, r)
	all := warnOfForks(data, forks, err)
	if _, err := r.contradictions(); err != nil {
		all = append(all, warnOfForks(data, nil, err)...)
	}
	for e := range r.History(ctx) {
		all = append(all, e.Dropped(ctx).Omissions...)
	}
	return all
}

func warnOfForks(data string, forks []audit.Fork, err error) []health.Warning {
	if err != nil {
		return []health.Warning{{
			Reason:  "frozen-log",
			Message: "a log has forked, and its branches cannot be read: " + err.Error(),
			Hint:    "run an audit",
			ToDo:    problem.Do(problem.Audit),
			Grave:   true,
		}}
	}
	return health.ForkWarnings(data, forks)
}

// forks classifies the evidence of r's own network.
func (r *Reader) forks(ctx context.Context) ([]audit.Fork, error) {
	alarms, err := r.alarms(ctx)
	if err != nil {
		return nil, fmt.Errorf("count the backers of a forked log: %w", err)
	}

	forks := health.ForksIn(r.s, alarms)
	for i := range forks {
		forks[i].Ended = r.ended
	}
	return forks, nil
}

// alarms returns the pairs of branches that are both backed. Counting reads the whole ledger, so it
// is skipped unless two branches are cited.
func (r *Reader) alarms(ctx context.Context) ([]livecount.Alarm, error) {
	if !r.citesTwoBranches() {
		return nil, nil
	}

	local, ok := r.vouching.(*localVouching)
	if !ok {
		local = &localVouching{l: livecount.New(r.s, ledger.Origin{})}
	}
	if _, err := local.l.Update(ctx, time.Now()); err != nil {
		return nil, err
	}
	return local.l.Alarms(), nil
}

func (r *Reader) citesTwoBranches() bool {
	held := r.s.Held()
	for _, ev := range r.Evidence() {
		seen := map[uint64]bool{}
		for _, c := range held.Cited(ev.Origin()) {
			if seen[c.Seq] {
				return true
			}
			seen[c.Seq] = true
		}
	}
	return false
}
