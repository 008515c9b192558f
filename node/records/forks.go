package records

import (
	"context"
	"fmt"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/count/livecount"
	"pyvnode/node/health"
	"pyvnode/node/problem"
)

// Forks classifies the evidence of all networks as an audit does, but trusts the store.
func Forks(ctx context.Context, r *Reader) (all []audit.Fork, err error) {
	for _, l := range Ledgers(ctx, r) {
		forks, err := l.forks(ctx)
		if err != nil {
			return nil, err
		}
		all = append(all, forks...)
	}
	return all, nil
}

// FindFork is like [Reader.FindEvidence], and classifies the evidence.
func FindFork(ctx context.Context, r *Reader, name string) (audit.Fork, error) {
	ev, err := r.FindEvidence(name)
	if err != nil {
		return audit.Fork{}, err
	}
	forks, err := InNetwork(ctx, r, ev.Network()).forks(ctx)
	if err != nil {
		return audit.Fork{}, err
	}

	for _, f := range forks {
		if f.ID == ev.ID() {
			return f, nil
		}
	}
	return audit.Fork{}, problem.Refuse(problem.ClassNotFound, "not-found", "list the evidence again",
		"new evidence has just replaced %s", ev.ID().Short()).Try(problem.ShowEvidenceList)
}

// ForkWarnings warns of the forks in all networks that are not settled in the data directory.
func ForkWarnings(ctx context.Context, r *Reader, data string) []health.Warning {
	forks, err := Forks(ctx, r)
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
