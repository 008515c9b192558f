// Package motions connects books to ballots, so that a payment or a budget can cite the motion that
// authorised it.
//
// This package is internal to pyvnode, and can change with every release.
package motions

import (
	"context"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Finder implements [books.Motions].
type Finder struct{ Ballots ballots.Reader }

// Check returns a copy of b that checks its citations against e, which must read the same ledger.
func Check(b *books.Local, e ballots.Reader) *books.Local { return b.WithMotions(Finder{e}) }

// Books returns the books of a ledger that no running node follows, with their citations checked.
// If w is nil, they are read-only.
func Books(r *records.Reader, w records.Writer) books.Books {
	return Check(books.NewBooks(r, w, nil), ballots.NewOfficeReader(r, nil))
}

// Of implements [books.Motions].
func (f Finder) Of(ctx context.Context, ballot string, p problem.Progress) (all []books.Motion, err error) {
	t, err := f.Ballots.Tally(ctx, ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: ballot}, Sums: true}, p)
	if err != nil {
		return nil, err
	}
	return motionsOf(t), nil
}

func motionsOf(t *ballots.Tally) (all []books.Motion) {
	for i, q := range t.Definition.Questions {
		if !q.Motion {
			continue
		}
		m := books.Motion{
			Citation: book.Citation{Ballot: t.ID, Question: q.ID},
			Title:    t.Title, Text: q.Text, Details: q.Details, Wording: t.Definition.Wording(i), State: stateOf(t, i),
		}
		m.Amount, _ = ballots.ParseAmount(q.Amount) // a defined ballot has a valid amount, or none
		all = append(all, m)
	}
	return all
}

// stateOf returns the state of the motion at an index. In a network without cosigners, a closed
// ballot is as final as it can be.
func stateOf(t *ballots.Tally, question int) books.MotionState {
	switch {
	case t.Test:
		return books.MotionRehearsal
	case t.Item.Void():
		return books.MotionRejected
	case t.Decryption == election.DecryptionContradicted:
		return books.MotionContradicted
	case t.Item != nil && ballots.IsAmendment(t.Definition.Rewords, t.Item.Number):
		return books.MotionAmendment
	case t.Item != nil && t.Phase == election.PhaseClosed && !t.Item.Attendance.QuorumMet:
		return books.MotionNoQuorum
	case t.Phase != election.PhaseClosed, !ballots.Settled(t.Final), t.InDoubt(), t.Sealed.Hides():
		return books.MotionPending
	case t.OutcomeOf(question).Motion == election.Carried:
		return books.MotionCarried
	}
	return books.MotionRejected
}

// maxOffered is the number of meetings and closed ballots that [Finder.Carried] counts.
const maxOffered = 50

// Carried returns the carried motions of the most recent ballots, newest first.
func (f Finder) Carried(ctx context.Context) (all []books.Motion, err error) {
	listed, err := f.Ballots.List(ctx, ballots.ListBallots{}, nil)
	if err != nil {
		return nil, err
	}
	listed = slices.DeleteFunc(listed, func(b ballots.ListedBallot) bool {
		binding := b.Official && !b.Test
		mayHaveResults := b.Phase == election.PhaseClosed || b.IsMeeting // a meeting counts its items as it goes
		return !binding || !mayHaveResults
	})
	for _, b := range slices.Backward(listed[max(0, len(listed)-maxOffered):]) {
		some, err := f.decidedIn(ctx, &b)
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
	}
	return slices.DeleteFunc(all, func(m books.Motion) bool { return m.State != books.MotionCarried }), nil
}

// decidedIn returns the motions of a ballot, or those of a meeting's counted items.
func (f Finder) decidedIn(ctx context.Context, b *ballots.ListedBallot) (all []books.Motion, err error) {
	if !b.IsMeeting {
		return f.Of(ctx, b.ID.String(), nil)
	}
	m, err := ballots.MeetingsOf(f.Ballots).Meeting(ctx, ballots.MeetingQuestion{Meeting: b.ID.String()}, nil)
	if err != nil {
		return nil, err
	}
	for _, item := range m.Agenda {
		if item.Result == nil {
			continue
		}
		some, err := f.Of(ctx, item.Result.ID.String(), nil)
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
	}
	return all, nil
}
