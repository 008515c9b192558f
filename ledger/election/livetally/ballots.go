package livetally

import (
	"context"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
)

// Definition returns the definition of an official ballot.
func (e *Elections) Definition(ctx context.Context, ballot record.ContentID) (*election.Definition, error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return nil, err
	}
	if err := e.official(ballot); err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.board.ballots[ballot].Definition, nil
}

// Newest returns the latest amendment of a ballot, or the ballot itself if it has none.
func (e *Elections) Newest(ctx context.Context, ballot record.ContentID) (record.ContentID, error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return ballot, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.board.index.Newest(e.graph, ballot), nil
}

// Weakened returns the secret ballots that a definition amends without keeping their secrecy.
func (e *Elections) Weakened(ctx context.Context, def *election.Definition) (ids []record.ContentID, err error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, id := range def.Amends {
		if old := e.board.ballots[id]; old != nil && !def.KeepsSecrecy(old.Definition) {
			ids = append(ids, id)
		}
	}
	return ids, nil
}

// Authenticity classifies a ballot's definition by the log that contains it.
type Authenticity string

// The kinds of definitions.
const (
	Official Authenticity = "official" // in the log of its registrar, who is named in the genesis document
	Copied   Authenticity = "copy"     // in a log other than its registrar's
	Other    Authenticity = "other"    // in the log of a registrar who is not named in the genesis document
)

// Ballot describes a ballot defined in the live domain.
type Ballot struct {
	ID        record.ContentID
	Title     string
	UUID      string
	Registrar ledger.Origin
	Test      bool
	At        election.Place
	Standing  Authenticity
	// Phase is an official ballot's phase according to its registrar's entries. Only the count is
	// authoritative.
	Phase election.Phase
	// Newest is the latest amendment of an official ballot, or the ballot itself.
	Newest record.ContentID
	// IsMeeting is set for a meeting, and ItemOf for an item of one.
	IsMeeting bool
	ItemOf    *record.ContentID

	id count.ID
}

// Ballots returns all ballots, official ones first, in order of arrival.
func (e *Elections) Ballots(ctx context.Context) ([]Ballot, error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	all := slices.DeleteFunc(slices.Clone(e.board.defined), func(b Ballot) bool { // a forked log can define a ballot twice
		return b.Standing == Official && b.id != e.board.ballots[b.ID].Defined().ID
	})
	for i := range all {
		if b := &all[i]; b.Standing == Official {
			b.Phase, b.Newest = e.board.phase(e.graph, b.ID), e.board.index.Newest(e.graph, b.ID)
		}
	}
	rank := func(b Ballot) int { return slices.Index([]Authenticity{Official, Copied, Other}, b.Standing) }
	slices.SortStableFunc(all, func(a, b Ballot) int { return rank(a) - rank(b) })
	return all, nil
}
