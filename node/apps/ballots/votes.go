package ballots

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// voter looks up a registration by voter ID or a prefix of its content ID. If the voter has
// several, it returns the active one.
func (s *ballotState) voter(name string) (*election.RegState, error) {
	found, err := s.find(name)
	if err != nil {
		return nil, err
	}
	switch len(found) {
	case 0:
		return nil, problem.Refuse(problem.ClassNotFound, "not-registered", "a registration that was made elsewhere may not have arrived yet; see who is registered",
			"no registration %q of the ballot is held here", record.Shorten(name)).Try(problem.ListVoters, nameOf(s.Definition).Short())
	case 1:
		return &found[0], nil
	}
	return nil, problem.Refuse(problem.ClassUsage, "ambiguous", "give more of the registration's content ID", "%q names %d registrations", record.Shorten(name), len(found))
}

// register plans a registration.
func (o *OfficeReader) register(ctx context.Context, p *recordPlan, s *ballotState, in *Registering) error {
	if err := s.takesVoters(); err != nil {
		return err
	}
	if in == nil {
		return problem.Refuse(problem.ClassUsage, "usage", "", "no voter was given")
	}
	r := &election.Registration{
		Ballot: s.ID, BUUID: s.UUID, VoterID: in.VoterID, ElectronicID: uuid.NewString(), Weight: max(in.Weight, 1), Commit: in.Commit,
	}
	if in.Weight < 0 || in.Weight > election.MaxWeight {
		return problem.Refuse(problem.ClassUsage, "bad-weight", "", "the weight is %d, and has to be 1 to %d", in.Weight, int64(election.MaxWeight))
	}
	if r.VoterID == "" {
		r.VoterID = uuid.NewString()
	}
	old, err := s.replacing(r, in)
	if err != nil {
		return err
	}
	if old != nil {
		if err := o.refuseRevival(ctx, s, old); err != nil {
			return err
		}
	}
	if in.hasMethod() || old == nil {
		if err := s.actingFor(p, r, in, o.reader.Genesis().Network()); err != nil {
			return err
		}
	}
	if old == nil {
		if err := s.mayRegister(r); err != nil {
			return err
		}
	} else if sameRegistration(old.Registration, r) {
		return problem.Refuse(problem.ClassFailure, "unchanged", "", "voter %s already votes that way", r.VoterID)
	}
	if r.Proxy != "" {
		roll, err := o.activeRoll(ctx, s)
		if err == nil {
			err = roll.mayHold(r)
		}
		if err != nil {
			return err
		}
	}
	if err := s.refuseSameCard(r, old); err != nil {
		return err
	}
	if p.payload, err = r.Payload(); err != nil {
		return problem.Refuse(problem.ClassUsage, "bad-registration", "", "the voter cannot be registered this way: %v", err)
	}
	p.registers(s, r, old, in)
	return o.warnOfAbsence(ctx, p, s)
}

// voterState returns all registrations of a voter.
func (o *OfficeReader) voterState(ctx context.Context, s *ballotState, voterID string) (election.VoterState, error) {
	registrations, err := o.tallies.Registrations(ctx, s.ID, voterID)
	return election.VoterIn(registrations, voterID), err
}

// refuseRevival refuses to replace a registration if that would make a withdrawn vote count again.
func (o *OfficeReader) refuseRevival(ctx context.Context, s *ballotState, old *election.RegState) error {
	if old.Stands != election.ActionWithdraw {
		return nil // avoids searching the roll for each record of a batch
	}
	voter, err := o.voterState(ctx, s, old.VoterID)
	if err != nil || !voter.ReplacementRevivesVote() {
		return err
	}
	return problem.Refuse(problem.ClassFailure, "withdrawn", "a voter who did not withdraw can object with their card",
		"voter %s has withdrawn, and a new card or desk would make their earlier vote count again", old.VoterID)
}

// takesVoters returns a refusal if this node is not the registrar or the end has been announced.
func (s *ballotState) takesVoters() error {
	if err := s.asRegistrar("register voters"); err != nil {
		return err
	}
	if s.word.Closing != nil {
		return problem.Refuse(problem.ClassFailure, "closing", "", "the end of the ballot was announced, with entry %s: whoever is registered now could not vote any more", placeText(*s.word.Closing))
	}
	return nil
}

