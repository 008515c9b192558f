package founding

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/network"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/base/problem"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// start runs the part of a node, which listens on loopback.
func start(t testing.TB, name string) *Service {
	t.Helper()
	key := ledgertest.Key(name)
	identity, err := crypto.UnmarshalEd25519PrivateKey(key)
	must(t, err)
	h, err := libp2p.New(libp2p.Identity(identity), libp2p.ListenAddrStrings("/ip4/127.0.0.1/tcp/0"), libp2p.DisableRelay(), libp2p.DisableMetrics())
	must(t, err)
	addrs := func() (all []string) {
		for _, a := range h.Addrs() {
			all = append(all, a.String()+"/p2p/"+h.ID().String())
		}
		return all
	}
	s := Start(Options{
		Dir:           t.TempDir(),
		Key:           key,
		Host:          h,
		Addrs:         addrs,
		Genesis:       ledgertest.Genesis(t, ledgertest.Doc(name)),
		Vacant:        func() bool { return true },
		Hold:          func(error) {},
		UnlessCounted: func(_ context.Context, _ ledger.Origin, drop func() error) error { return drop() },
		Log:           slog.New(slog.DiscardHandler),
	})
	t.Cleanup(func() {
		s.Close()
		must(t, h.Close())
	})
	return s
}

// begin has a founder invite some parties, and returns their invitations as they read them.
func begin(t testing.TB, founder *Service, parties ...string) (all []*Invitation) {
	t.Helper()
	must(t, founder.Begin("City election", "Office", parties, true))
	for _, g := range founder.State().Plan.Guests {
		i, err := Parse("Please join us: " + founder.Invitation(g.ID()).String() + " Yours")
		must(t, err)
		all = append(all, i)
	}
	return all
}

func refusedAs(t testing.TB, err error, why Refusal) {
	t.Helper()
	var p *problem.Problem
	if !errors.As(err, &p) || p.Reason != "invitation-"+string(why) {
		t.Errorf("got %v, want the refusal %q", err, why)
	}
}

func TestAnswerSurvivesALostConnection(t *testing.T) {
	t.Parallel()
	founder, guest := start(t, "founder"), start(t, "oak")
	invitation := begin(t, founder, "Oak")[0]

	var dropped atomic.Bool
	founder.o.Host.SetStreamHandler(ProtocolID, func(s network.Stream) {
		if dropped.Swap(true) {
			founder.serve(s)
		} else {
			_ = s.Conn().Close()
		}
	})

	must(t, guest.Answer(t.Context(), invitation, "Oak"))
	if ours, theirs := founder.State().Plan.Guests[0].Answer, guest.State().Joining; ours.Phrase != theirs.Phrase {
		t.Errorf("the founder sees %+v, the guest %+v", ours, theirs)
	}
}

// TestFounding founds a network of three: both sides see one phrase, and the guests get the genesis document with the
// addresses of everybody.
func TestFounding(t *testing.T) {
	t.Parallel()
	founder, guests := start(t, "founder"), []*Service{start(t, "oak"), start(t, "elm")}
	for n, i := range begin(t, founder, "Oak", "Elm") {
		must(t, guests[n].Answer(t.Context(), i, i.To+" Party"))
		theirs, ours := guests[n].State().Joining, founder.State().Plan.Guests[n]
		if ours.Answer.Phrase != theirs.Phrase || len(theirs.Phrase.Words()) != 4 || ours.Answer.Party != i.To+" Party" {
			t.Errorf("the founder sees %+v, the guest %+v", ours.Answer, theirs)
		}
		if founder.State().Plan.Ready() {
			t.Error("ready before the phrase was compared")
		}
		if err := founder.Confirm(ours.ID(), "other words than these"); err == nil {
			t.Error("a phrase that is not shown was confirmed")
		}
		must(t, founder.Confirm(ours.ID(), ours.Answer.Phrase))
		must(t, guests[n].Compared(true))
	}
	parties, peers, err := founder.State().Plan.Members()
	must(t, err)
	doc := ledgertest.Doc("founder", "oak", "elm")
	doc.Name, doc.Parties = "City election", parties
	parties[ledger.OriginOf(founder.o.Key)] = "Office"
	g := ledgertest.Genesis(t, doc)
	must(t, founder.Decide(g, peers...))
	founder.Close() // the node starts again, in that network
	o := founder.o
	o.Genesis = g
	t.Cleanup(Start(o).Close)
	for _, guest := range guests {
		select {
		case <-guest.Decided():
		case <-time.After(time.Minute):
			t.Fatal("a guest hears nothing of the network")
		}
		s := guest.State()
		got, err := s.Genesis()
		must(t, err)
		if got.Network() != g.Network() || len(s.Peers) != 2 {
			t.Errorf("got network %v with peers %v", got.Network(), s.Peers)
		}
	}
}

