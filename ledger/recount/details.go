package recount

import (
	"context"
	"fmt"

	"pyvnode/ledger/election"
)

// Details holds the facts that a page needs to state a ballot's outcome in words.
type Details struct {
	Results   []election.QuestionResult // by question, before any decision on a tie
	Decisions []election.Decision       // the ballot's outcomes refer to these by index
	Item      *election.Item            // the zero item outside a meeting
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
	d.Decisions, _ = t.index.Decisions(t.graph, r, b.Digest, nil)
	d.Results, err = r.Attested(d.Item.Tellers).QuestionResults()
	return d, err
}