// notLate refuses new voters in an open ballot, unless it allows late registration.
func (s *ballotState) notLate() error {
	if s.word.Opened != nil && !s.Late {
		return problem.Refuse(problem.ClassFailure, "late", "", "the ballot was opened with entry %s, and allows no late registrations", placeText(*s.word.Opened))
	}
	return nil
}

// registers describes the effects of a registration.
func (p *recordPlan) registers(s *ballotState, r *election.Registration, old *election.RegState, in *Registering) {
	p.Voter, p.Commit, p.Proxy = r.VoterID, r.Commit, s.Holder(r)
	if r.Replaces == nil {
		p.Drawn = append(p.Drawn, "uuid")
		if in.VoterID == "" {
			p.Drawn = append(p.Drawn, "nuuid")
		}
	}
	if in.NewCard {
		p.Drawn = append(p.Drawn, "card")
	}
	p.holdsVote(s, r, old)
	switch {
	case old != nil && old.Stands == election.ActionWithdraw:
		p.warns("voter %s has withdrawn, and can vote again with this registration", r.VoterID)
	case old != nil && old.Card == r.Card && old.Desk == r.Desk: // only the proxy holder changes
	case r.Replaces != nil && s.word.Opened != nil:
		p.changes("voter %s gets another way to vote; the old one is void from then on, and an existing vote counts until the new one is used", r.VoterID)
	case r.Replaces != nil:
		p.changes("voter %s gets another way to vote; the old one is void from then on", r.VoterID)
	case s.word.Opened != nil:
		p.changes("voter %s is registered late, with the weight %d; the result warns if late voters could have changed the outcome", r.VoterID, r.Weight)
	default:
		p.changes("voter %s is on the roll, with the weight %d", r.VoterID, r.Weight)
	}
	if r.Weight != 1 && !s.Weights {
		p.changes("votes of this ballot do not count by weight; the weight is shown beside the numbers")
	}
	if in.Desk != "" && !s.serves(r.Desk) {
		p.changes("the desk does not serve the ballot yet, as far as this node knows")
	}
}

// replacing finds the registration that r replaces, if any, and copies the inherited fields to r.
func (s *ballotState) replacing(r *election.Registration, in *Registering) (*election.RegState, error) {
	if in.Replaces == "" {
		r.Proxy = in.Proxy
		return nil, nil
	}
	old, err := s.voter(in.Replaces)
	if err != nil {
		return nil, err
	}
	if !isActive(old) {
		return nil, problem.Refuse(problem.ClassFailure, "not-registered", "name the one that replaced it", "registration %s is not active any more", old.ID.String()[:records.ShortVoter])
	}
	return old, in.takeOver(r, old)
}

// takeOver copies to r the fields that it inherits from old. These include the card or desk and the
// proxy, unless the request sets them.
func (in *Registering) takeOver(r *election.Registration, old *election.RegState) error {
	changesID := in.VoterID != "" && in.VoterID != old.VoterID
	changesWeight := in.Weight != 0 && in.Weight != old.Weight
	if changesID || changesWeight {
		return problem.Refuse(problem.ClassUsage, "malformed", "leave both out", "a registration keeps the voter ID and the weight of the one that it replaces: %s and %d",
			old.VoterID, old.Weight)
	}
	r.VoterID, r.ElectronicID, r.Weight, r.Replaces = old.VoterID, old.ElectronicID, old.Weight, &old.ID
	if r.Commit == "" {
		r.Commit = old.Commit
	}
	if !in.hasMethod() {
		r.Card, r.Desk = old.Card, old.Desk
	}
	if r.Proxy = in.Proxy; in.Proxy == "" && !in.InPerson {
		r.Proxy = old.Proxy
	}
	return nil
}

// OwnCardPage is the path, relative to a casting page, of the page where voters generate their own
// card.
const OwnCardPage = "card"

// hasMethod reports whether the request specifies a card or a desk.
func (in *Registering) hasMethod() bool { return in.Card != "" || in.NewCard || in.Desk != "" }

