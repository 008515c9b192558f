package casting

import (
	"crypto/ed25519"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/sealed/ceremony"
)

// TestSecretVote: in a secret ballot a card can do all that it can in others. What is sent again is the same vote, and
// what is encrypted again is another. The count takes them, and learns how many voted.
func TestSecretVote(t *testing.T) {
	t.Parallel()
	w, counts := following(t, worldOptions{cards: 2, secret: true})
	c := w.dial()
	var trackers []string
	for i, step := range []struct {
		action  election.Action
		choices election.Choices
	}{
		{election.ActionCast, fees}, {election.ActionCast, fees}, {election.ActionUncast, nil}, {election.ActionChallenge, nil}, {election.ActionCast, nil},
	} {
		p := w.paper(c, 1)
		s, opening, err := p.Next(w.key(1), step.action, step.choices, "", now.Add(time.Duration(i)*time.Second))
		if err == nil {
			err = s.Sign(w.key(1))
		}
		if err != nil {
			t.Fatal(err)
		}
		tracker := p.Tracker(s, w.card(1))
		if cast := step.action == election.ActionCast; cast != (opening != nil) || cast != (len(tracker) == 43) || len(s.Choices) > 0 {
			t.Errorf("%s has the tracker %q, the opening %v and choices %v", step.action, tracker, opening, s.Choices)
		}
		r, err := c.Send(t.Context(), w.g, s, w.card(1), Recorded)
		if err != nil || !r.New {
			t.Fatalf("%s: %+v, %v", step.action, r, err)
		}
		if again, err := c.Send(t.Context(), w.g, s, w.card(1), Recorded); err != nil || again.New || again.Entry.Hash != r.Entry.Hash {
			t.Errorf("%s again: %+v, %v", step.action, again, err)
		}
		if p = w.paper(c, 1); len(p.Known) != i+1 || p.Tracker(&p.Known[0].Statement, w.card(1)) != tracker {
			t.Errorf("known are %+v", p.Known)
		}
		trackers = append(trackers, tracker)
	}
	if slices.Sort(trackers); len(slices.Compact(trackers)) != 4 { // one of them of no vote
		t.Errorf("trackers are %q", trackers)
	}
	r, err := counts.Brief(t.Context(), w.ballot.ID, false, nil)
	if err != nil || r.Questions[0].All.Sealed.Number != 1 || r.Questions[0].All.Valid.Number != 0 {
		t.Errorf("the count says %+v, %v", r, err)
	}
}

