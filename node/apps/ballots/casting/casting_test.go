package casting

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/p2p/netstatus"
)

var fees = election.Choices{"chair": {"ana"}, "fees": {"3", "1"}}

// A card votes, votes again, takes the vote back and withdraws, each with a higher number.
func TestVote(t *testing.T) {
	t.Parallel()
	w := newWorld(t, worldOptions{cards: 2})
	c := w.dial()
	p := w.paper(c, 1)
	if !p.Open || p.Registration == nil || p.Definition.Title != "Board" || len(p.Known) != 0 || p.Genesis.Network() != w.g.Network() {
		t.Fatalf("%+v", p)
	}
	var before *ledger.Entry
	for i, step := range []struct {
		action  election.Action
		choices election.Choices
	}{
		{election.ActionCast, fees}, {election.ActionCast, nil}, {election.ActionUncast, nil}, {election.ActionChallenge, nil}, {election.ActionWithdraw, nil},
	} {
		s := w.next(p, 1, step.action, step.choices, now)
		if want := uint64(now.Unix()) + uint64(i); s.N != want {
			t.Errorf("%s has number %d, want %d", step.action, s.N, want)
		}
		r, err := c.Send(t.Context(), w.g, s, w.card(1), Recorded)
		if err != nil {
			t.Fatal(err)
		}
		if !r.New || r.Level != Recorded || r.Entry.Header.Origin != ledgertest.Origin("node") {
			t.Errorf("%s: %+v", step.action, r)
		}
		cites(t, r.Entry, w.office.Log("office"))
		again, err := c.Send(t.Context(), w.g, s, w.card(1), Recorded)
		if err != nil || again.New || again.Entry.Hash != r.Entry.Hash {
			t.Errorf("%s again: %+v, %v", step.action, again, err)
		}
		if before != nil && r.Entry.Header.Seq != before.Header.Seq+1 {
			t.Errorf("%s is entry %d after %d", step.action, r.Entry.Header.Seq, before.Header.Seq)
		}
		before = r.Entry
		if p = w.paper(c, 1); len(p.Known) != i+1 || p.Known[0].Statement.ID() != s.ID() || *p.Known[0].Place != records.PlaceOf(r.Entry) {
			t.Errorf("known are %+v", p.Known)
		}
	}
	if p.Votes() != 3 {
		t.Errorf("%d votes", p.Votes())
	}
	if got := &w.counted; got.stored[true] != 5 || got.stored[false] != 5 || len(got.refused) != 0 {
		t.Errorf("counted %v, %v", got.stored, got.refused)
	}
}

// cites fails unless an entry has the newest entry of a log in its past.
func cites(t *testing.T, e *ledger.Entry, log *ledger.Log) {
	t.Helper()
	if e.Header.Seq > 0 {
		return // its predecessor does
	}
	if !slices.ContainsFunc(e.Header.Seen, func(c ledger.Citation) bool { return c.Hash == log.Head }) {
		t.Errorf("the carrier cites %v, and not the registrar's head %v", e.Header.Seen, log.Head)
	}
}

// refusal returns the reason of an error.
func refusal(err error) RefusalReason {
	if refused, ok := errors.AsType[*RefusedError](err); ok {
		return refused.Refusal.Reason
	}
	return ""
}

