package cosign

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peerstore"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/core/records"
)

var parties = []string{"alice", "bob", "carol", "dave"}

// world is a network whose parties hold the same, each with its own service on loopback.
type world struct {
	g        *ledger.Genesis
	entries  []*ledger.Entry // of alice's log
	services map[string]*Service
	hosts    map[string]host.Host
}

// newWorld lets alice write some records, and all see that. One more of her records comes after.
func newWorld(t *testing.T) *world {
	t.Helper()
	w := &world{g: ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc(parties...))), services: map[string]*Service{}, hosts: map[string]host.Host{}}
	n := ledgertest.NewNetwork(t, w.g)
	var all []*ledger.Entry
	put := func(names ...string) {
		for _, name := range names {
			e := n.Put(name, slices.DeleteFunc(slices.Clone(parties), func(other string) bool { return other == name || len(n.Entries) < 6 })...)
			if all = append(all, e); name == "alice" {
				w.entries = append(w.entries, e)
			}
		}
	}
	put("alice", "alice", "alice", "bob", "carol", "dave") // nobody cites before all have begun
	for range 3 {                                          // seen; seen that it is seen; and seen by alice
		put(parties...)
	}
	put("alice")
	for _, name := range parties {
		w.start(t, name, all)
	}
	for _, a := range w.hosts {
		for _, b := range w.hosts {
			a.Peerstore().AddAddrs(b.ID(), b.Addrs(), peerstore.PermanentAddrTTL)
		}
	}
	return w
}

func (w *world) start(t *testing.T, name string, entries []*ledger.Entry) {
	t.Helper()
	s, _, err := store.Open(t.Context(), storetest.NewMemory(), w.g, store.Options{Key: ledgertest.Key(name)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	if _, err := s.Ingest(t.Context(), entries...); err != nil {
		t.Fatal(err)
	}
	l := livecount.New(s, ledgertest.Origin(name))
	if _, err := l.Update(t.Context(), ledgertest.Start); err != nil {
		t.Fatal(err)
	}
	key, err := crypto.UnmarshalEd25519PrivateKey(ledgertest.Key(name))
	if err != nil {
		t.Fatal(err)
	}
	h, err := libp2p.New(libp2p.Identity(key), libp2p.ListenAddrStrings("/ip4/127.0.0.1/tcp/0"), libp2p.DisableRelay(), libp2p.DisableMetrics())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = h.Close() })
	w.hosts[name] = h
	w.services[name] = Serve(Options{
		Host: h, Own: ledgertest.Origin(name), Key: ledgertest.Key(name), Store: s, Live: l,
		MaySign: func() error { return nil }, Log: slog.New(slog.DiscardHandler),
	})
	t.Cleanup(w.services[name].Close)
}

func (w *world) checkpoint(t *testing.T, at string, seq int) (*proof.Signed, error) {
	t.Helper()
	return w.services[at].Checkpoint(t.Context(), ledgertest.Origin("alice"), uint64(seq))
}

func TestCheckpoint(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for _, at := range []string{"dave", "alice", "bob"} {
		c, err := w.checkpoint(t, at, 2)
		if err != nil {
			t.Fatalf("at %s: %v", at, err)
		}
		if c.Origin != ledgertest.Origin("alice") || c.Size < 3 || len(c.Cosigned) < w.g.Quorum {
			t.Errorf("at %s: %d entries of %v, signed by %d", at, c.Size, c.Origin, len(c.Cosigned))
		}
		if next := w.entries[c.Size]; next.Header.Root != c.Root {
			t.Errorf("at %s: the root is %v, and alice's next header says %v", at, c.Root, next.Header.Root)
		}
	}
	// Others have it too, once they asked for it, and it is not needed that alice is there.
	if err := w.hosts["alice"].Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := w.checkpoint(t, "carol", 2); err != nil {
		t.Errorf("without alice: %v", err)
	}
}

func TestNotConfirmedYet(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	var early *records.UnconfirmedError
	if _, err := w.checkpoint(t, "alice", len(w.entries)-1); !errors.As(err, &early) {
		t.Errorf("at alice: got %v, want an UnconfirmedError", err)
	}
	if _, err := w.checkpoint(t, "bob", len(w.entries)-1); err == nil || !strings.Contains(err.Error(), "not confirmed yet") {
		t.Errorf("at bob: got %v, want the same reason", err)
	}
}

