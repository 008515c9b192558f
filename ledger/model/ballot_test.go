package model

import (
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
)

func TestBallot(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	honest := Party{Name: "r", Cosigner: true, Depth: 4}
	forking := Party{Name: "r", Cosigner: true, Byzantine: true, Depth: 3}
	outside := Party{Name: "r", Byzantine: true, Depth: 2}
	traitor := Party{Name: "d", Cosigner: true, Byzantine: true, Depth: 2}
	lost := Party{Name: "r", Cosigner: true, Depth: 2}
	officers := Party{Name: "o", Depth: 1}

	// The second party, a, is the carrier. It and the honest others write up to depth entries.
	network := func(quorum int, registrar Party, others string, depth int, more ...Party) *Network {
		parties := slices.Concat([]Party{registrar}, cosigners("a", depth), cosigners(others, depth), more)
		return NewNetwork(Network{Parties: parties, Quorum: quorum})
	}
	omits := []Claim{SafeInResult, SafeInAnyClose}

	for _, c := range []struct {
		name   string
		model  Ballot
		broken []Claim
		large  bool
	}{
		{
			name:  "3 of 4, a cosigner is Byzantine",
			model: Ballot{Network: network(3, honest, "b", 3, traitor), Budget: 2},
			large: true,
		},
		{
			name:   "3 of 4, the registrar is Byzantine",
			model:  Ballot{Network: network(3, forking, "b c", 3), Budget: 3},
			broken: []Claim{SafeInAnyClose},
			large:  true,
		},
		{
			name:  "2 of 3, all are honest",
			model: Ballot{Network: network(2, honest, "b", 4)},
		},
		{
			name:   "2 of 3, a Byzantine registrar does not cosign",
			model:  Ballot{Network: network(2, outside, "b c", 4), Budget: 4},
			broken: []Claim{SafeInAnyClose},
		},
		{
			name:  "2 of 3, a second vote",
			model: Ballot{Network: network(2, honest, "b", 4), TwoVotes: true},
		},
		{
			name:  "2 of 2, a second vote and a Byzantine registrar",
			model: Ballot{Network: network(2, outside, "b", 5), Budget: 4, TwoVotes: true},
		},
		{
			name:   "2 of 3, a forbidden second vote overtakes the first",
			model:  Ballot{Network: network(2, honest, "b", 4), TwoVotes: true, NoReplacing: true},
			broken: omits,
		},
		{
			name:   "2 of 3, the registrar is lost",
			model:  Ballot{Network: network(2, lost, "b", 4, officers), RegistrarLost: true},
			broken: []Claim{SafeInUnannounced},
		},
		{
			name:   "3 of 4, a Byzantine registrar never closes",
			model:  Ballot{Network: network(3, forking, "b c", 3, officers), Budget: 2, RegistrarLost: true},
			broken: []Claim{SafeInUnannounced},
			large:  true,
		},
		{
			name:   "planted: 2 of 4",
			model:  Ballot{Network: network(2, forking, "b c", 2), Budget: 3},
			broken: []Claim{SafeInResult, SafeInAnyClose, OneClose, LateVoteLost},
			large:  true,
		},
		{
			name:   "planted: backed taken for confirmed",
			model:  Ballot{Network: network(2, honest, "b", 4), BackedIsEnough: true},
			broken: omits,
		},
		{
			name:   "planted: a closing or close need not be backed",
			model:  Ballot{Network: network(2, outside, "b c", 4), Budget: 4, TrustsRegistrar: true},
			broken: omits,
		},
		{
			name:   "planted: officers skip the views",
			model:  Ballot{Network: network(2, lost, "b", 4, officers), RegistrarLost: true, SkipsViews: true},
			broken: []Claim{SafeInAgreed, SafeInUnannounced},
		},
	} {
		if c.large && !thorough() {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			m := &c.model
			traces := explore(t, m, m.Network, c.broken)

			// The real code must follow the rules, even on a trace that shows a planted bug.
			m.BackedIsEnough = false
			m.TrustsRegistrar = false
			for _, trace := range traces {
				replayBallot(t, m, trace)
			}
		})
	}
}

// signedBallot is a history that follows the confirmed opening of a real ballot.
type signedBallot struct {
	*signed
	model        *Ballot
	definition   *election.Definition
	registration *election.Registration
}

// openBallot signs the entries that come before the model starts.
func openBallot(t *testing.T, m *Ballot) *signedBallot {
	s := &signedBallot{signed: newSigned(t, m.Network), model: m}
	put := func(d *ledger.Draft) record.ContentID {
		s.PutDraft(m.Parties[registrar].Name, d)
		return d.Facts.ContentID
	}

	options := []election.Option{{ID: "yes", Label: "Yes"}, {ID: "no", Label: "No"}}
	s.definition = &election.Definition{
		Registrar: ledgertest.Origin(m.Parties[registrar].Name),
		Title:     "Roof",
		UUID:      "roof",
		Voters:    election.ByCard,
		Questions: []election.Question{{ID: "q", Max: 1, Seats: 1, Options: options}},
	}
	if !m.NoReplacing {
		s.definition.Overwrite = -1
	}
	s.definition.ID = put(s.draft(election.KindBallot)(s.definition.Payload()))

	s.registration = &election.Registration{
		Ballot:       s.definition.ID,
		BUUID:        s.definition.UUID,
		VoterID:      "voter",
		ElectronicID: "card",
		Weight:       1,
		Commit:       ledger.Hash{}.String(),
		Card:         election.CardKeyOf(ledgertest.Key("card")),
	}
	s.registration.ID = put(s.draft(election.KindVote)(s.registration.Payload()))
	put(s.draft(election.KindBallot)((&election.Open{Registered: 1, Weight: 1}).Payload(s.definition.ID)))

	for range 2 {
		for i, p := range m.Parties {
			var others []string
			for _, other := range slices.Delete(slices.Clone(m.Parties), i, i+1) {
				others = append(others, other.Name)
			}
			s.PutDraft(p.Name, s.witness(), others...)
		}
	}
	return s
}

