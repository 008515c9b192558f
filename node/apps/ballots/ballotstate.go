package ballots

import (
	"context"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ballotindex"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// ballotState is the state of a ballot against which actions are validated.
type ballotState struct {
	*election.Definition
	former  *livetally.Ballot // the ballot that the caller named, if it was superseded
	at      election.Place    // the definition's entry
	own     ledger.Origin
	parties ledger.Parties
	// word is the result of a closed ballot. For any other ballot it is a brief count, which trusts
	// every stored entry unless the registrar has forked its log.
	word   *election.Result
	find   func(name string) ([]election.RegState, error)
	course *livetally.Course
	// closed is the result as of the close, or nil without a valid close. The close may not be
	// vouched for yet; worth is its finality.
	closed *election.Result
	worth  Finality
}

// loadState looks up a ballot by name and loads its state.
func (o *OfficeReader) loadState(ctx context.Context, name string, p problem.Progress) (*ballotState, error) {
	b, former, err := o.find(ctx, name)
	if err != nil {
		return nil, err
	}
	s := &ballotState{former: former, at: b.At, parties: o.reader.Genesis().Parties, find: func(name string) ([]election.RegState, error) { return o.tallies.Find(ctx, b.ID, name) }}
	s.own, _ = o.reader.Own()
	if s.course, err = o.tallies.Course(ctx, b.ID); err != nil {
		return nil, err
	}
	if err := o.findClose(ctx, b.ID, s, p); err != nil {
		return nil, err
	}
	if s.word = s.closed; s.word == nil {
		if s.word, err = o.tallies.Brief(ctx, b.ID, !s.course.NeedsBacking, p.Counting); err != nil {
			return nil, err
		}
	}
	s.Definition = s.word.Definition
	return s, nil
}

// phase returns the ballot's phase according to the registrar's records, whether vouched for or
// not.
func (s *ballotState) phase() election.Phase {
	return ballotindex.AnnouncedPhase(s.closed, s.word)
}

// findClose sets s.closed and s.worth. Only a valid close by the registrar closes a ballot.
func (o *OfficeReader) findClose(ctx context.Context, ballot record.ContentID, s *ballotState, p problem.Progress) error {
	s.worth = Provisional
	if s.course.Quorum == 0 {
		s.worth = OnePartysWord
	}
	var err error
	s.closed, err = ballotindex.ClosedResult(s.course.Closes, func(at *election.Place) (*election.Result, error) {
		if at == nil {
			return o.tallies.Result(ctx, ballot, p.Counting)
		}
		return o.tallies.CountAt(ctx, ballot, *at, p.Counting)
	})
	if s.closed != nil {
		s.worth = o.tallies.Certainty(*s.closed.Close)
	}
	return err
}

// asRegistrar returns a refusal unless this node is the ballot's registrar.
func (s *ballotState) asRegistrar(what string) error {
	if s.own == s.Registrar {
		return nil
	}
	return problem.Refuse(problem.ClassDenied, "not-registrar", "do it on the registrar's node", "only the ballot's registrar, %s, can %s; this node is %s", s.parties.Of(s.Registrar), what, s.parties.Of(s.own))
}

// notClosed returns a refusal if the ballot is closed.
func (s *ballotState) notClosed() error {
	if s.closed != nil {
		return problem.Refuse(problem.ClassFailure, "closed", "see the result", "the ballot is closed, with entry %s", placeText(*s.closed.Close)).Try(problem.CountBallot, nameOf(s.Definition).Short())
	}
	return nil
}

// serves reports whether a desk serves the ballot.
func (s *ballotState) serves(desk ledger.Origin) bool { return s.course.Serves(desk) }