func TestRefusals(t *testing.T) {
	t.Parallel()
	w := newWorld(t, worldOptions{cards: 2})
	c := w.dial()
	p := w.paper(c, 0)
	used := w.next(p, 0, election.ActionCast, fees, now)
	if _, err := c.Send(t.Context(), w.g, used, w.card(0), Recorded); err != nil {
		t.Fatal(err)
	}
	good := func() *election.Statement {
		return w.next(w.paper(c, 0), 0, election.ActionCast, fees, now.Add(time.Minute))
	}
	stranger := election.NewCode().CardKey(w.g.Network(), w.ballot.ID)
	for _, one := range []struct {
		name   string
		want   RefusalReason
		change func(s *election.Statement, card *election.CardKey) (sign ed25519.PrivateKey)
	}{
		{"another network", RefusedNetwork, func(s *election.Statement, _ *election.CardKey) ed25519.PrivateKey {
			s.Network[0] ^= 1
			return w.key(0)
		}},
		{"another ballot", RefusedNoBallot, func(s *election.Statement, _ *election.CardKey) ed25519.PrivateKey { s.Ballot[0] ^= 1; return w.key(0) }},
		{"another registration", RefusedOtherReg, func(s *election.Statement, _ *election.CardKey) ed25519.PrivateKey { s.Reg[0] ^= 1; return w.key(0) }},
		{"a stranger's card", RefusedNotRegistered, func(_ *election.Statement, card *election.CardKey) ed25519.PrivateKey {
			*card = election.CardKeyOf(stranger)
			return stranger
		}},
		{"a stranger's signature", RefusedSignature, func(*election.Statement, *election.CardKey) ed25519.PrivateKey { return stranger }},
		{"a changed choice", RefusedSignature, func(s *election.Statement, _ *election.CardKey) ed25519.PrivateKey {
			_ = s.Sign(w.key(0))
			s.Choices = election.Choices{"chair": {"bo"}}
			return nil
		}},
		{"another's vote", RefusedOtherReg, func(_ *election.Statement, card *election.CardKey) ed25519.PrivateKey {
			*card = w.card(1)
			return w.key(0)
		}},
		{"no such option", RefusedBadChoice, func(s *election.Statement, _ *election.CardKey) ed25519.PrivateKey {
			s.Choices = election.Choices{"chair": {"eve"}}
			return w.key(0)
		}},
		{"too few options", RefusedBadChoice, func(s *election.Statement, _ *election.CardKey) ed25519.PrivateKey {
			s.Choices = election.Choices{"fees": {"1"}}
			return w.key(0)
		}},
		{"no such question", RefusedBadChoice, func(s *election.Statement, _ *election.CardKey) ed25519.PrivateKey {
			s.Choices = election.Choices{"colour": {}}
			return w.key(0)
		}},
		{"a used number", RefusedNumber, func(s *election.Statement, _ *election.CardKey) ed25519.PrivateKey {
			s.N, s.Choices = used.N, nil
			return w.key(0)
		}},
		{"a lower number", RefusedNumber, func(s *election.Statement, _ *election.CardKey) ed25519.PrivateKey { s.N = used.N - 1; return w.key(0) }},
		{"malformed", RefusedMalformed, func(s *election.Statement, _ *election.CardKey) ed25519.PrivateKey { s.N = 0; return nil }},
		{"too long", RefusedTooLong, func(s *election.Statement, _ *election.CardKey) ed25519.PrivateKey {
			s.Choices = election.Choices{}
			for i := range 60 {
				s.Choices[strings.Repeat("q", 60)+string(rune('a'+i))] = nil
			}
			return w.key(0)
		}},
	} {
		s, card := good(), w.card(0)
		if key := one.change(s, &card); key != nil {
			if err := s.Sign(key); err != nil {
				t.Fatal(one.name, err)
			}
		}
		_, err := c.Send(t.Context(), w.g, s, card, Recorded)
		if refusal(err) != one.want {
			t.Errorf("%s: %v, want %s", one.name, err, one.want)
		}
	}
	if n := w.store.Count(election.KindVote); n != 3 { // two registrations and one vote
		t.Errorf("%d records of votes are stored", n)
	}
	if r, err := c.Send(t.Context(), w.g, good(), w.card(0), Recorded); err != nil || !r.New {
		t.Errorf("after all these a good one: %v", err)
	}
}

