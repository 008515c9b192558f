package recount

import (
	"context"
	"fmt"

	"pyvnode/ledger/election"
)

// Details holds the facts that a page needs to state a ballot's outcome in words.
type Details struct {
	Results   []election.QuestionResult  // by question, before any decision on a tie
	Outcomes  []election.QuestionOutcome // by question, after Decisions
	Decisions []election.Decision        // Outcomes refer to these by index
	Pending   []election.Decision        // later decisions, which the cosigners have not backed yet
	Item      *election.Item             // the zero item outside a meeting
}

// Details returns the details of a ballot from [Ledger.Ballots] that has outcomes.
func (l *Ledger) Details(ctx context.Context, b *Ballot) (*Details, error) {
	t := newTallier(ctx, l.network(b.Network))
	r, err := t.closed(b.ID)
	if err != nil {
		return nil, err
	}
	if r == nil {
		return nil, fmt.Errorf("%q is not closed", b.Title)
	}

	d := &Details{Item: new(election.Item)}
	if b.Item != nil && r.Opened != nil {
		if d.Item, _, err = t.itemOf(r); err != nil {
			return nil, err
		}
	}

	for _, one := range t.index.DecisionRecords(t.graph, r, b.Digest, nil) {
		if t.rules.Quorum == 0 || t.counter.Backed(one.ID) {
			d.Decisions = append(d.Decisions, *one.Event.Decision)
		} else {
			d.Pending = append(d.Pending, *one.Event.Decision)
		}
	}

	attested := r.Attested(d.Item.Tellers)
	if d.Outcomes, err = attested.Outcomes(d.Decisions); err != nil {
		return nil, err
	}
	d.Results, err = attested.QuestionResults()
	return d, err
}
