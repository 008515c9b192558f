package livetally

import (
	"context"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
)

// Decision is a decision on a tie, and its entry in the registrar's log.
type Decision struct {
	election.Decision
	At election.Place
	// Pending is set until the entry is confirmed. A pending decision does not count yet.
	Pending bool
}

// Decisions returns the decisions about a closed ballot's result, whose document has the given
// digest, in log order (rule M8). Each has that result in its causal past: the close and, in a
// secret ballot, enough partial decryptions. If upTo is not nil, only the past of that entry is
// considered, and no decision is pending.
func (e *Elections) Decisions(ctx context.Context, r *election.Result, digest ledger.Hash, upTo *election.Place) ([]Decision, error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return nil, err
	}
	all := e.decisions(r, digest, upTo)
	for i := range all {
		all[i].Pending = upTo == nil && e.Certainty(all[i].At) == Provisional
	}
	return all, nil
}

func (e *Elections) decisions(r *election.Result, digest ledger.Hash, upTo *election.Place) (all []Decision) {
	if r.Close == nil || r.Sealed != nil && r.Sealed.Settled == nil {
		return nil
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	b := e.board.ballots[r.Definition.ID]
	last, ok := e.graph.Find(r.Close.Origin, r.Close.Seq, r.Close.Hash)
	if b == nil || !ok {
		return nil
	}
	for _, f := range b.decided {
		// Each decision must follow the one before, so that a forked log cannot decide twice.
		if f.event.Decision.Digest != digest || !e.graph.Precedes(last, f.id) || r.Sealed != nil && f.at.Seq < r.Sealed.Settled.Seq {
			continue
		}
		if upTo != nil {
			if end, ok := e.graph.Find(upTo.Origin, upTo.Seq, upTo.Hash); !ok || end != f.id && !e.graph.InPast(f.id, end) {
				continue
			}
		}
		all, last = append(all, Decision{Decision: *f.event.Decision, At: f.at}), f.id
	}
	return all
}
