package livetally

import (
	"context"
	"fmt"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
)

// minPrefix is the minimum number of hex digits in an abbreviated ID.
const minPrefix = 4

// Find looks up registrations by voter ID or content ID prefix, without requiring cosigners; see
// [election.Live.Find].
func (e *Elections) Find(ctx context.Context, ballot record.ContentID, name string) (found []election.RegState, err error) {
	err = e.count(ctx, countKey{ballot, true}, nil, func(l *election.Live) (err error) {
		found, err = l.Find(name, minPrefix)
		return err
	})
	return found, err
}

// Registrations returns the accepted registrations of a voter ID, or all of them if it is empty. It
// does not require cosigners.
func (e *Elections) Registrations(ctx context.Context, ballot record.ContentID, voter string) (some []election.RegState, err error) {
	err = e.count(ctx, countKey{ballot, true}, nil, func(l *election.Live) (err error) {
		some, err = l.Registrations(voter)
		return err
	})
	return some, err
}

// CastTogether is [election.Live.CastTogether]. It does not require cosigners.
func (e *Elections) CastTogether(ctx context.Context, ballot record.ContentID, card election.CardKey) (others []election.VoterState, err error) {
	err = e.count(ctx, countKey{ballot, true}, nil, func(l *election.Live) (err error) {
		others, err = l.CastTogether(card)
		return err
	})
	return others, err
}

// Story returns the events that match a name, and all other events of the same voters; see
// [election.Events.Story].
func (e *Elections) Story(ctx context.Context, ballot record.ContentID, name string) ([]election.Subject, error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.events.Story(ballot, name, minPrefix), nil
}

// Locate returns a ballot's events with the given IDs, in no particular order.
func (e *Elections) Locate(ctx context.Context, ballot record.ContentID, ids map[ledger.Hash]bool) ([]election.Subject, error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.events.Locate(ballot, ids), nil
}

// Part is like [Elections.Brief] under the normal rules, and adds the verdicts on the given events;
// see [election.Live.Part].
func (e *Elections) Part(ctx context.Context, ballot record.ContentID, of []election.Subject, progress func(done, total uint64)) (r *election.Result, err error) {
	err = e.count(ctx, countKey{ballot: ballot}, progress, func(l *election.Live) (err error) {
		r, err = l.Part(of)
		return err
	})
	return r, err
}

// Page is like [Elections.Part] for one page of events; see [election.Live.Page].
func (e *Elections) Page(ctx context.Context, ballot record.ContentID, after ledger.Hash, events int, progress func(done, total uint64)) (r *election.Result, of []election.Subject, err error) {
	err = e.count(ctx, countKey{ballot: ballot}, progress, func(l *election.Live) (err error) {
		r, of, err = l.Page(after, events)
		return err
	})
	return r, of, err
}

// BySlip returns the registration whose desk recorded a vote with the given slip hash, or nil.
func (e *Elections) BySlip(ctx context.Context, ballot record.ContentID, slip ledger.Hash) (r *election.RegState, err error) {
	err = e.count(ctx, countKey{ballot, true}, nil, func(l *election.Live) (err error) {
		r, err = l.BySlip(slip)
		return err
	})
	return r, err
}

// BusyError reports that a ballot cannot be counted now, because strangers have started too many
// other counts.
type BusyError struct{ Ballot record.ContentID }

func (e *BusyError) Error() string {
	return fmt.Sprintf("ballot %v cannot be counted now because too many others were requested recently; try again later", e.Ballot)
}

// Card returns the state of an official ballot and of a card in it, over the live domain. Pass the
// zero key for the ballot alone. Strangers may call it, so starting a new count is rate-limited and
// can fail with a [*BusyError]. An unknown ballot yields an [*election.UnknownBallotError].
func (e *Elections) Card(ctx context.Context, ballot record.ContentID, card election.CardKey) (s election.CardState, err error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return s, err
	}
	if err := e.official(ballot); err != nil {
		return s, err
	}
	e.mu.Lock()
	counted := e.counts[countKey{ballot: ballot}] != nil
	if of := e.board.ballots[ballot]; of != nil && of.Item != nil && e.board.phase(e.graph, ballot) == election.PhaseOpen {
		// Do not limit the rate, because a whole hall asks for this ballot at once.
		counted = true
	}
	e.mu.Unlock()
	if !counted && !e.strangers.Allow() {
		return s, &BusyError{ballot}
	}
	err = e.count(ctx, countKey{ballot: ballot}, nil, func(l *election.Live) (err error) {
		s, err = l.Card(card)
		return err
	})
	if err != nil || s.Spent || len(s.Carriers) == 0 {
		return s, err
	}
	// Votes that are not backed yet will count toward the limit once they are.
	err = e.count(ctx, countKey{ballot, true}, nil, func(l *election.Live) error {
		held, err := l.Card(card)
		s.Spent = held.Spent
		return err
	})
	return s, err
}

// ProofsHold verifies the proofs of a sealed vote before it is stored, so that counts need not; see
// [election.Events.ProofsHold].
func (e *Elections) ProofsHold(in *sealed.Election, s *election.Statement, card election.CardKey) bool {
	return e.events.ProofsHold(in, s, card)
}
