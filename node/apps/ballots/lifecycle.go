package ballots

import (
	"context"
	"errors"
	"slices"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// serve plans the record that makes this node a desk.
func (o *OfficeReader) serve(ctx context.Context, p *recordPlan, s *ballotState) error {
	if !slices.Contains(s.Desks, s.own) {
		return problem.Refuse(problem.ClassDenied, "not-a-desk", "see which desks it has", "this node, %s, is not a desk of the ballot", s.parties.Of(s.own)).Try(problem.ShowBallot, p.Ballot.Short())
	}
	if err := s.notClosed(); err != nil {
		return err
	}
	if s.serves(s.own) {
		return problem.Refuse(problem.ClassFailure, "already", "", "this node serves the ballot already")
	}
	others, err := o.tallies.Ballots(ctx)
	if err != nil {
		return err
	}
	for _, b := range others {
		if b.UUID != s.UUID || b.ID == s.ID || b.Standing != livetally.Official {
			continue
		}
		if course, err := o.tallies.Course(ctx, b.ID); err != nil {
			return err
		} else if course.Serves(s.own) {
			return problem.Refuse(problem.ClassFailure, "already", "a desk serves one ballot of each uuid: have the ballot defined again with another one",
				"this node serves another ballot with the same uuid, %q", b.Title)
		}
	}
	p.payload, err = election.OfficerPayload(election.ActionServe, s.ID)
	p.cites(s.own, s.at)
	p.changes("this node is a desk of the ballot: what it writes for its voters counts from then on")
	p.changes("votes for them are taken from users with the role desk, and from nobody else")
	return err
}

// refuseEmptyRoll refuses to open a ballot without voters, because an opening cannot be undone.
func refuseEmptyRoll(p *recordPlan, s *ballotState, intended bool) error {
	switch {
	case !s.Late:
		return problem.Refuse(problem.ClassFailure, "no-voters", "register the voters first",
			"nobody is registered, and nobody could be after the opening").Try(problem.EnterRoll, p.Ballot.Short())
	case intended || s.Meeting != nil || s.Item != nil:
		return nil
	}
	return problem.Refuse(problem.ClassFailure, "no-voters", "register the voters first, unless they are all meant to be late",
		"nobody is registered").Try(problem.GiveOption, "without-voters")
}

// open plans the opening.
func (o *OfficeReader) open(ctx context.Context, p *recordPlan, s *ballotState, withoutVoters bool) (err error) {
	if err := s.asRegistrar("open it"); err != nil {
		return err
	}
	if s.former != nil { // the officer must know which version is being opened
		return problem.Refuse(problem.ClassFailure, "amended", "look at what it asks now, and open that one", "ballot %s was amended, and %s took its place: %q",
			s.former.ID.String()[:records.ShortBallot], p.Ballot.Short(), s.Title).Try(problem.OpenBallot, p.Ballot.Short())
	}
	if s.word.Opened != nil {
		return problem.Refuse(problem.ClassFailure, "already", "check its status", "the ballot was opened already, with entry %s", placeText(*s.word.Opened)).Try(problem.ShowBallot, p.Ballot.Short())
	}
	if err := o.checkEndAtOpening(p, s); err != nil {
		return err
	}
	for _, warning := range s.draft().reversalWarnings() {
		p.riskSideEffect(ReversedAnswers, sideEffect{reason: "reversed", harm: warning, hint: "amend the ballot, or accept the risk"})
	}
	for _, c := range o.rollCaveats(s.Definition, nil) {
		p.riskSideEffect(RestoredRoll, sideEffect{
			reason: "restored",
			harm:   c.Text,
			hint:   "repeat those changes to the roll, and then accept the risk",
		})
	}
	if err := o.refuseWeakerSecrecy(ctx, s.Definition); err != nil { // 0.1.0 wrote such amendments
		return err
	}
	if err := o.refusePartOfRoll(ctx, s); err != nil {
		return err
	}
	if s.Sealed != nil { // key generation precedes the roll and the cards
		if err := o.refuseWithoutKey(ctx, s); err != nil {
			return err
		}
	}
	on := rollOf(s.word).Registered
	roll := election.Open{Registered: on.Number, Weight: on.Weight}
	if roll.Registered == 0 {
		if err := refuseEmptyRoll(p, s, withoutVoters); err != nil {
			return err
		}
	}
	if s.Sealed == nil {
		p.payload, err = roll.Payload(s.ID)
	} else {
		p.payload, err = o.openSealed(ctx, p, s, roll)
	}
	if err != nil {
		return err
	}
	if s.Meeting != nil {
		p.changes("%s can check in; more can be added, but none removed", problem.Plural(uint64(roll.Registered), "member", "members"))
		p.next("check members in, then open the first item", problem.OpenItem)
		return nil
	}
	voters := problem.Plural(uint64(roll.Registered), "voter", "voters")
	if s.Late {
		p.changes("the roll has %s with the weight %d; more can be added, and the result will say so", voters, roll.Weight)
	} else {
		p.changes("the roll is fixed: %s with the weight %d", voters, roll.Weight)
	}
	p.changes("votes count from then on; the registrar can no longer remove voters or votes")
	p.comesEarly("voting begins", s.Opens, s.Zone)
	if err := o.checkRollWeights(ctx, p, s); err != nil {
		return err
	}
	if !s.Late {
		p.changes("no more voters can be added; lost cards can still be replaced")
	}
	p.next("voters can vote; when time is up, announce the end", problem.AnnounceClosing)
	return err
}

// isActive reports whether a registration is active, by the registrar's log alone.
func isActive(r *election.RegState) bool { return r.Class != election.OffRoll && r.Replaced == nil }

// closing plans the announcement that voting ends.
func (o *OfficeReader) closing(p *recordPlan, s *ballotState) (err error) {
	if err := errors.Join(s.asRegistrar("announce its end"), s.notClosed()); err != nil {
		return err
	}
	switch {
	case s.word.Opened == nil:
		return problem.Refuse(problem.ClassFailure, "not-open", "open it first", "the ballot is not open").Try(problem.OpenBallot, p.Ballot.Short())
	case s.word.Closing != nil:
		return problem.Refuse(problem.ClassFailure, "already", "close the ballot", "the end was announced already, with entry %s", placeText(*s.word.Closing)).Try(problem.CloseBallot, p.Ballot.Short())
	}
	o.warnOfGaps(p, s)
	p.payload, err = election.OfficerPayload(election.ActionClosing, s.ID)
	p.next("close the ballot", problem.CloseBallot)
	on := rollOf(s.word)
	p.changes("voting ends for good: %d of %s voted", on.Voted.Number, problem.Plural(uint64(on.Registered.Number), "voter has", "voters have"))
	if left := on.Registered.Number - on.Voted.Number - on.Withdrawn.Number; left > 0 {
		p.changes("%s not voted, and no longer can", problem.Plural(uint64(left), "voter has", "voters have"))
	}
	p.comesEarly("voting ends", s.plan().Closes, s.Zone)
	p.checkTurnout(s.Definition, on)
	if s.course.Quorum == 0 {
		p.changes("desks stop taking votes")
		return err
	}
	p.changes("desks shut for it, and cosigners say what they have seen; votes that they have not seen by then do not count")
	p.next("close the ballot, which waits for them", problem.CloseBallot)
	return err
}