// A cosigner signs nothing that is not so, whoever asks.
func TestRefusals(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	alice, key := ledgertest.Origin("alice"), ledgertest.Key("alice")
	signed := func(size int, root ledger.Hash) *proof.Signed {
		c, err := proof.SignCheckpoint(w.g, key, proof.Checkpoint{Origin: alice, Size: uint64(size), Root: root})
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	last := len(w.entries) - 1
	for name, test := range map[string]struct {
		from string
		q    request
		why  string
	}{
		"another root":               {"alice", request{Sign: signed(2, w.entries[1].Header.Root).Note}, "have root"},
		"nothing":                    {"alice", request{Sign: signed(0, ledger.Hash{}).Note}, "has seen"},
		"more than is backed":        {"alice", request{Sign: signed(last, w.entries[last].Header.Root).Note}, "has seen"},
		"a log of others":            {"carol", request{Sign: signed(2, w.entries[2].Header.Root).Note}, "only a log's origin"},
		"neither":                    {"alice", request{}, "exactly one of a checkpoint and an entry"},
		"both":                       {"alice", request{Sign: signed(2, w.entries[2].Header.Root).Note, Of: &entry{alice, 1}}, "exactly one of a checkpoint and an entry"},
		"no checkpoint":              {"alice", request{Sign: []byte("x")}, "checkpoint"},
		"a log that nobody asked of": {"alice", request{Of: &entry{ledgertest.Origin("carol"), 1}}, "no checkpoint that covers"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if _, err := w.services[test.from].ask(t.Context(), ledgertest.Origin("bob").PeerID(), w.g, &test.q); err == nil || !strings.Contains(err.Error(), test.why) {
				t.Errorf("got %v, want %q", err, test.why)
			}
		})
	}
}

// A node that does not know yet how far its own log goes signs nothing.
func TestNotReady(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	waits := errors.New("the others have not said how far the own log goes")
	w.services["bob"].o.MaySign = func() error { return waits }
	c, err := proof.SignCheckpoint(w.g, ledgertest.Key("alice"), proof.Checkpoint{Origin: ledgertest.Origin("alice"), Size: 2, Root: w.entries[2].Header.Root})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := w.services["alice"].ask(t.Context(), ledgertest.Origin("bob").PeerID(), w.g, &request{Sign: c.Note}); err == nil || !strings.Contains(err.Error(), waits.Error()) {
		t.Errorf("bob: %v", err)
	}
	if c, err := w.checkpoint(t, "alice", 2); err != nil || len(c.Cosigned) != 3 {
		t.Errorf("without bob: %v", err)
	}
}

// A cosigner signs no older state of a log than it has signed, also when it was started again.
func TestNoOlderState(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	alice, bob := ledgertest.Origin("alice"), w.services["bob"]
	file := filepath.Join(t.TempDir(), "cosigned.json")
	bob.last.file = file
	ask := func(size int) error {
		t.Helper()
		c, err := proof.SignCheckpoint(w.g, ledgertest.Key("alice"), proof.Checkpoint{Origin: alice, Size: uint64(size), Root: w.entries[size].Header.Root})
		if err != nil {
			t.Fatal(err)
		}
		s, err := w.services["alice"].ask(t.Context(), ledgertest.Origin("bob").PeerID(), w.g, &request{Sign: c.Note})
		if err == nil && s.Cosigned[ledgertest.Origin("bob")].IsZero() {
			t.Errorf("%d entries: bob did not sign what he sent", size)
		}
		return err
	}
	older := func(err error) bool { return err != nil && strings.Contains(err.Error(), "will not sign an older one") }
	if err := errors.Join(ask(2), ask(4), ask(4)); err != nil {
		t.Error(err)
	}
	if err := ask(1); !older(err) {
		t.Errorf("an older state: %v", err)
	}
	bob.last = &signedSizes{file: file, rules: &w.g.Rules} // as after a start
	if err := ask(2); !older(err) {
		t.Errorf("an older state after a start: %v", err)
	}
	if err := ask(4); err != nil {
		t.Errorf("the same state after a start: %v", err)
	}
	if err := os.WriteFile(file, []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	bob.last = &signedSizes{file: file, rules: &w.g.Rules}
	if err := ask(4); err == nil || !strings.Contains(err.Error(), "cannot be read") {
		t.Errorf("with a file that is damaged: %v", err)
	}
	bob.last.file = filepath.Join(file, "none")
	if err := ask(4); err == nil {
		t.Error("signed what could not be noted")
	}
}
