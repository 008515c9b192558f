package livetally

import (
	"context"
	"errors"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ballotindex"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
)

// Unled returns those of the given entries that are in other logs and not yet in the causal past of
// this node's log.
func (e *Elections) Unled(ctx context.Context, places []election.Place) (unled []election.Place, err error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	past := new(count.Set)
	if log, ok := e.graph.LogOf(e.own); ok {
		past = e.graph.Past(e.graph.Tail(e.graph.Chains(log)[0]))
	}
	for _, at := range places {
		if id, ok := e.graph.Find(at.Origin, at.Seq, at.Hash); at.Origin != e.own && (!ok || !past.Has(id)) {
			unled = append(unled, at)
		}
	}
	return unled, nil
}

// frozen implements [election.Frozen]. The caller holds mu.
func (e *Elections) frozen(o ledger.Origin) (from uint64, frozen bool) {
	if ev := e.held.Evidence(o); ev != nil {
		return ev.Seq(), true
	}
	return 0, false
}

// Safety holds the evidence that a vote is safe: the confirmation status of the vote and of the entries
// it relies on, and what the count makes of it. The zero value is not safe.
type Safety struct {
	Vote, Registration, Open livecount.EntryStatus
	Outlook                  Outlook
}

// Safe reports whether the vote is safe (rule V24), so that no backed close can leave it out.
func (s Safety) Safe() bool {
	return s.Vote.Confirmed && s.Registration.Confirmed && s.Open.Confirmed && s.Outlook.Accepted()
}

// Safe is [SafetyOf] for the ballot that an entry names.
func (e *Elections) Safe(ctx context.Context, at election.Place) (Safety, error) {
	ref := store.Ref{Origin: at.Origin, Seq: at.Seq}
	entry, err := e.store.Exact(ctx, ref, at.Hash)
	if err != nil {
		return Safety{}, err
	}
	event := ballotindex.EventOf(new(election.Decoder), entry, false)
	if event == nil || !event.NamesBallot {
		return Safety{}, &NotFoundError{ref}
	}

	s, err := SafetyOf(ctx, e, event.Ballot, at)
	if errors.As(err, new(*election.UnknownBallotError)) {
		return Safety{Vote: e.standing(at), Outlook: Outlook{Pending: true}}, nil
	}
	return s, err
}

// SafetyOf returns the safety of a desk's vote, or of the card's statement that an entry carries.
// Everything that calls a vote safe gets the answer here.
func SafetyOf(ctx context.Context, e *Elections, ballot record.ContentID, at election.Place) (Safety, error) {
	basis, err := e.basisOf(ctx, ballot, at)
	if err != nil {
		return Safety{}, err
	}
	if i := slices.IndexFunc(basis.Carriers, func(c election.Place) bool { return e.standing(c).Confirmed }); i >= 0 {
		at = basis.Carriers[i]
	}

	// Compute the outlook after the statuses, so that it takes into account any closing in the past
	// of the entries that confirmed the vote.
	s := Safety{
		Vote:         e.standing(at),
		Registration: e.standing(basis.Registration),
		Open:         e.standing(basis.Opened),
	}
	if s.Outlook, err = e.Outlook(ctx, ballot, at); err != nil {
		return Safety{}, err
	}
	return s, nil
}

// basisOf returns the entries on which a vote relies: the backed ones if there are any, and otherwise
// those that the registrar has written.
func (e *Elections) basisOf(ctx context.Context, ballot record.ContentID, at election.Place) (basis election.VoteBasis, err error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return basis, err
	}
	if err := e.follow(ctx); err != nil {
		return basis, err
	}

	found := false
	find := func(l *election.Live) (err error) {
		if id, ok := e.graph.Find(at.Origin, at.Seq, at.Hash); ok {
			basis, found, err = l.Basis(id)
		}
		return err
	}
	if err = e.count(ctx, countKey{ballot: ballot}, nil, find); err == nil && !found {
		err = e.count(ctx, countKey{ballot, true}, nil, find)
	}
	return basis, err
}

// Awaited lists up to 64 ballots that have a closing but no close, longest wait first, with the
// parties they are waiting for. It is empty before the first update.
func (e *Elections) Awaited() []Awaited { return *e.awaited.Load() }
