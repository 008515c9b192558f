package inspect

import (
	"context"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/recount"
)

// Ballot is a recounted ballot, meeting or item of a meeting.
type Ballot struct {
	Title     string      `json:"title"`
	Digest    ledger.Hash `json:"digest,omitzero"` // zero without a result
	Votes     int64       `json:"votes"`           // those that the ledger holds one by one
	Questions []Question  `json:"questions,omitempty"`

	Signed     bool `json:"signed"`   // a party signed this result
	Shown      bool `json:"shown"`    // the visitor was shown this result
	InRoom     bool `json:"in_room"`  // the ledger has only the tellers' result
	Unproved   bool `json:"unproved"` // the totals rest on the trustees' word
	Test       bool `json:"test"`     // it is a rehearsal
	Weights    bool `json:"weights"`
	NoQuorum   bool `json:"no_quorum"`
	HasReceipt bool `json:"has_receipt"` // the visitor has a receipt for a vote in this ballot

	id record.ContentID
}

func (r *Report) addBallots(ctx context.Context, l *recount.Ledger, q *Request) error {
	ballots, err := l.Ballots(ctx, q.Subject)
	if err != nil {
		return err
	}

	for _, b := range ballots {
		for _, why := range b.Failures {
			r.fail(Differs, b.Title+": "+why)
		}
		if b.Item != nil && b.Phase == election.PhaseDefined {
			continue // it was never put to the vote
		}

		one := describeBallot(&b, q.Digests)
		if err := one.addQuestions(ctx, l, &b); err != nil {
			return fmt.Errorf("describe %q: %w", b.Title, err)
		}
		if one.hasResult() && !one.Signed && !one.Shown {
			r.conclude(Counted)
		}
		r.Ballots = append(r.Ballots, one)
	}

	for _, shown := range q.Digests {
		if !slices.ContainsFunc(r.Ballots, func(b Ballot) bool { return b.Digest == shown }) {
			r.conclude(NotAsShown)
		}
	}
	return nil
}

func (b Ballot) hasResult() bool { return len(b.Questions) > 0 }

func describeBallot(b *recount.Ballot, shown []ledger.Hash) Ballot {
	if b.Void || b.Digest.IsZero() {
		return Ballot{Title: b.Title, id: b.ID}
	}

	one := Ballot{
		Title:    b.Title,
		Digest:   b.Digest,
		Signed:   b.Signed,
		Shown:    slices.Contains(shown, b.Digest),
		InRoom:   b.By != "",
		Unproved: b.Decryption == election.DecryptionUnproved,
		Test:     b.Test,
		Weights:  b.Weights,
		id:       b.ID,
	}
	if len(b.Totals) > 0 && !one.InRoom {
		one.Votes = b.Totals[0].Voted().Number // the same for every question
	}
	return one
}

func (b *Ballot) addQuestions(ctx context.Context, l *recount.Ledger, counted *recount.Ballot) error {
	if len(counted.Outcomes) == 0 {
		return nil
	}
	details, err := l.Details(ctx, counted)
	if err != nil {
		return err
	}

	attendance := details.Item.Attendance
	b.NoQuorum = attendance.Quorum > 0 && !attendance.QuorumMet
	for i := range counted.Outcomes {
		b.Questions = append(b.Questions, describeQuestion(counted, details, i))
	}
	return nil
}
