package election_test

import (
	"fmt"
	"path/filepath"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/recounttest"
	"pyvnode/ledger/sealed/ceremony"
)

// rareCases are the verdicts and surprising rules that a sample of random ballots may miss. Each
// starts with a roll of ana and ben, who have cards, and cy, who votes at the registrar's desk and
// holds the proxy of ben. Its run function returns the event whose verdict is wanted.
var rareCases = []struct {
	name string
	want count.Reason // empty if the event has no verdict
	run  func(*secret) ledger.Hash
}{
	{"proxy-unknown", election.ReasonProxyUnknown, func(s *secret) ledger.Hash { return s.grant("nobody") }},
	{"proxy-chain", election.ReasonProxyChain, func(s *secret) ledger.Hash { return s.grant("ben") }},
	{"proxy-limit", election.ReasonProxyLimit, func(s *secret) ledger.Hash { return s.grant("cy") }},
	{"proxy-late-comes-first", election.ReasonProxyLate, func(s *secret) ledger.Hash {
		s.openRoll()
		return s.grant("nobody")
	}},
	{"proxy-holder", election.ReasonProxyHolder, func(s *secret) ledger.Hash {
		return s.atDesk(election.ActionWithdraw, "cy")
	}},
	{"after-shut", election.ReasonAfterShut, func(s *secret) ledger.Hash {
		s.officer(election.ActionServe)
		s.openRoll()
		s.answer("registrar", election.ActionShut, s.officer(election.ActionClosing))
		return s.atDesk(election.ActionCast, "cy")
	}},
	{"refused-views-bind", election.ReasonNotInTime, func(s *secret) ledger.Hash {
		s.openRoll()
		closing := s.officer(election.ActionClosing)
		s.answer("anna", election.ActionView, closing, ledger.Hash{1})
		s.answer("cora", election.ActionView, closing, ledger.Hash{1})
		return s.byCard(election.ActionCast, 1)
	}},
	{"third-card-revives-vote", election.ReasonReplacedStanding, func(s *secret) ledger.Hash {
		s.openRoll()
		vote := s.byCard(election.ActionCast, 1)
		s.replaceCard("ana")
		s.byCard(election.ActionWithdraw, 2)
		s.replaceCard("ana")
		return vote
	}},
	{"uncast-on-new-card", election.ReasonUnchanged, func(s *secret) ledger.Hash {
		s.openRoll()
		s.byCard(election.ActionCast, 1)
		s.replaceCard("ana")
		return s.byCard(election.ActionUncast, 2)
	}},
	{"equivocation-hides-old-card", election.ReasonSuperseded, func(s *secret) ledger.Hash {
		s.openRoll()
		vote := s.byCard(election.ActionCast, 1)
		s.replaceCard("ana")
		s.byCard(election.ActionCast, 2)
		s.byCard(election.ActionUncast, 2)
		return vote
	}},
	{"uncast-uses-replacement", election.ReasonOverwriteLimit, func(s *secret) ledger.Hash {
		s.openRoll()
		s.byCard(election.ActionCast, 1)
		s.byCard(election.ActionUncast, 2)
		return s.byCard(election.ActionCast, 3)
	}},
	{"300-votes", election.ReasonCounted, func(s *secret) ledger.Hash {
		for i := range 300 {
			s.register(fmt.Sprint(i), nil)
		}
		s.openRoll()
		for i := range 300 {
			s.cast("last", fmt.Sprint(i), &election.Statement{Action: election.ActionCast, N: 1, Choices: election.Choices{"q": {"a"}}})
		}
		s.end()
		return s.names["last"]
	}},
	{"original-withdrawal-without-service", "", func(s *secret) ledger.Hash {
		s.say("registrar", election.KindVote, ledgertest.Texts("Action", "unregister", "ballot", s.d.ID.String(), "nuuid", "cy"), nil)
		return s.newest()
	}},
}

func compareRareCases(t *testing.T, v *recounttest.Verifier) {
	t.Helper()
	for _, c := range rareCases {
		s := newMixedRoll(t)
		event := c.run(s)
		if got, _, _ := s.compare(v, c.name).Verdicts.Find(event); got.Reason != c.want {
			t.Errorf("%s: the verdict is %q, want %q", c.name, got.Reason, c.want)
		}
		if c.want == election.ReasonAfterShut || c.want == election.ReasonProxyHolder { // in no other vector
			v.CheckVector(filepath.Join("testdata", "reports", c.name), s.entryFile)
		}
	}

	s := newSecret(t, nil)
	s.trustee(1, ceremony.NamedSum{})
	s.compare(v, "sum-before-opening")
}

// TestRecountFails checks that the verifier does not silently skip a ballot that it cannot
// count.
func TestRecountFails(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	v := recounttest.NewVerifier(t)
	s := newMixedRoll(t)
	s.officer(election.ActionServe)
	s.atDesk(election.ActionWithdraw, "cy")
	s.openRoll()
	if s.compare(v, "two-verdicts") != nil {
		t.Error("the tally does not fail as rule V10 says")
	}
	s.officer(election.ActionClosing)
	s.officer(election.ActionClose)
	s.compare(v, "two-verdicts-closed")

	s = newMixedRoll(t)
	payload, err := s.d.Payload()
	s.announce(payload.Set(record.Text("rules"), record.NewInt(election.ProofRulesVersion+1)), err)
	if !v.Compare("newer-rules", s.entryFile()).Fails {
		t.Error("a recount passes although a ballot has unknown rules")
	}
}