// Why votes of a card have ended, and that a challenge is taken all the same.
func TestEnded(t *testing.T) {
	t.Parallel()
	w := newWorld(t, worldOptions{})
	c := w.dial()
	for i, reason := range []RefusalReason{RefusedClosed, RefusedWithdrawn, RefusedReplaced} {
		w.counts.set(func() { w.counts.ended = reason })
		p := w.paper(c, 0)
		if p.Ended != reason {
			t.Errorf("ended is %q, want %q", p.Ended, reason)
		}
		at := now.Add(time.Duration(i) * time.Minute)
		for _, action := range []election.Action{election.ActionCast, election.ActionUncast, election.ActionWithdraw} {
			if _, err := c.Send(t.Context(), w.g, w.next(p, 0, action, nil, at), w.card(0), Recorded); refusal(err) != reason {
				t.Errorf("%s: %v, want %s", action, err, reason)
			}
		}
		if _, err := c.Send(t.Context(), w.g, w.next(p, 0, election.ActionChallenge, nil, at), w.card(0), Recorded); err != nil {
			t.Errorf("a challenge when votes are %s: %v", reason, err)
		}
	}
}

func TestBeforeOpen(t *testing.T) {
	t.Parallel()
	w := newWorld(t, worldOptions{closed: true})
	c := w.dial()
	p := w.paper(c, 0)
	if p.Open {
		t.Error("the ballot is said to be open")
	}
	s := w.next(p, 0, election.ActionCast, fees, now)
	if _, err := c.Send(t.Context(), w.g, s, w.card(0), Recorded); refusal(err) != RefusedBeforeOpen {
		t.Errorf("a cast before the opening: %v", err)
	}
	w.open(1)
	r, err := c.Send(t.Context(), w.g, s, w.card(0), Recorded)
	if err != nil {
		t.Fatal(err)
	}
	cites(t, r.Entry, w.office.Log("office"))
}

// A card that is registered anew votes with the new registration only.
func TestRegisteredAnew(t *testing.T) {
	t.Parallel()
	w := newWorld(t, worldOptions{})
	c := w.dial()
	first := w.paper(c, 0)
	w.register(w.card(0), &first.Registration.ID)
	second := w.paper(c, 0)
	if second.Registration.ID == first.Registration.ID {
		t.Fatal("the old registration is shown")
	}
	if _, err := c.Send(t.Context(), w.g, w.next(first, 0, election.ActionCast, nil, now), w.card(0), Recorded); refusal(err) != RefusedOtherReg {
		t.Errorf("%v", err)
	}
	if _, err := c.Send(t.Context(), w.g, w.next(second, 0, election.ActionCast, nil, now), w.card(0), Recorded); err != nil {
		t.Error(err)
	}
}

// A ballot is shown without a card, and without knowing its network.
func TestBallotOnly(t *testing.T) {
	t.Parallel()
	w := newWorld(t, worldOptions{})
	c := w.dial()
	p, err := c.Ballot(t.Context(), ledger.Hash{}, w.ballot.ID)
	if err != nil || p.Registration != nil || p.Genesis.Network() != w.g.Network() || len(p.Definition.Questions) != 2 {
		t.Fatalf("%+v, %v", p, err)
	}
	if _, _, err := p.Next(w.key(0), election.ActionCast, nil, "", now); refusal(err) != RefusedNotRegistered {
		t.Errorf("voting without a registration: %v", err)
	}
	if _, err := c.Ballot(t.Context(), ledger.Hash{}, record.ContentID{}); refusal(err) != RefusedNoBallot {
		t.Errorf("no ballot: %v", err)
	}
	if _, err := c.Ballot(t.Context(), ledger.Hash{1}, w.ballot.ID); !lies(err, "its network is") {
		t.Errorf("another network than the card's: %v", err)
	}
	copied := w.define("observer", ledgertest.Origin("office")) // by another than it names
	if _, err := c.Ballot(t.Context(), ledger.Hash{}, copied.ID); refusal(err) != RefusedNoBallot {
		t.Errorf("a copy of a ballot: %v", err)
	}
}

func lies(err error, why string) bool {
	var lie *LieError
	return errors.As(err, &lie) && strings.Contains(err.Error(), why)
}