// TestBetween puts somebody between the two, who has changed the invitation on its way: the phrases differ, and he cannot
// try until they agree.
func TestBetween(t *testing.T) {
	t.Parallel()
	founder, guest, thief, other := start(t, "founder"), start(t, "oak"), start(t, "thief"), start(t, "other")
	real := begin(t, founder, "Oak")[0]
	false1 := begin(t, thief, "Oak")[0]
	false1.From = real.From
	must(t, thief.change(func(s *State) error { s.Plan.Party = real.From; return nil }))
	must(t, guest.Answer(t.Context(), false1, "Oak"))
	theirs := guest.State().Joining.Phrase
	tried := map[Phrase]bool{}
	for range maxTries {
		must(t, thief.Answer(t.Context(), real, "Oak"))
		must(t, thief.change(func(s *State) error { s.Joining = nil; return nil }))
		tried[founder.State().Plan.Guests[0].Answer.Phrase] = true
	}
	if tried[theirs] || len(tried) != maxTries {
		t.Errorf("%d phrases in %d tries, and the guest's is among them: %v", len(tried), maxTries, tried[theirs])
	}
	refusedAs(t, thief.Answer(t.Context(), real, "Oak"), RefusedTries)

	// Who answers second is refused, and the founder sees it.
	id := founder.State().Plan.Guests[0].ID()
	must(t, founder.Renew(id))
	must(t, guest.Compared(false))
	refusedAs(t, guest.Answer(t.Context(), real, "Oak"), RefusedUnknown)
	again := founder.Invitation(founder.State().Plan.Guests[0].ID())
	must(t, thief.Answer(t.Context(), again, "Oak"))
	refusedAs(t, other.Answer(t.Context(), again, "Oak"), RefusedAnswered)
	if !founder.State().Plan.Guests[0].Others {
		t.Error("the founder does not see that two nodes answered")
	}
}

// TestStrangers sends what no guest does. It changes nothing.
func TestStrangers(t *testing.T) {
	t.Parallel()
	founder, stranger := start(t, "founder"), start(t, "stranger")
	i := begin(t, founder, "Oak", "Elm")[0]
	before := founder.State()
	tell := func(what string) (answer string) {
		must(t, stranger.ask(t.Context(), i, stranger.o.Key, func(s network.Stream) error {
			if _, err := io.WriteString(s, what); err != nil {
				return err
			}
			raw, err := io.ReadAll(s)
			answer = string(raw)
			return err
		}))
		return answer
	}
	for _, what := range []string{"{}\n", "nonsense\n", `{"token":"AAAAAAAAAAAAAAAAAAAAAA==","commit":"AA=="}` + "\n", strings.Repeat("x", 2*maxRequest) + "\n"} {
		if got := tell(what); !strings.Contains(got, `"refused"`) {
			t.Errorf("to %.40q the node says %q", what, got)
		}
	}
	if after := founder.State(); after.Plan.Guests[0].Tries != before.Plan.Guests[0].Tries {
		t.Error("a stranger used up a try")
	}
	refusedAs(t, stranger.Answer(t.Context(), i, "Elm"), RefusedName)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := stranger.Answer(ctx, i, "Oak"); err == nil {
		t.Error("no error without an answer")
	}
}

// TestWords says that words can be told apart, and that there is one for each byte.
func TestWords(t *testing.T) {
	t.Parallel()
	seen := map[string]bool{}
	for _, w := range words {
		seen[w[:4]] = true
	}
	if len(words) != 256 || len(seen) != 256 {
		t.Errorf("%d words with %d beginnings", len(words), len(seen))
	}
}

// FuzzParse reads invitations out of letters.
func FuzzParse(f *testing.F) {
	i := &Invitation{Network: "City", From: "Office", To: "Oak", Node: ledgertest.Origin("founder").PeerID(), Token: make([]byte, tokenSize)}
	i.Addrs = []string{"/ip4/192.0.2.1/tcp/4711/p2p/" + i.Node.String()}
	f.Add(i.String())
	f.Add("> " + i.String()[:40] + "=\r\n> " + i.String()[40:] + " Yours")
	f.Add(i.String()[:90])
	f.Add(scheme + "e30.")
	f.Fuzz(func(t *testing.T, text string) {
		got, err := Parse(text)
		if err != nil {
			return
		}
		again, err := Parse(got.String())
		if err != nil || !slices.Equal(again.Addrs, got.Addrs) || again.Node != got.Node {
			t.Errorf("%q is read as %+v, and that as %+v: %v", text, got, again, err)
		}
	})
}

func TestPrivateInvitation(t *testing.T) {
	t.Parallel()
	founder, guest := start(t, "founder"), start(t, "oak")
	must(t, founder.Begin("Club", "Office", []string{"Oak"}, false))
	i := founder.Invitation(founder.State().Plan.Guests[0].ID())

	older := *i
	older.Private = false // as release 0.2.0 reads it
	refusedAs(t, guest.Answer(t.Context(), &older, "Oak"), RefusedMessage)
	must(t, guest.Answer(t.Context(), i, "Oak"))

	doc, oak := ledgertest.Doc("founder", "oak"), ledgertest.Origin("oak")
	doc.Name, doc.Parties = "Club", ledger.Parties{ledgertest.Origin("founder"): "Office", oak: "Oak"}
	for _, doc.Private = range []bool{false, true} {
		if _, err := guest.State().Joining.check(oak, ledgertest.Genesis(t, doc).Bytes()); (err == nil) != doc.Private {
			t.Errorf("a genesis document with private=%v: %v", doc.Private, err)
		}
	}
}

func TestGuestCannotChangeItsNonce(t *testing.T) {
	t.Parallel()
	founder, guest := start(t, "founder"), ledgertest.Origin("oak").PeerID()
	i := begin(t, founder, "Oak")[0]
	committed, other, founders := nonce{1}, nonce{2}, nonce{3}
	commitment := commit(i.Node, guest, "Oak", committed)
	first := &request{Token: i.Token, Commit: commitment[:]}
	addrs := []string{"/ip4/127.0.0.1/tcp/1/p2p/" + guest.String()}

	err := founder.take(guest, first, &request{Party: "Oak", Nonce: other[:], Addrs: addrs}, founders)
	if !errors.Is(err, refusedError{RefusedMessage}) || founder.State().Plan.Guests[0].Answer != nil {
		t.Errorf("another nonce: got %v, want a refusal and no answer", err)
	}
	must(t, founder.take(guest, first, &request{Party: "Oak", Nonce: committed[:], Addrs: addrs}, founders))
}
