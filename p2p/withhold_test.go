package p2p_test

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
	"pyvnode/p2p/p2ptest"
)

// restoreRig is a network in which alice's log has two histories. Sleeps take fake time.
type restoreRig struct {
	*testing.T
	sim     *p2ptest.Sim
	genesis *ledger.Genesis

	// Both histories begin with shared, whose last entry is bob's and cites alice's only entry so far.
	shared   []*ledger.Entry
	backedUp []*ledger.Entry // two more entries of alice
	replaced []*ledger.Entry // three others at the same positions, and one of bob that cites them

	rival atomic.Pointer[ledger.Entry] // the argument of Options.Replaced
}

func withRestoreRig(t *testing.T, parties []string, test func(r *restoreRig)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := &restoreRig{T: t, sim: p2ptest.NewSim(t, 1), genesis: ledgertest.Genesis(t, ledgertest.Doc(parties...))}
		t.Cleanup(r.sim.Close)

		history := ledgertest.NewNetwork(t, r.genesis)
		history.Put("alice")
		history.Put("bob", "alice")
		r.shared = slices.Clone(history.Entries)

		log := history.Log("alice").Clone()
		for number := 100; number < 102; number++ {
			e := ledgertest.Sign(t, r.genesis, "alice", log, number)
			log.Advance(e)
			r.backedUp = append(r.backedUp, e)
		}

		for range 3 {
			history.Put("alice")
		}
		history.Put("bob", "alice")
		r.replaced = history.Entries[len(r.shared):]
		test(r)
	})
}

var threeParties = []string{"alice", "bob", "carol"}

// start starts a node that has the shared entries and more, and gives it a minute to sync.
func (r *restoreRig) start(name string, o p2p.Options, more ...*ledger.Entry) *p2ptest.Node {
	s, _, err := store.Open(r.Context(), storetest.NewMemory(), r.genesis, store.Options{Key: ledgertest.Key(name)})
	must(r.T, err)
	r.Cleanup(func() { _ = s.Close() })
	_, err = s.Ingest(r.Context(), slices.Concat(r.shared, more)...)
	must(r.T, err)

	o.Store = s
	if name != "alice" {
		o.Peers = []peer.AddrInfo{r.sim.Info("alice")}
	}
	n := r.sim.Start(r.genesis, name, o)
	time.Sleep(time.Minute)
	return n
}

// restoreAlice starts alice's node as after a restore.
func (r *restoreRig) restoreAlice(o p2p.Options, more ...*ledger.Entry) *p2ptest.Node {
	o.Paused = netstatus.PauseRestored
	o.Replaced = r.rival.Store
	return r.start("alice", o, more...)
}

func (r *restoreRig) wantAliceEntries(n *p2ptest.Node, want uint64) {
	r.Helper()
	if got := n.Store.Held().Undisputed(ledgertest.Origin("alice")); got != want {
		r.Errorf("%s has %d of alice's entries, want %d", n.Name, got, want)
	}
}

func (r *restoreRig) wantEvidence(want bool, nodes ...*p2ptest.Node) {
	r.Helper()
	for _, n := range nodes {
		if got := n.Store.EvidenceOf(ledgertest.Origin("alice")) != nil; got != want {
			r.Errorf("%s has evidence against alice: %t", n.Name, got)
		}
	}
}

func (r *restoreRig) wantRefusal(n *p2ptest.Node, text string) {
	r.Helper()
	if err := n.MaySign(); err == nil || !strings.Contains(err.Error(), text) {
		r.Errorf("the refusal is %v, want one with %q", err, text)
	}
}

func TestUncitedEntriesAreWithheldDuringThePause(t *testing.T) {
	withRestoreRig(t, threeParties, func(r *restoreRig) {
		bob := r.start("bob", p2p.Options{})
		alice := r.restoreAlice(p2p.Options{Links: []peer.AddrInfo{bob.Info()}}, r.backedUp[0])
		must(r.T, ingest(r.T, alice, r.backedUp[1])) // an entry that arrives later would be gossiped
		observer := r.start("observer", p2p.Options{})
		r.wantAliceEntries(bob, 1)
		r.wantAliceEntries(observer, 1)

		carol := r.start("carol", p2p.Options{})
		p2ptest.Agree(r.T, []*p2ptest.Node{alice, bob, carol, observer}, 4)
		goesOn(r.T, alice, 3)
	})
}

func TestReplacedEntriesAreSetAsideOnceAllPartiesHaveAnswered(t *testing.T) {
	for name, entries := range map[string]int{"shorter": 1, "equally long": 2, "longer, and cited": 4} {
		t.Run(name, func(t *testing.T) {
			withRestoreRig(t, threeParties, func(r *restoreRig) {
				alice := r.restoreAlice(p2p.Options{}, r.backedUp...)
				observer := r.start("observer", p2p.Options{}, r.replaced[:entries]...)
				bob := r.start("bob", p2p.Options{}, r.replaced[:entries]...)
				r.wantRefusal(alice, "different entry 1")
				if r.rival.Load() != nil || alice.ConfirmOnlyCopy() == nil || alice.Overview().AwaitsRestart {
					r.Fatal("alice does not wait for carol")
				}

				carol := r.start("carol", p2p.Options{})
				if rival := r.rival.Load(); rival == nil || rival.Hash != r.replaced[0].Hash {
					r.Errorf("the rival is %v", rival)
				}
				r.wantRefusal(alice, "when it restarts")
				if !alice.Overview().AwaitsRestart {
					r.Error("alice does not report that she needs a restart")
				}
				r.wantEvidence(false, alice, bob, carol, observer)
			})
		})
	}
}