// fork starts a node that answers as it likes.
func fork(t *testing.T, answer func(s network.Stream)) peer.AddrInfo {
	t.Helper()
	h := listen(t, "liar")
	if answer != nil {
		h.SetStreamHandler(ProtocolID, answer)
	}
	return peer.AddrInfo{ID: h.ID(), Addrs: h.Addrs()}
}

// answering answers every request with one answer.
func answering(a *Answer) func(s network.Stream) {
	return func(s network.Stream) {
		_, _ = io.Copy(io.Discard, s)
		raw, _ := json.Marshal(a)
		_, _ = s.Write(raw)
		_ = s.Close()
	}
}

// TestLyingNode: a node that lies about anything that can be checked is found out.
func TestLyingNode(t *testing.T) {
	t.Parallel()
	w := newWorld(t, worldOptions{cards: 2})
	c := w.dial()
	for card := range 2 {
		if _, err := c.Send(t.Context(), w.g, w.next(w.paper(c, card), card, election.ActionCast, fees, now), w.card(card), Recorded); err != nil {
			t.Fatal(err)
		}
	}
	card, other := w.card(0), w.card(1)
	ask := func(card election.CardKey) *Answer {
		a, err := c.request(t.Context(), &Request{Ballot: w.ballot.ID, Card: &card})
		if err != nil {
			t.Fatal(err)
		}
		return a
	}
	// What the liar makes stands in its own log, or is signed by somebody else than it says.
	own := w.define("observer", ledgertest.Origin("observer"))
	ownDefinition := w.held(own.ID).Definition
	copied := w.define("observer", ledgertest.Origin("office"))
	payload, err := w.registration(card).Payload()
	registered, _ := w.put("observer", election.KindVote, payload, err)
	payload, err = (&election.Open{Registered: 1, Weight: 1}).Payload(w.ballot.ID)
	opened, _ := w.put("observer", election.KindBallot, payload, err)

	cast := w.next(w.paper(c, 0), 0, election.ActionCast, nil, now.Add(time.Minute))
	payload, err = cast.Payload(w.ballot, &election.Registration{ID: cast.Reg})
	vote, _ := w.put("office", election.KindVote, payload, err)
	r := w.registration(card)
	r.Ballot[0] ^= 1
	payload, err = r.Payload()
	elsewhere, _ := w.put("office", election.KindVote, payload, err)

	for name, lie := range map[string]struct {
		why    string
		change func(a *Answer)
	}{
		"no genesis":                {"genesis document", func(a *Answer) { a.Genesis = nil }},
		"another genesis":           {"its network is", func(a *Answer) { a.Genesis = ledgertest.Genesis(t, ledgertest.Doc("office", "node")).Bytes() }},
		"no definition":             {"no definition", func(a *Answer) { a.Definition = nil }},
		"another ballot":            {"not in that of the registrar", func(a *Answer) { a.Definition = ownDefinition.Append(nil) }},
		"another ballot alone":      {"was asked for ballot", func(a *Answer) { *a = Answer{Genesis: a.Genesis, Definition: ownDefinition.Append(nil)} }},
		"a copy":                    {"was asked for ballot", func(a *Answer) { *a = Answer{Genesis: a.Genesis, Definition: w.at("observer", copied.ID).Append(nil)} }},
		"a definition that is none": {"defines no ballot", func(a *Answer) { a.Definition = a.Open }},
		"a definition of kind vote": {"of kind", func(a *Answer) { a.Definition = a.Registration }},
		"a changed definition":      {"definition", func(a *Answer) { a.Definition = flipped(a.Definition, "Ana", "Eva") }},
		"a false signature": {"signature", func(a *Answer) {
			e, _ := ledger.DecodeEntry(a.Definition)
			e.Signature[3] ^= 1
			a.Definition = e.Append(nil)
		}},
		"garbage":                   {"definition", func(a *Answer) { a.Definition = []byte("garbage") }},
		"a registration of its own": {"not in that of the registrar", func(a *Answer) { a.Registration = registered.Append(nil) }},
		"another's registration":    {"which was not asked for", func(a *Answer) { a.Registration = ask(other).Registration }},
		"no registration":           {"registers nobody", func(a *Answer) { a.Registration = vote.Append(nil) }},
		"a registration elsewhere":  {"it belongs to ballot", func(a *Answer) { a.Registration = elsewhere.Append(nil) }},
		"an opening of its own":     {"not in that of the registrar", func(a *Answer) { a.Open = opened.Append(nil) }},
		"an opening that is none":   {"the opening", func(a *Answer) { a.Open = a.Definition }},
		"another's vote":            {"not one that the card signed", func(a *Answer) { a.Statements = ask(other).Statements }},
		"an invented vote":          {"not one that the card signed", func(a *Answer) { a.Statements[0].Statement.N = election.MaxN }},
		"a malformed vote":          {"not one that the card signed", func(a *Answer) { a.Statements[0].Statement.N = 0 }},
	} {
		a := ask(card)
		lie.change(a)
		_, err := new(paperCache).read(a, w.g.Network(), w.ballot.ID, &card)
		if err == nil || !strings.Contains(err.Error(), lie.why) {
			t.Errorf("%s: %v, want %q", name, err, lie.why)
		}
	}
	// The whole way once, and lies about what was stored.
	a := ask(card)
	a.Genesis = []byte("{}")
	moved := ask(card)
	moved.AmendedBy = &w.ballot.ID
	s := w.next(w.paper(c, 0), 0, election.ActionCast, nil, now.Add(time.Minute))
	for name, lie := range map[string]struct {
		answer *Answer
		why    string
	}{
		"a false paper":  {a, "genesis document"},
		"another ballot": {moved, "took the place"},
		"nothing stored": {&Answer{}, "genesis document"},
	} {
		liar, err := Dial(t.Context(), fork(t, answering(lie.answer)))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := liar.Card(t.Context(), w.g.Network(), w.ballot.ID, card); !lies(err, lie.why) {
			t.Errorf("%s: %v", name, err)
		}
		if _, err := liar.Send(t.Context(), w.g, s, card, Recorded); !lies(err, "does not say where") {
			t.Errorf("%s: %v", name, err)
		}
		_ = liar.Close()
	}
	for name, entry := range map[string]*ledger.Entry{"another vote": w.carrier(0), "a registration": registered, "an opening": opened} {
		liar, err := Dial(t.Context(), fork(t, answering(&Answer{Stored: &Stored{Entry: entry.Append(nil)}})))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := liar.Send(t.Context(), w.g, s, card, Recorded); !lies(err, "the entry that it names") {
			t.Errorf("%s in place of the vote: %v", name, err)
		}
		_ = liar.Close()
	}
}

