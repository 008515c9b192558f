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

// Decisions returns the decisions of [ballotindex.Index.DecisionRecords]. If upTo is not nil, none of
// them is pending.
func (e *Elections) Decisions(ctx context.Context, r *election.Result, digest ledger.Hash, upTo *election.Place) ([]Decision, error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return nil, err
	}
	e.mu.Lock()
	recorded := e.board.index.DecisionRecords(e.graph, r, digest, upTo)
	e.mu.Unlock()

	var all []Decision
	for _, d := range recorded {
		pending := upTo == nil && e.Certainty(d.At) == Provisional
		all = append(all, Decision{Decision: *d.Event.Decision, At: d.At, Pending: pending})
	}
	return all, nil
}
