package livetally

import (
	"context"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
)

// Outlook says whether the count can still refuse a vote. It is one part of a vote's [Safety].
type Outlook struct {
	Refused count.Reason // why the count refuses the vote; empty if it does not
	LeftOut bool         // trustees decrypt, or officers have signed, a count without the vote
	Pending bool         // it is too early to tell
}

// Accepted reports whether nothing that this node holds can keep the vote from counting.
func (o Outlook) Accepted() bool { return o == Outlook{} }

// Outlook judges the vote in an entry: that of a desk, or the statement of a card (rule V24).
func (e *Elections) Outlook(ctx context.Context, ballot record.ContentID, at election.Place) (Outlook, error) {
	def, err := e.Definition(ctx, ballot)
	if err != nil {
		return Outlook{Pending: true}, err
	}
	if err := e.follow(ctx); err != nil { // the caller may have seen the entry confirmed just now
		return Outlook{Pending: true}, err
	}
	course, err := e.Course(ctx, ballot)
	if err != nil {
		return Outlook{Pending: true}, err
	}
	closes, err := e.validCloses(ctx, ballot, course)
	if err != nil {
		return Outlook{Pending: true}, err
	}

	closed := e.bindingClose(closes)
	verdict, known, err := e.expectedVerdict(ctx, ballot, at, closed)
	if err != nil || !known {
		return Outlook{Pending: true}, err
	}
	if refuses(verdict) {
		return Outlook{Refused: verdict.Reason}, nil
	}

	if closed == nil {
		agreed, err := e.agreedResult(ctx, ballot)
		if err != nil {
			return Outlook{Pending: true}, err
		}
		if agreed != nil && refuses(verdictIn(agreed, verdict.Event)) {
			return Outlook{LeftOut: true}, nil
		}
	}

	sums, err := e.NamedSums(ctx, def)
	if err != nil {
		return Outlook{Pending: true}, err
	}
	settled := closed != nil
	for _, sum := range sums {
		r, err := e.resultOfSum(ctx, def, sum, closes)
		if err != nil || r == nil {
			return Outlook{Pending: true}, err
		}
		if refuses(verdictIn(r, verdict.Event)) {
			return Outlook{LeftOut: true}, nil
		}
		settled = settled || r.Close == nil // the trustees count without the registrar
	}

	switch {
	case course.Closing != nil && !e.binds(*course.Closing):
		return Outlook{Pending: true}, nil
	case course.Closing == nil || settled:
		return Outlook{}, nil
	}

	// Cosigners still confirm entries after their views, when it is too late. Only a vote that
	// counted at the closing is certain to be in the close.
	r, err := e.CountAt(ctx, ballot, *course.Closing, nil)
	if err != nil {
		return Outlook{Pending: true}, err
	}
	return Outlook{Pending: refuses(verdictIn(r, verdict.Event))}, nil
}

// expectedVerdict returns the verdict on a vote in the result of a close. If closed is nil, it returns
// the verdict that the vote gets once all stored entries are backed, because an earlier vote that is
// backed later can displace it. known is false if it is too early to tell.
func (e *Elections) expectedVerdict(ctx context.Context, ballot record.ContentID, at election.Place, closed *election.Result) (v count.Verdict, known bool, err error) {
	if closed != nil {
		v, known, err = e.verdict(ctx, countKey{ballot: ballot}, at)
		return verdictIn(closed, v.Event), known, err
	}

	v, known, err = e.verdict(ctx, countKey{ballot, true}, at)
	if err != nil || e.board.rules.Quorum == 0 {
		return v, known, err
	}

	// The count without cosigners ignores both branches of a fork, but one branch may still come to
	// count. That branch may hold this vote, or a vote that displaces it, so the verdict is not
	// always known yet.
	if !known || refuses(v) {
		return v, known && v.Reason != election.ReasonNotInTime, nil
	}
	backed, _, err := e.verdict(ctx, countKey{ballot: ballot}, at)
	return v, !refuses(backed) || backed.Reason == election.ReasonNotInTime, err
}

// verdict returns the verdict of a live count on the vote in an entry, and whether it has one.
func (e *Elections) verdict(ctx context.Context, of countKey, at election.Place) (v count.Verdict, known bool, err error) {
	err = e.count(ctx, of, nil, func(l *election.Live) (err error) {
		if id, ok := e.graph.Find(at.Origin, at.Seq, at.Hash); ok {
			v, known, err = l.Verdict(id)
		}
		return err
	})
	return v, known, err
}

// verdictIn returns the verdict of a vote in a result. A vote outside its past came too late.
func verdictIn(r *election.Result, event ledger.Hash) count.Verdict {
	if v, _, ok := r.Verdicts.Find(event); ok {
		return v
	}
	return count.Verdict{Event: event, Class: election.Refused, Reason: election.ReasonNotInTime}
}

// refuses reports whether a verdict denies the voter's wish. Taking back no vote has the effect
// that was asked for.
func refuses(v count.Verdict) bool {
	return v.Class == election.Refused && v.Reason != election.ReasonUnchanged
}

// validCloses returns the results of the ballot's valid closes.
func (e *Elections) validCloses(ctx context.Context, ballot record.ContentID, course *Course) (all []*election.Result, err error) {
	for _, at := range course.Closes {
		r, err := e.CountAt(ctx, ballot, at, nil)
		if err != nil {
			return nil, err
		}
		if r.Close != nil {
			all = append(all, r)
		}
	}
	return all, nil
}

// binds reports whether the registrar's record at the given place can be relied on. The record is
// either a closing, which announces the end of a ballot, or a close, which ends it.
//
// A quorum of cosigners must have backed the record. Until then, the registrar could fork its log
// and replace it. A network without cosigners cannot back anything, so there binds is always true.
func (e *Elections) binds(at election.Place) bool {
	return e.board.rules.Quorum == 0 || e.standing(at).Backed
}

// bindingClose returns the first of the results whose close [Elections.binds], or nil.
func (e *Elections) bindingClose(closes []*election.Result) *election.Result {
	for _, r := range closes {
		if e.binds(*r.Close) {
			return r
		}
	}
	return nil
}