// held returns what is held of a ballot.
func (w *world) held(id record.ContentID) *Held {
	w.tb.Helper()
	h, err := w.counts.Held(w.tb.Context(), id, nil)
	if err != nil || h == nil {
		w.tb.Fatalf("%v, %v", h, err)
	}
	return h
}

// at returns the entry of a party's log with a content.
func (w *world) at(party string, id record.ContentID) *ledger.Entry {
	w.tb.Helper()
	refs, err := w.store.ByContent(w.tb.Context(), election.KindBallot, id)
	if err != nil || len(refs) == 0 {
		w.tb.Fatalf("%v, %v", refs, err)
	}
	e, err := w.store.Get(w.tb.Context(), refs[0])
	if err != nil || e.Header.Origin != ledgertest.Origin(party) {
		w.tb.Fatalf("%v, %v", e, err)
	}
	return e.Entry
}

// carrier returns the entry that carries a card's newest statement.
func (w *world) carrier(card int) *ledger.Entry {
	w.tb.Helper()
	key := w.card(card)
	h, err := w.counts.Held(w.tb.Context(), w.ballot.ID, &key)
	if err != nil || len(h.Statements) == 0 {
		w.tb.Fatalf("%v, %v", h, err)
	}
	at := h.Statements[0].Place
	e, err := w.store.Get(w.tb.Context(), store.Ref{Origin: at.Origin, Seq: at.Seq})
	if err != nil {
		w.tb.Fatal(err)
	}
	return e.Entry
}