func TestStoredRivalOutlastsEveryOverride(t *testing.T) {
	for name, o := range map[string]p2p.Options{"plain": {}, "alone": {Alone: true}, "one answer": {Confirmations: 1}} {
		t.Run(name, func(t *testing.T) {
			withRestoreRig(t, threeParties, func(r *restoreRig) {
				o.Rival = r.replaced[0]
				alice := r.restoreAlice(o, r.backedUp...)
				carol := r.start("carol", p2p.Options{})
				if alice.ConfirmOnlyCopy() == nil || !alice.Overview().Contradicted {
					r.Error("alice has forgotten the rival")
				}
				r.wantRefusal(alice, "different entry 1")
				r.wantAliceEntries(carol, 1)

				bob := r.start("bob", p2p.Options{}, r.replaced...)
				r.wantRefusal(alice, "when it restarts")
				r.wantEvidence(false, alice, bob, carol)
			})
		})
	}
}

func TestPeerThatGetsTheRivalAfterItsAnswerIsAskedAgain(t *testing.T) {
	for _, name := range []string{"bob", "observer"} {
		t.Run(name, func(t *testing.T) {
			withRestoreRig(t, threeParties, func(r *restoreRig) {
				alice := r.restoreAlice(p2p.Options{}, r.backedUp...)
				other := r.start(name, p2p.Options{})
				must(r.T, ingest(r.T, other, r.replaced...))
				time.Sleep(time.Minute)

				r.wantRefusal(alice, "different entry 1")
				r.wantEvidence(false, alice, other)
			})
		})
	}
}

func TestOtherContradictionsRemainEvidence(t *testing.T) {
	for name, startAlice := range map[string]func(r *restoreRig) *p2ptest.Node{
		"not paused": func(r *restoreRig) *p2ptest.Node { return r.start("alice", p2p.Options{}, r.backedUp...) },
		"alone":      func(r *restoreRig) *p2ptest.Node { return r.restoreAlice(p2p.Options{Alone: true}, r.backedUp...) },
		"cosigned":   func(r *restoreRig) *p2ptest.Node { return r.restoreAlice(p2p.Options{Cosigned: 2}, r.backedUp...) },
		"cited": func(r *restoreRig) *p2ptest.Node {
			log := &ledger.Log{Origin: ledgertest.Origin("carol")}
			citing := ledgertest.Sign(r, r.genesis, "carol", log, 200, r.backedUp[0].Citation())
			return r.restoreAlice(p2p.Options{}, append(r.backedUp, citing)...)
		},
		"held by a party": func(r *restoreRig) *p2ptest.Node {
			alice := r.restoreAlice(p2p.Options{}, r.backedUp...)
			must(r.T, r.start("carol", p2p.Options{}, r.backedUp[0]).Close())
			return alice
		},
	} {
		t.Run(name, func(t *testing.T) {
			withRestoreRig(t, threeParties, func(r *restoreRig) {
				alice := startAlice(r)
				bob := r.start("bob", p2p.Options{}, r.replaced[0])
				r.wantEvidence(true, alice, bob)
				if r.rival.Load() != nil {
					r.Error("alice has her entries set aside")
				}
			})
		})
	}
}

func TestPartyWithTheWithheldEntriesMakesARivalEvidence(t *testing.T) {
	withRestoreRig(t, threeParties, func(r *restoreRig) {
		alice := r.restoreAlice(p2p.Options{}, r.backedUp...)
		must(r.T, r.start("bob", p2p.Options{}, r.replaced[0]).Close())
		carol := r.start("carol", p2p.Options{}, r.backedUp[0])

		r.wantEvidence(true, alice, carol)
		if r.rival.Load() != nil {
			r.Error("alice has her entries set aside")
		}
	})
}

func TestForgedRivalIsIgnored(t *testing.T) {
	withRestoreRig(t, threeParties, func(r *restoreRig) {
		alice := r.restoreAlice(p2p.Options{}, r.backedUp...)
		forged := ledger.Sign(ledgertest.Key("mallory"), r.replaced[0].Header, r.replaced[0].Record)
		deliver := alice.AskForHead(ledgertest.Origin("mallory").PeerID(), []*ledger.Entry{r.shared[0], forged})
		if deliver() == nil {
			r.Error("the answer was accepted")
		}

		r.start("bob", p2p.Options{})
		r.start("carol", p2p.Options{})
		goesOn(r.T, alice, 3)
	})
}

func TestSolePartyWithholdsNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := p2ptest.NewSim(t, 1)
		t.Cleanup(sim.Close)
		g := ledgertest.Genesis(t, ledgertest.Doc("alice"))
		alice := restored(t, sim, aliceSigned(t, g, 4), g, p2p.Options{Paused: netstatus.PauseRestored})
		observer := sim.Start(g, "observer", p2p.Options{Peers: []peer.AddrInfo{alice.Info()}})
		p2ptest.Agree(t, []*p2ptest.Node{alice, observer}, 4)
	})
}

func TestPeerLacksOnlyWithheldEntriesWhileAPartyIsOffline(t *testing.T) {
	withRestoreRig(t, threeParties, func(r *restoreRig) {
		alice := r.restoreAlice(p2p.Options{}, r.backedUp...)
		r.start("bob", p2p.Options{})
		if s := alice.Overview(); s.OwnWithheld != 2 || s.Agreeing != 0 || !alice.Peers()[0].LacksOnlyWithheld {
			r.Errorf("%d entries are withheld, and the peers are %+v", s.OwnWithheld, alice.Peers())
		}

		r.start("carol", p2p.Options{})
		if alice.Overview().OwnWithheld != 0 || alice.DeliverableLedger() != alice.Store.Held() {
			r.Error("entries are withheld after the pause")
		}
	})
}