// actingFor sets the registration's card or desk from the request.
func (s *ballotState) actingFor(p *recordPlan, r *election.Registration, in *Registering, network ledger.Hash) error {
	if in.Desk == "" && s.Voters == election.ByDesk {
		return problem.Refuse(problem.ClassFailure, "desks-only", "name the voter's desk", "the ballot takes votes at desks only").Try(problem.GiveOption, "desk")
	}
	if s.Meeting != nil && !s.Weights && r.Weight != 1 {
		return problem.Refuse(problem.ClassUsage, "bad-weight", "leave it out", "voter %s has a weight, and in a meeting without weights nobody does", r.VoterID)
	}
	if in.Desk != "" && s.Voters == election.ByCard {
		return problem.Refuse(problem.ClassFailure, "cards-only", "give the voter a card", "the ballot takes votes by card only").Try(problem.GiveOption, "new-card")
	}
	switch {
	case in.NewCard:
		code := election.NewCode()
		card := election.Card{Code: code, Network: network, Ballot: s.ID}
		p.Code, p.CardText = code.Print(), card.Print()
		r.Card = election.CardKeyOf(code.CardKey(network, s.ID))
	case in.Card != "":
		key, err := election.ParseCardKey(strings.ToLower(in.Card))
		if err != nil {
			return problem.Refuse(problem.ClassUsage, "bad-card", "", "%v", err)
		}
		r.Card = key
	case in.Desk != "":
		desk, err := parseDesk(in.Desk, s.own, s.parties)
		if err != nil {
			return problem.Refuse(problem.ClassUsage, "bad-desk", "a node shows its own peer ID", "%v", err).Try(problem.ShowIdentity)
		}
		r.Desk = desk
	default:
		return problem.Refuse(problem.ClassUsage, "usage", "", "say how the voter votes: by card or at a desk")
	}
	if in.Desk != "" && !slices.Contains(s.Desks, r.Desk) {
		return problem.Refuse(problem.ClassFailure, "not-a-desk", "see which desks it has", "%s is not a desk of the ballot", s.parties.Of(r.Desk)).Try(problem.ShowBallot, nameOf(s.Definition).Short())
	}
	return nil
}

// mayRegister refuses a duplicate registration, and a late one unless the ballot allows it.
func (s *ballotState) mayRegister(r *election.Registration) error {
	if err := s.notLate(); err != nil {
		return err
	}
	others, err := s.find(r.VoterID)
	if err != nil {
		return err
	}
	for i := range others {
		other := &others[i]
		if other.VoterID == r.VoterID && isActive(other) {
			return problem.Refuse(problem.ClassFailure, "duplicate-registration", "to give the voter another card or desk, replace it",
				"voter %s has an active registration already, %s", r.VoterID, other.ID.String()[:records.ShortVoter]).Try(problem.GiveOption, "replaces", other.ID.String()[:records.ShortVoter])
		}
	}
	return nil
}

// atDesk looks up a registration for which this node is the desk.
func (o *OfficeReader) atDesk(s *ballotState, name string) (*election.RegState, error) {
	if s.Sealed != nil {
		return nil, problem.Refuse(problem.ClassDenied, "cards-only", "the voter votes with the card, also on the casting page; a voter without one gets one from the registrar",
			"the ballot is secret, so nobody votes for somebody else: the vote is encrypted on the voter's device").Try(problem.Vote)
	}
	if !slices.Contains(s.Desks, s.own) {
		return nil, problem.Refuse(problem.ClassDenied, "not-a-desk", "vote at one of its desks; see which there are", "this node, %s, is not a desk of the ballot", s.parties.Of(s.own)).Try(problem.ShowBallot, nameOf(s.Definition).Short())
	}
	if !s.serves(s.own) {
		return nil, problem.Refuse(problem.ClassFailure, "not-serving", "say first that it does", "this node does not serve the ballot yet, so what it writes for voters would not count").
			Try(problem.ServeBallot, nameOf(s.Definition).Short())
	}
	if err := s.notClosed(); err != nil {
		return nil, err
	}
	if s.word.Opened == nil {
		return nil, problem.Refuse(problem.ClassFailure, "before-open", "the registrar opens it; what is written before would not count", "the ballot is not open, as far as this node knows")
	}
	if s.course.Shut(s.own) {
		return nil, problem.Refuse(problem.ClassFailure, "after-shut", "", "the end of the ballot was announced, and this desk has shut for it: what it writes now would not count")
	}
	if err := o.refuseAfterDeadline(s); err != nil {
		return nil, err
	}
	r, err := s.voter(name)
	switch {
	case err != nil:
		return nil, err
	case !isActive(r):
		return nil, problem.Refuse(problem.ClassFailure, "not-registered", "name the voter by the voter ID", "registration %s is not active any more", r.ID.String()[:records.ShortVoter])
	case r.Desk == ledger.Origin{}:
		return nil, problem.Refuse(problem.ClassDenied, "not-authorised", "the voter has to vote with the card", "voter %s votes by card, so no desk acts for this voter", r.VoterID).Try(problem.Vote)
	case r.Desk != s.own:
		return nil, problem.Refuse(problem.ClassDenied, "not-authorised", "send the voter there", "voter %s belongs to another desk, %s", r.VoterID, s.parties.Of(r.Desk))
	}
	return r, nil
}