// flipped returns bytes with a text changed into one of the same length.
func flipped(raw []byte, from, to string) []byte {
	return bytes.Replace(raw, []byte(from), []byte(to), 1)
}

// TestSilentAndEndless: what is no answer at all is an error too.
func TestSilentAndEndless(t *testing.T) {
	t.Parallel()
	for name, one := range map[string]struct {
		answer func(s network.Stream)
		ok     func(error) bool
	}{
		"another protocol": {nil, unreachable},
		"an end at once":   {func(s network.Stream) { _, _ = io.Copy(io.Discard, s); _ = s.Close() }, unreachable},
		"a reset":          {func(s network.Stream) { _ = s.Reset() }, unreachable},
		"no JSON":          {func(s network.Stream) { _, _ = io.Copy(io.Discard, s); _, _ = s.Write([]byte("no")); _ = s.Close() }, func(err error) bool { return lies(err, "its answer") }},
		"no end": {func(s network.Stream) {
			block := bytes.Repeat([]byte(" "), 1<<16)
			for {
				if _, err := s.Write(block); err != nil {
					return
				}
			}
		}, func(err error) bool { return lies(err, "more than") }},
	} {
		info := fork(t, one.answer)
		c, err := Dial(t.Context(), info)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := c.Ballot(t.Context(), ledger.Hash{}, record.ContentID{}); !one.ok(err) {
			t.Errorf("%s: %v", name, err)
		}
		_ = c.Close()
	}
	ctx, cancel := context.WithCancel(t.Context())
	info := fork(t, func(network.Stream) { cancel() })
	c, err := Dial(t.Context(), info)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Close() }()
	if _, err := c.Ballot(ctx, ledger.Hash{}, record.ContentID{}); !errors.Is(err, context.Canceled) {
		t.Errorf("a user who gives up: %v", err)
	}
	if err := c.Close(); err != nil {
		t.Error(err)
	}
	if _, err := c.Ballot(t.Context(), ledger.Hash{}, record.ContentID{}); !unreachable(err) {
		t.Errorf("a connection that is gone: %v", err)
	}
}

func unreachable(err error) bool { return errors.As(err, new(*netstatus.UnreachableError)) }

// TestStaleNode: a node that hides what the card has said cannot make it say two things with one
// number, as long as the clock goes forward, and cannot use the numbers up.
func TestStaleNode(t *testing.T) {
	t.Parallel()
	w := newWorld(t, worldOptions{})
	c := w.dial()
	first := w.next(w.paper(c, 0), 0, election.ActionCast, fees, now)
	if _, err := c.Send(t.Context(), w.g, first, w.card(0), Recorded); err != nil {
		t.Fatal(err)
	}
	w.counts.set(func() { w.counts.hidden = true })
	p := w.paper(c, 0)
	if len(p.Known) != 0 {
		t.Fatal("the node hides nothing")
	}
	second := w.next(p, 0, election.ActionCast, nil, now.Add(time.Second))
	if second.N <= first.N {
		t.Errorf("number %d comes after %d", second.N, first.N)
	}
	w.counts.set(func() { w.counts.hidden = false })
	if _, err := c.Send(t.Context(), w.g, second, w.card(0), Recorded); err != nil {
		t.Error(err)
	}
	// The clock of this machine is behind: what is known still counts.
	if third := w.next(w.paper(c, 0), 0, election.ActionUncast, nil, now.Add(-time.Hour)); third.N != second.N+1 {
		t.Errorf("number %d comes after %d", third.N, second.N)
	}
	for _, at := range []time.Time{time.Unix(-5, 0), time.Unix(0, 0), time.Unix(1<<40, 0)} {
		if s := w.next(p, 0, election.ActionUncast, nil, at); s.N < 1 || s.N > election.MaxN {
			t.Errorf("at %v the number is %d", at, s.N)
		}
	}
	p.Known = []Known{{Statement: election.Statement{N: election.MaxN}}}
	if _, _, err := p.Next(w.key(0), election.ActionCast, nil, "", now); refusal(err) != RefusedNumber {
		t.Errorf("all numbers are used: %v", err)
	}
}