// statement returns the card's first or second vote.
func (s *signedBallot) statement(kind Kind) *election.Statement {
	vote := &election.Statement{
		Network: s.Genesis.Network(),
		Ballot:  s.definition.ID,
		Reg:     s.registration.ID,
		N:       1,
		Action:  election.ActionCast,
		Choices: election.Choices{"q": {"yes"}},
	}
	if kind == SecondVote {
		vote.N = 2
	}
	must(s.t, vote.Sign(ledgertest.Key("card")))
	return vote
}

// content returns the record for an entry of h.
func (s *signedBallot) content(h *History, e Entry) *ledger.Draft {
	ballot := s.draft(election.KindBallot)
	switch e.Kind {
	case Record, SecondVote:
		return s.draft(election.KindVote)(s.statement(e.Kind).Payload(s.definition, s.registration))
	case Closing:
		return ballot(election.OfficerPayload(election.ActionClosing, s.definition.ID))
	case Close:
		return ballot(election.OfficerPayload(election.ActionClose, s.definition.ID))
	case View:
		var closings []ledger.Hash
		for closing := range (e.Views &^ h.before(e).Views).All() {
			closings = append(closings, s.bySlot[closing].Hash)
		}
		return ballot(election.ClosingsPayload(election.ActionView, closings))
	}
	return s.witness()
}

func placeOf(e *ledger.Entry) election.Place {
	return election.Place{Origin: e.Header.Origin, Seq: e.Header.Seq, Hash: e.Hash}
}

// slotOf returns the slot of an entry, as a set.
func (s *signed) slotOf(at *election.Place) Set {
	if at == nil {
		return 0
	}
	return one(slices.IndexFunc(s.bySlot[:], func(e *ledger.Entry) bool { return e != nil && e.Hash == at.Hash }))
}

// replayBallot signs a trace, and gives it to real nodes. One gets the entries in the order of the trace.
// For each closing and close, another gets that entry's past first.
func replayBallot(t *testing.T, m *Ballot, trace []Write) {
	var h History
	for _, w := range trace {
		h = h.with(w)
	}
	s := openBallot(t, m)
	s.sign(m.Network, &h, func(e Entry) *ledger.Draft { return s.content(&h, e) })

	s.observe(trace)
	for first := range (h.Of(Closing) | h.Of(Close)).All() {
		var early, late []Write
		for _, w := range trace {
			if h[first].Past.Has(int(w.Slot)) {
				early = append(early, w)
			} else {
				late = append(late, w)
			}
		}
		s.observe(append(early, late...))
	}
}

// observe gives a new node one entry at a time. It must agree with the model on the safe votes after
// each entry, and on the tallies and the result at the end.
func (s *signedBallot) observe(trace []Write) {
	t, m := s.t, s.model
	n := s.newNode("observer")
	defer func() { must(t, n.Close()) }()
	tallies := livetally.New(n.Store, n.live, ledgertest.Origin("observer"))
	n.receive(s.Entries...)

	var h History
	for i, w := range trace {
		h = h.with(w)
		n.receive(s.bySlot[w.Slot])
		must(t, tallies.Update(t.Context()))
		for vote := range h.Votes().All() {
			safety, err := tallies.Safe(t.Context(), placeOf(s.bySlot[vote]))
			must(t, err)
			if safety.Safe() != m.Safe(&h).Has(vote) {
				t.Fatalf("%s is safe: %t; the model disagrees:\n%s", m.Name(&h, vote), safety.Safe(), m.Describe(trace[:i+1]))
			}
		}
	}

	domain := m.Domain(&h)
	for slot := range (domain & (h.Of(Close) | h.Of(Chosen))).All() {
		r, err := tallies.CountAt(t.Context(), s.definition.ID, placeOf(s.bySlot[slot]), nil)
		must(t, err)
		want := m.TallyAt(&h, slot)
		want.Valid = want.Valid && h[slot].Kind == Close
		if got := s.tallyOf(&h, r); got != want {
			t.Fatalf("the tally at %s is %+v, want %+v:\n%s", m.Name(&h, slot), got, want, m.Describe(trace))
		}
	}

	r, err := tallies.Result(t.Context(), s.definition.ID, nil)
	must(t, err)
	if s.slotOf(r.Close) != m.Backed(&h, domain)&h.Of(Close) {
		t.Fatalf("the result is that of another close:\n%s", m.Describe(trace))
	}
}

// tallyOf converts a real result to the model's form.
func (s *signedBallot) tallyOf(h *History, r *election.Result) Tally {
	tally := Tally{
		Closing: s.slotOf(r.Closing),
		Viewed:  r.Closing != nil && len(s.Genesis.Cosigners)-len(r.Missing.Cosigners) >= s.Genesis.Quorum,
		Valid:   r.Close != nil,
	}
	for vote := range h.Votes().All() {
		if v, _, found := r.Verdicts.Find(s.statement(h[vote].Kind).ID()); found && v.Class != election.Refused {
			tally.Votes |= one(vote)
		}
	}
	return tally
}
