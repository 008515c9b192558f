package livetally

import (
	"context"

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

// Safety holds the confirmation status of a vote and of the entries it relies on.
type Safety struct {
	Vote, Registration, Open livecount.EntryStatus
}

// Safe reports whether the vote, its registration and the opening are all confirmed, so that the
// vote counts in every future valid close.
func (s Safety) Safe() bool { return s.Vote.Confirmed && s.Registration.Confirmed && s.Open.Confirmed }

// Safe returns the confirmation status of a desk's vote or of a carrier of a card's statement.
func (e *Elections) Safe(ctx context.Context, at election.Place) (Safety, error) {
	var s Safety
	if err := e.ensureLoaded(ctx); err != nil {
		return s, err
	}
	entry, err := e.store.Exact(ctx, store.Ref{Origin: at.Origin, Seq: at.Seq}, at.Hash)
	if err != nil {
		return s, err
	}
	event := ballotindex.EventOf(new(election.Decoder), entry, false)
	if event == nil || !event.NamesBallot {
		return s, &NotFoundError{store.Ref{Origin: at.Origin, Seq: at.Seq}}
	}
	e.mu.Lock()
	ballot := e.board.ballots[event.Ballot]
	var opened *ballotindex.Record
	if ballot != nil {
		opened = ballot.Opened()
	}
	e.mu.Unlock()
	s.Vote = e.counted.Standing(at.Origin, at.Seq, at.Hash)
	if ballot == nil || opened == nil {
		return s, nil
	}
	s.Open = e.counted.Standing(opened.At.Origin, opened.At.Seq, opened.At.Hash)
	reg, ok := regOf(event)
	if !ok {
		return s, nil
	}
	registered, err := e.registration(ctx, ballot.Definition, reg)
	if err != nil || registered == nil {
		return s, err
	}
	s.Registration = e.counted.Standing(registered.Header.Origin, registered.Header.Seq, registered.Hash)
	return s, nil
}

// regOf returns the registration that an event refers to.
func regOf(event *election.Event) (record.ContentID, bool) {
	switch {
	case event.Statement != nil:
		return event.Statement.Reg, true
	case event.Vote != nil:
		return event.Vote.Reg, event.Vote.HasReg
	}
	return record.ContentID{}, false
}

// Awaited lists up to 64 ballots that have a closing but no close, longest wait first, with the
// parties they are waiting for. It is empty before the first update.
func (e *Elections) Awaited() []Awaited { return *e.awaited.Load() }