// TestSecretRefusals: an encrypted vote is stored only if it is one, of that card, and only where votes are secret. Its
// proofs are looked at after everything else.
func TestSecretRefusals(t *testing.T) {
	t.Parallel()
	w, open := newWorld(t, worldOptions{cards: 2, secret: true}), newWorld(t, worldOptions{})
	c := w.dial()
	p := w.paper(c, 0)
	other := w.next(w.paper(c, 1), 1, election.ActionCast, fees, now)
	stranger := ledgertest.Key("stranger")
	for _, one := range []struct {
		name   string
		want   RefusalReason
		proven int
		change func(*election.Statement) (sign ed25519.PrivateKey)
	}{
		{"a stranger's signature", RefusedSignature, 0, func(*election.Statement) ed25519.PrivateKey { return stranger }},
		{"in the open", RefusedForm, 0, func(s *election.Statement) ed25519.PrivateKey {
			s.Sealed, s.Choices = nil, election.Choices{"chair": {"ana"}}
			return w.key(0)
		}},
		{"blank in the open", RefusedForm, 0, func(s *election.Statement) ed25519.PrivateKey { s.Sealed = nil; return w.key(0) }},
		{"another's vote", RefusedProof, 1, func(s *election.Statement) ed25519.PrivateKey { s.Sealed = other.Sealed; return w.key(0) }},
		{"a changed vote", RefusedProof, 1, func(s *election.Statement) ed25519.PrivateKey { s.Sealed[100] ^= 1; return w.key(0) }},
		{"a short vote", RefusedProof, 1, func(s *election.Statement) ed25519.PrivateKey { s.Sealed = s.Sealed[32:]; return w.key(0) }},
		{"a long vote", RefusedMalformed, 0, func(s *election.Statement) ed25519.PrivateKey {
			s.Sealed = make([]byte, sealed.MaxVote+1)
			return nil
		}},
	} {
		s := w.next(p, 0, election.ActionCast, fees, now)
		if key := one.change(s); key != nil {
			if err := s.Sign(key); err != nil {
				t.Fatal(one.name, err)
			}
		}
		w.counts.set(func() { w.counts.proven = 0 })
		_, err := c.Send(t.Context(), w.g, s, w.card(0), Recorded)
		if refusal(err) != one.want || w.counts.proven != one.proven {
			t.Errorf("%s: %v after %d checks of proofs, want %s after %d", one.name, err, w.counts.proven, one.want, one.proven)
		}
		if err != nil && (strings.Contains(err.Error(), "question") || regexp.MustCompile(`\bana\b`).MatchString(err.Error())) {
			t.Errorf("%s: the refusal says something of the vote: %v", one.name, err)
		}
	}
	if n := w.store.Count(election.KindVote); n != 2 { // both registrations
		t.Errorf("%d records of votes are stored", n)
	}
	s := open.next(open.paper(open.dial(), 0), 0, election.ActionCast, nil, now)
	s.Sealed = other.Sealed
	if err := s.Sign(open.key(0)); err != nil {
		t.Fatal(err)
	}
	if _, err := open.dial().Send(t.Context(), open.g, s, open.card(0), Recorded); refusal(err) != RefusedForm {
		t.Errorf("an encrypted vote in an open ballot: %v", err)
	}
	if _, _, err := p.Next(w.key(0), election.ActionCast, election.Choices{"fees": {"1"}}, "", now); refusal(err) != RefusedBadChoice {
		t.Errorf("too few options: %v", err)
	}
}

// TestSecretBallotBeforeOpen: there is nothing to encrypt to yet.
func TestSecretBallotBeforeOpen(t *testing.T) {
	t.Parallel()
	w := newWorld(t, worldOptions{secret: true, closed: true})
	p := w.paper(w.dial(), 0)
	if _, _, err := p.Next(w.key(0), election.ActionCast, nil, "", now); p.Key != nil || refusal(err) != RefusedBeforeOpen {
		t.Errorf("%+v, %v", p.Key, err)
	}
}

// TestReleasedPrograms: a program that does not say which rules it knows is told that it cannot vote in a secret ballot,
// rather than sent a definition that it takes for a lie.
func TestReleasedPrograms(t *testing.T) {
	t.Parallel()
	w := newWorld(t, worldOptions{secret: true})
	card := w.card(0)
	_, err := w.dial().request(t.Context(), &Request{Ballot: w.ballot.ID, Card: &card})
	if refusal(err) != RefusedRules || !strings.Contains(err.Error(), "too old to vote in this ballot") {
		t.Errorf("%v", err)
	}
}