// vote plans a cast or an uncast at this desk.
func (o *OfficeReader) vote(ctx context.Context, p *recordPlan, s *ballotState, a *Act) error {
	r, err := o.atDesk(s, a.Voter)
	if err != nil {
		return err
	}
	stands := r.Stands
	if !r.Decides {
		voter, err := o.voterState(ctx, s, r.VoterID)
		if err != nil {
			return err
		}
		stands = voter.Deciding().Stands
	}

	switch {
	case r.Stands == election.ActionWithdraw:
		return problem.Refuse(problem.ClassFailure, "withdrawn", "", "voter %s has withdrawn from the ballot, for good", r.VoterID)
	case a.Action == election.ActionUncast && stands == election.ActionCast && !r.Decides:
		return problem.Refuse(problem.ClassFailure, "unchanged", "to replace that vote, cast a new one here, which may be blank",
			"the vote that voter %s cast by card or at another desk still counts, and this desk cannot take it back", r.VoterID)
	case a.Action == election.ActionUncast && r.Stands != election.ActionCast:
		return problem.Refuse(problem.ClassFailure, "unchanged", "", "voter %s has no vote to take back", r.VoterID)
	}
	if err := s.mayReplace(r); err != nil {
		return err
	}
	v := &election.Vote{Reg: r.ID, HasReg: true}
	switch {
	case a.Action == election.ActionUncast:
		p.changes("the vote of voter %s is taken back; nothing replaces it", r.VoterID)
		if r.Used == s.Overwrite {
			p.warns("voter %s cannot vote again afterwards: in this ballot %s", r.VoterID, Replaceable(s.Overwrite))
		}
	case stands == election.ActionCast:
		p.changes("voter %s votes again, which replaces the previous vote", r.VoterID)
	default:
		p.changes("voter %s votes", r.VoterID)
	}
	if a.Action == election.ActionCast {
		if v.Choices, err = chosen(s.Definition, a.Chosen); err != nil {
			return err
		}
		v.HasChoices = true
		p.changes("the vote is open: every reader can see it, beside the voter ID")
		for i := range s.Questions {
			q, what := &s.Questions[i], "chosen"
			if len(s.Questions) > 1 {
				what = q.Text
			}
			p.changes("%s: %s", what, cmp.Or(strings.Join(q.Labels(v.Choices), ", "), "blank"))
		}
		code := election.NewCode()
		v.Slip, p.Slip = code.SlipHash(), code.Print()
		p.Drawn = append(p.Drawn, "slip")
	}
	o.citeFor(p, s, r)
	p.Stood = stands
	p.payload, err = v.Payload(a.Action, s.Definition, r.Registration)
	return err
}

// citeFor sets the entries that a voter's record must cite, and those that must be confirmed for it
// to be safe.
func (o *OfficeReader) citeFor(p *recordPlan, s *ballotState, r *election.RegState) {
	p.Voter, p.Stood, p.Reg, p.Commit, p.Proxy = r.VoterID, r.Stands, r.ID.String(), r.Commit, s.Holder(r.Registration)
	p.cites(s.own, r.At)
	p.Safe = append(p.Safe, records.Place(r.At))
	if s.word.Opened != nil {
		p.cites(s.own, *s.word.Opened)
		p.Safe = append(p.Safe, records.Place(*s.word.Opened))
	}
}

