package ballots

import (
	"context"
	"fmt"
	"slices"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// activeRoll holds a ballot's active registrations as they will be after the planned records are
// written.
type activeRoll struct {
	*ballotState
	voters, commits map[string]*election.RegState
	holds           map[string]int // number of proxies held, by voter ID
}

func (o *OfficeReader) activeRoll(ctx context.Context, s *ballotState) (*activeRoll, error) {
	return o.partOfRoll(ctx, s, func(*election.RegState) bool { return true })
}

// partOfRoll returns the active registrations that keep selects.
func (o *OfficeReader) partOfRoll(ctx context.Context, s *ballotState, keep func(*election.RegState) bool) (*activeRoll, error) {
	registrations, err := o.registrations(ctx, s, VotersQuestion{}, nil)
	a := &activeRoll{s, map[string]*election.RegState{}, map[string]*election.RegState{}, map[string]int{}}
	for i := range registrations {
		if r := &registrations[i]; isActive(r) && keep(r) {
			a.put(r)
		}
	}
	return a, err
}

// concerning selects the registrations needed to validate a batch: those that share a voter ID,
// commitment or proxy holder with it. Indexing a large roll for each batch would be slow.
func concerning(batch []Registering) func(*election.RegState) bool {
	voters, commits := map[string]bool{}, map[string]bool{}
	for _, in := range batch {
		voters[in.VoterID], voters[in.Proxy], commits[in.Commit] = true, true, true
	}
	return func(r *election.RegState) bool {
		sharesHolder := r.Proxy != "" && voters[r.Proxy]
		return voters[r.VoterID] || commits[r.Commit] || sharesHolder
	}
}

// put adds a registration, replacing the voter's current one.
func (a *activeRoll) put(r *election.RegState) {
	if old := a.voters[r.VoterID]; old != nil {
		a.holds[a.Holder(old.Registration)]--
	}
	a.voters[r.VoterID], a.commits[r.Commit] = r, r
	a.holds[a.Holder(r.Registration)]++
}

// mayHold rejects a proxy that the count would refuse.
func (a *activeRoll) mayHold(r *election.Registration) error {
	old, holder := a.voters[r.VoterID], a.voters[r.Proxy]
	if r.Proxy == "" || (old != nil && old.Proxy == r.Proxy) {
		return nil
	}
	faults := election.ProxyGrant{
		Limit:             a.Proxies,
		Opened:            a.word.Opened != nil && !a.InMeeting(),
		Self:              r.Proxy == r.VoterID,
		GrantorHolds:      a.holds[r.VoterID],
		HolderUnknown:     holder == nil,
		HolderRepresented: holder != nil && a.Holder(holder.Registration) != "",
		HolderHolds:       a.holds[r.Proxy],
	}.Faults()
	if len(faults) == 0 {
		return nil
	}
	ballot := nameOf(a.Definition).Short()
	switch faults[0] {
	case election.ProxyNotAllowed:
		return problem.Refuse(problem.ClassFailure, "no-proxies", "the number of proxies per voter is set in the ballot's definition", "the ballot has no proxies")
	case election.ProxyTooLate:
		return problem.Refuse(problem.ClassFailure, "proxy-late", "the voter can vote in person", "the ballot is open, and votes can be given to somebody else only before that")
	case election.ProxyToSelf:
		return problem.Refuse(problem.ClassUsage, "proxy-chain", "name another voter", "voter %s cannot hold their own vote for themselves", r.VoterID)
	case election.ProxyFromHolder:
		return problem.Refuse(problem.ClassFailure, "proxy-chain", "take those back first, or give them to somebody else",
			"voter %s holds %s for others, and votes cannot be passed on", r.VoterID, problem.Plural(a.holds[r.VoterID], "vote", "votes")).Try(problem.ListVoters, ballot)
	case election.ProxyToUnknownVoter:
		return problem.Refuse(problem.ClassNotFound, "proxy-unknown", "register that voter first; see who is registered", "no voter %s is on the roll to hold the vote of voter %s",
			record.Shorten(r.Proxy), r.VoterID).Try(problem.ListVoters, ballot)
	case election.ProxyToRepresentedVoter:
		return problem.Refuse(problem.ClassFailure, "proxy-chain", "name another voter", "voter %s has given their own vote to somebody else, and votes cannot be passed on", r.Proxy)
	case election.ProxyOverLimit:
		return problem.Refuse(problem.ClassFailure, "proxy-limit", "name another voter", "voter %s holds %s for others already, and the ballot allows no more",
			r.Proxy, problem.Plural(a.holds[r.Proxy], "vote", "votes"))
	}
	return nil
}

// refuseHolder refuses to remove a voter from the roll while they hold proxies.
func (o *OfficeReader) refuseHolder(ctx context.Context, s *ballotState, voter string) error {
	if s.Proxies == 0 || s.word.Opened != nil {
		return nil
	}
	a, err := o.activeRoll(ctx, s)
	if err != nil || a.holds[voter] == 0 {
		return err
	}
	return problem.Refuse(problem.ClassFailure, "proxy-holder", "take those back first, or give them to somebody else", "voter %s holds %s for others",
		voter, problem.Plural(a.holds[voter], "vote", "votes")).Try(problem.GiveProxy, nameOf(s.Definition).Short())
}

// holdsVote describes a change of the voter's proxy holder.
func (p *recordPlan) holdsVote(s *ballotState, r *election.Registration, old *election.RegState) {
	before := ""
	if old != nil {
		before = s.Holder(old.Registration)
	}
	p.changesProxy = old != nil && r.Proxy != before
	if p.changesProxy && r.Proxy == "" && s.Meeting != nil && s.word.Opened != nil {
		p.changes("voter %s counts as absent until they are checked in", r.VoterID)
	}
	switch {
	case r.Proxy == before:
	case r.Proxy != "":
		p.changes("voter %s holds the vote of voter %s, and casts it with that voter's card, or at that voter's desk", r.Proxy, r.VoterID)
	case s.word.Opened != nil:
		p.changes("voter %s votes in person, and voter %s cannot vote for them any more; an existing vote counts until then", r.VoterID, before)
	default:
		p.changes("voter %s does not hold the vote of voter %s any more", before, r.VoterID)
	}
}

// warnOfAbsence warns if a planned change of proxy leaves a member of an open meeting absent, and if
// the meeting thereby loses its quorum.
func (o *OfficeReader) warnOfAbsence(ctx context.Context, p *recordPlan, s *ballotState) error {
	if !p.changesProxy || s.Meeting == nil || s.word.Opened == nil {
		return nil
	}
	m, err := o.loadLog(ctx, &livetally.Ballot{ID: s.ID})
	if err == nil {
		err = o.loadAgenda(m)
	}
	if err != nil {
		return fmt.Errorf("read the attendance: %w", err)
	}

	voter := m.presentMember(p.Voter)
	if voter == nil || m.presentMember(p.Proxy) != nil {
		return nil
	}
	if p.Proxy != "" {
		p.warns("voter %s is absent, so voter %s no longer counts as present", p.Proxy, p.Voter)
	}

	after := m.attendance
	after.Present.Sub(election.Amount{Number: 1, Weight: voter.Weight})
	if m.attendance.QuorumMet && !after.MeetsQuorum(m.Weights) {
		p.warns("the meeting loses its quorum: it needs %d, and would have %d", after.Quorum, after.Present.Measure(m.Weights))
	}
	return nil
}

// presentMember returns the member with a voter ID, or nil unless they are present.
func (m *sitting) presentMember(voterID string) *member {
	at := slices.IndexFunc(m.members, func(r member) bool { return r.present && r.VoterID == voterID })
	if at < 0 {
		return nil
	}
	return &m.members[at]
}

// refuseSameCard refuses to appoint, move or end a proxy while the voter keeps their card, because
// whoever has seen the card could still vote with it.
func (s *ballotState) refuseSameCard(r *election.Registration, old *election.RegState) error {
	if old == nil || r.Card != old.Card || r.Card == (election.CardKey{}) || r.Proxy == s.Holder(old.Registration) {
		return nil
	}
	refusal := problem.Refuse(problem.ClassUsage, "same-card", "give whoever now votes a new card",
		"whoever has the card of voter %s could go on voting with it", r.VoterID)
	if r.Proxy == "" {
		return refusal.Try(problem.VoteInPerson, nameOf(s.Definition).Short(), r.VoterID)
	}
	return refusal.Try(problem.GiveProxy, nameOf(s.Definition).Short(), r.VoterID, r.Proxy)
}

// sameRegistration reports whether two registrations agree in commitment, weight, card, desk and
// proxy.
func sameRegistration(a, b *election.Registration) bool {
	return a.Commit == b.Commit && a.Weight == b.Weight && a.Card == b.Card && a.Desk == b.Desk && a.Proxy == b.Proxy
}