// TestLyingAboutKey: no node, and no registrar who runs it, gets a voter to encrypt a vote to another key than that of
// all trustees.
func TestLyingAboutKey(t *testing.T) {
	t.Parallel()
	w := newWorld(t, worldOptions{secret: true})
	card := w.card(0)
	ask := func() *Answer {
		a, err := w.dial().request(t.Context(), &Request{Ballot: w.ballot.ID, Card: &card, Rules: election.SealedRulesVersion})
		if err != nil {
			t.Fatal(err)
		}
		return a
	}
	// The registrar makes a key of its own, which it can say is ready, and a ballot of its own, for which all do.
	e := w.trustees.Election
	own, err := sealed.NewElection(e.Network, e.Ballot, e.Title, e.Questions, sealed.Point(card))
	if err != nil {
		t.Fatal(err)
	}
	ready := ceremony.Ready{Deals: []record.ContentID{{1}, {2}}, Key: readyOf(t, w, 0).Key, Election: own.Hash()}
	says := func(party string, ballot record.ContentID) []byte {
		e, _ := w.put(party, election.KindBallot, ready.Payload(ballot), nil)
		return e.Append(nil)
	}
	forOwn := says("office", w.ballot.ID)
	ready.Election = e.Hash()
	inOther, elsewhere := says("office", w.ballot.ID), says("observer", record.ContentID{1})
	document := func(change func(*sealed.Election)) string {
		other := sealed.Election{Network: e.Network, Ballot: e.Ballot, Title: e.Title, Questions: slices.Clone(e.Questions), Key: e.Key}
		change(&other)
		made, err := sealed.NewElection(other.Network, other.Ballot, other.Title, other.Questions, other.Key)
		if err != nil {
			t.Fatal(err)
		}
		return string(made.Document())
	}
	for name, lie := range map[string]struct {
		why    string
		change func(a *Answer)
	}{
		"no document":           {"the encryption key", func(a *Answer) { a.Election = "" }},
		"no document of one":    {"the encryption key", func(a *Answer) { a.Election += " " }},
		"a key of its own":      {"confirms another key", func(a *Answer) { a.Election = string(own.Document()) }},
		"its own word for that": {"confirms another key", func(a *Answer) { a.Election, a.Ready[0] = string(own.Document()), forOwn }},
		"its word for all": {"it is in the log of", func(a *Answer) {
			a.Election, a.Ready = string(own.Document()), [][]byte{forOwn, forOwn}
		}},
		"its word for another's":  {"it is in the log of", func(a *Answer) { a.Ready[1] = inOther }},
		"fewer trustees":          {"there are 2 trustees, but it sent 1 confirmations", func(a *Answer) { a.Ready = a.Ready[:1] }},
		"trustees in other order": {"it is in the log of", func(a *Answer) { slices.Reverse(a.Ready) }},
		"no trustees":             {"there are 2 trustees, but it sent 0 confirmations", func(a *Answer) { a.Ready = nil }},
		"word for another ballot": {"it belongs to ballot", func(a *Answer) { a.Ready[1] = elsewhere }},
		"no word at all":          {"confirms no key", func(a *Answer) { a.Ready[0] = a.Definition }},
		"a forged word": {"signature", func(a *Answer) {
			e, err := ledger.DecodeEntry(a.Ready[1])
			if err != nil {
				t.Fatal(err)
			}
			e.Signature[3] ^= 1
			a.Ready[1] = e.Append(nil)
		}},
		"garbage":         {"the confirmation of trustee", func(a *Answer) { a.Ready[1] = []byte("garbage") }},
		"another network": {"its network, ballot", func(a *Answer) { a.Election = document(func(e *sealed.Election) { e.Network[0] ^= 1 }) }},
		"another ballot":  {"its network, ballot", func(a *Answer) { a.Election = document(func(e *sealed.Election) { e.Ballot[0] ^= 1 }) }},
		"another question": {"title or questions", func(a *Answer) {
			a.Election = document(func(e *sealed.Election) { e.Questions[0].Text = "Who does not?" })
		}},
		"options swapped": {"title or questions", func(a *Answer) {
			a.Election = document(func(e *sealed.Election) { e.Questions[0].Options = []string{"Bo", "Ana Núñez"} })
		}},
	} {
		a := ask()
		lie.change(a)
		if p, err := new(paperCache).read(a, w.g.Network(), w.ballot.ID, &card); err == nil || !strings.Contains(err.Error(), lie.why) {
			t.Errorf("%s: %+v, %v, want %q", name, p, err, lie.why)
		}
	}
	if p, err := new(paperCache).read(ask(), w.g.Network(), w.ballot.ID, &card); err != nil || p.Key.Election.Hash() != e.Hash() {
		t.Errorf("the truth: %+v, %v", p, err)
	}
}

// readyOf returns what a trustee said when the key was made.
func readyOf(t *testing.T, w *world, trustee int) ceremony.Ready {
	t.Helper()
	ev, err := eventOf(w.secret.Ready[trustee])
	if err != nil {
		t.Fatal(err)
	}
	return ev.Trustee.(ceremony.Ready)
}