func TestRecountComplaint(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	v := recounttest.NewVerifier(t)
	s := newSecret(t, nil)
	s.key = s.MakeKey(func(trustee int, says ceremony.Statement) record.ContentID {
		if ready, ok := says.(ceremony.Ready); ok && trustee == 2 {
			complaint := ceremony.Complaint{Deals: ready.Deals}
			complaint.Dealer = 1
			s.trustee(trustee, complaint)
		}
		return s.trustee(trustee, says)
	})
	s.open(s.key, 0, 0)
	opening := s.newest()
	if got, _, _ := s.compare(v, "complaint").Verdicts.Find(opening); got.Reason != election.ReasonKeyMismatch {
		t.Errorf("an opening after a complaint has the verdict %q", got.Reason)
	}
}

// TestRecountTwoCloses compares the Go and the Python count on rule S9. The registrar forks its
// log into two closes, of which only the second has enough backers for a vote. Anna vouches for both.
func TestRecountTwoCloses(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	v := recounttest.NewVerifier(t)
	s := newSecret(t, nil)
	s.makeKey()
	s.register("ana", nil)
	s.openRoll()
	closing := s.officer(election.ActionClosing)
	s.answer("anna", election.ActionView, closing)
	s.vote("vote", "ana", 1, nil, 0)
	s.answer("bert", election.ActionView, closing)

	g := s.net.Genesis
	seen := []ledger.Citation{s.net.Entries[len(s.net.Entries)-1].Citation()}
	payload, err := election.OfficerPayload(election.ActionClose, s.d.ID)
	s.must(err)
	first, err := s.net.Log("registrar").Sign(g, ledgertest.Key("registrar"), recounttest.Draft(t, g, election.KindBallot, payload, 1000), seen, 0, nil)
	s.must(err)
	s.answer("cora", election.ActionView, closing)
	second := s.officer(election.ActionClose)
	s.add(s.net.Put("anna", "registrar"))
	s.add(s.net.Put("cora", "registrar"))
	sum, err := s.count().Sealed.Sum()
	s.must(err)

	anna := ledgertest.Sign(t, g, "anna", s.net.Log("anna"), 1001, first.Citation())
	bert := ledgertest.Sign(t, g, "bert", s.net.Log("bert"), 1002, first.Citation(), anna.Citation())
	s.net.Entries = append(s.net.Entries, first, anna, bert)
	for trustee := 1; trustee <= 2; trustee++ {
		s.say("cora", election.KindBallot, s.Share(trustee, 0, sum).Payload(s.d.ID), nil)
		n := v.Compare(fmt.Sprint("two-closes-", trustee), s.entryFile(), first.Hash, second).Networks[0]
		decrypted := n.Ballots[s.d.ID].Decryption != ""
		if len(n.Alarms) != 1 || decrypted != (trustee == 2) {
			t.Errorf("with %d shares, there are %d alarms, and decrypted is %t", trustee, len(n.Alarms), decrypted)
		}
	}
}

func newMixedRoll(t *testing.T) *secret {
	t.Helper()
	s := newSecret(t, func(d *election.Definition) {
		d.Sealed = nil
		d.Voters = election.ByBoth
		d.Desks = []ledger.Origin{d.Registrar}
		d.Proxies = 1
		d.Late = true
		d.Original = true
	})
	s.register("ana", nil)
	s.register("cy", func(r *election.Registration) {
		r.Card = election.CardKey{}
		r.Desk = s.d.Registrar
	})
	s.register("ben", func(r *election.Registration) { r.Proxy = "cy" })
	return s
}

// compare has all entries confirmed, compares the Go and the Python count, and returns the ballot's
// result.
func (s *secret) compare(v *recounttest.Verifier, name string) *recounttest.Ballot {
	s.Helper()
	s.vouch()
	return v.Compare(name, s.entryFile()).Networks[0].Ballots[s.d.ID]
}

func (s *secret) entryFile() []byte {
	return recounttest.Export(s, s.net.Genesis, secretParties, s.net.Entries)
}

// announce writes a ballot record of the registrar, and returns its content ID.
func (s *secret) announce(payload *record.Dict, err error) record.ContentID {
	s.Helper()
	return s.say("registrar", election.KindBallot, payload, err)
}

func (s *secret) officer(action election.Action) ledger.Hash {
	s.announce(election.OfficerPayload(action, s.d.ID))
	return s.newest()
}

// openRoll opens the ballot for everybody who was registered.
func (s *secret) openRoll() {
	var roll election.Open
	for _, r := range s.regs {
		roll.Registered++
		roll.Weight += r.Weight
	}
	if s.d.Sealed != nil {
		s.open(s.key, roll.Registered, roll.Weight)
		return
	}
	s.announce(roll.Payload(s.d.ID))
}

// answer writes a view or a shut.
func (s *secret) answer(party string, action election.Action, closings ...ledger.Hash) {
	payload, err := election.ClosingsPayload(action, closings)
	s.say(party, election.KindBallot, payload, err)
}

// grant registers a new voter with a proxy.
func (s *secret) grant(holder string) ledger.Hash {
	s.register("dee", func(r *election.Registration) { r.Proxy = holder })
	return s.newest()
}

func (s *secret) replaceCard(voter string) {
	old := s.regs[voter]
	s.register(voter, func(r *election.Registration) {
		*r = *old
		r.Replaces = &old.ID
	})
}

// byCard has ana sign a statement without choices.
func (s *secret) byCard(action election.Action, n uint64) ledger.Hash {
	s.cast("last", "ana", &election.Statement{Action: action, N: n})
	return s.names["last"]
}

func (s *secret) atDesk(action election.Action, voter string) ledger.Hash {
	payload, err := new(election.Vote).Payload(action, s.d, s.regs[voter])
	s.say("registrar", election.KindVote, payload, err)
	return s.newest()
}