// TestReplay: one statement is one record however often and by how many it is sent, also before the
// count has come to it.
func TestReplay(t *testing.T) {
	t.Parallel()
	w := newWorld(t, worldOptions{})
	w.counts.set(func() { w.counts.late = true })
	s := w.next(w.paper(w.dial(), 0), 0, election.ActionCast, fees, now)
	var wg sync.WaitGroup
	entries := make([]ledger.Hash, 8)
	for i := range entries {
		c := w.dial()
		wg.Go(func() {
			for range 3 {
				r, err := c.Send(t.Context(), w.g, s, w.card(0), Recorded)
				if err != nil {
					t.Error(err)
					return
				}
				entries[i] = r.Entry.Hash
			}
		})
	}
	wg.Wait()
	if len(slices.Compact(entries)) != 1 {
		t.Errorf("entries %v", entries)
	}
	if n := w.store.Count(election.KindVote); n != 2 {
		t.Errorf("%d records of votes are stored", n)
	}
	if w.counted.stored[true] != 1 {
		t.Errorf("counted %v", w.counted.stored)
	}
}

// TestWait: an answer comes when the cosigners have vouched.
func TestWait(t *testing.T) {
	t.Parallel()
	w := newWorld(t, worldOptions{})
	c := w.dial()
	s := w.next(w.paper(c, 0), 0, election.ActionCast, fees, now)
	for _, step := range []struct {
		state records.State
		want  Level
	}{{records.Recorded, Recorded}, {records.Backed, Backed}, {records.Confirmed, Confirmed}, {records.Confirmed, Safe}} {
		done := make(chan *Receipt)
		go func() {
			r, err := c.Send(t.Context(), w.g, s, w.card(0), step.want)
			if err != nil {
				t.Error(err)
			}
			done <- r
		}()
		w.vouched.set(step.state)
		if r := <-done; r == nil || !r.Level.AtLeast(step.want) {
			t.Errorf("waited for %s, and it is %+v", step.want, r)
		}
	}
}

// TestCannot: what goes wrong in the node is told, and the vote can be sent again.
func TestCannot(t *testing.T) {
	t.Parallel()
	fail := errors.New("the disk is full")
	var failing error = fail
	var mu sync.Mutex
	var submit records.Submitter
	w := newWorld(t, worldOptions{submit: func(ctx context.Context, d ...*ledger.Draft) (records.Waiter, error) {
		mu.Lock()
		defer mu.Unlock()
		if failing != nil {
			return nil, failing
		}
		return submit(ctx, d...)
	}})
	submit = intake.SubmitTo(w.store.Submit)
	c := w.dial()
	s := w.next(w.paper(c, 0), 0, election.ActionCast, fees, now)
	if _, err := c.Send(t.Context(), w.g, s, w.card(0), Recorded); refusal(err) != RefusedCannot || !strings.Contains(err.Error(), fail.Error()) || !ElsewhereMay(err) {
		t.Errorf("%v", err)
	}
	mu.Lock()
	failing = nil
	mu.Unlock()
	if _, err := c.Send(t.Context(), w.g, s, w.card(0), Recorded); err != nil {
		t.Error(err)
	}
	w.counts.set(func() { w.counts.failure = fail })
	if _, err := c.Ballot(t.Context(), ledger.Hash{}, w.ballot.ID); refusal(err) != RefusedCannot {
		t.Errorf("%v", err)
	}
}