// mayReplace refuses more votes than the ballot allows.
func (s *ballotState) mayReplace(r *election.RegState) error {
	if s.Overwrite < 0 || r.Used <= s.Overwrite {
		return nil
	}
	return problem.Refuse(problem.ClassFailure, "overwrite-limit", "", "the vote of voter %s cannot be changed any more: in this ballot %s", r.VoterID, Replaceable(s.Overwrite))
}

// Replaceable describes a limit on how often a vote can be replaced.
func Replaceable(limit int) string {
	if limit == 0 {
		return "a vote cannot be replaced"
	}
	return "a vote can be replaced " + problem.Plural(limit, "time", "times")
}

// withdraw plans the end of a registration, either at the voter's desk or by the registrar.
func (o *OfficeReader) withdraw(ctx context.Context, p *recordPlan, s *ballotState, a *Act) error {
	r, err := s.voter(a.Voter)
	if err != nil {
		return err
	}
	isVotersDesk := r.Desk == s.own && s.own != ledger.Origin{}
	actsAsRegistrar := s.own == s.Registrar && s.word.Opened == nil
	desk := isVotersDesk && !actsAsRegistrar
	if desk {
		if r, err = o.atDesk(s, a.Voter); err != nil {
			return err
		}
	} else if err := s.asRegistrar("withdraw a voter of another desk, or with a card"); err != nil {
		return err
	}
	switch {
	case !isActive(r):
		return problem.Refuse(problem.ClassFailure, "not-registered", "", "registration %s is not active any more", r.ID.String()[:records.ShortVoter])
	case r.Stands == election.ActionWithdraw:
		return problem.Refuse(problem.ClassFailure, "unchanged", "", "voter %s has withdrawn already", r.VoterID)
	case desk:
		p.changes("voter %s withdraws, for good; the current vote is taken back", r.VoterID)
	case s.word.Opened == nil:
		if err := o.refuseHolder(ctx, s, r.VoterID); err != nil {
			return err
		}
		p.changes("voter %s is taken off the roll", r.VoterID)
	default:
		if err := s.notClosed(); err != nil {
			return err
		}
		p.Contests = true
		p.changes("voter %s is contested, but can still vote, and their vote counts", r.VoterID)
		p.changes("the result says how many voters are contested, and warns if they could have changed the outcome")
	}
	v := &election.Vote{Reg: r.ID, HasReg: true}
	o.citeFor(p, s, r)
	p.payload, err = v.Payload(election.ActionWithdraw, s.Definition, r.Registration)
	return err
}

// challenge plans the publication of a voter's objection to a desk vote.
func (o *OfficeReader) challenge(ctx context.Context, p *recordPlan, s *ballotState, a *Act) error {
	code, err := election.ParseCode(a.Code)
	if err != nil {
		return problem.Refuse(problem.ClassUsage, "bad-code", "the code is on the slip that the voter got at the desk", "%v", err)
	}
	reg, err := o.tallies.BySlip(ctx, s.ID, code.SlipHash())
	if err != nil {
		return err
	}
	if reg == nil {
		return problem.Refuse(problem.ClassNotFound, "no-such-slip", "the vote may not have arrived yet, or the slip belongs to another ballot",
			"no vote of the ballot with this slip is held here")
	}
	text := strings.TrimSpace(a.Text)
	if text == "" || len(text) > election.MaxChallengeText {
		return problem.Refuse(problem.ClassUsage, "bad-text", "", "the text of a challenge must be 1 to %d bytes long", election.MaxChallengeText)
	}
	v := &election.Vote{Reg: reg.ID, HasReg: true, Code: code, Text: text}
	o.citeFor(p, s, reg)
	p.Safe = nil
	p.changes("voter %s says of a vote at a desk: %q. No count changes; it is shown with the result", reg.VoterID, text)
	p.payload, err = v.Payload(election.ActionChallenge, s.Definition, reg.Registration)
	return err
}

// chosen parses choices; see [election.Definition.Choose].
func chosen(d *election.Definition, texts []string) (election.Choices, error) {
	c, err := d.Choose(texts)
	if err != nil {
		return nil, problem.Refuse(problem.ClassUsage, "bad-choice", "see what can be chosen", "%v", err).Try(problem.ShowBallot, nameOf(d).Short())
	}
	return c, nil
}
