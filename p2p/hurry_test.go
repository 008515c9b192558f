package p2p_test

import (
	"encoding/binary"
	"testing"
	"testing/synctest"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/p2p"
	"pyvnode/p2p/p2ptest"
)

func TestHintsReachACosignerAlsoAfterItsRestart(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := p2ptest.NewSim(t, 1)
		t.Cleanup(sim.Close)
		doc := ledgertest.Doc("alice", "bob")
		doc.Cosigners, doc.Quorum = doc.Members, 2
		g := ledgertest.Genesis(t, doc)
		alice := sim.Start(g, "alice", p2p.Options{Alone: true})
		options := p2p.Options{Alone: true, Peers: []peer.AddrInfo{alice.Info()}}
		bob := sim.Start(g, "bob", options)

		for i := range 2 {
			time.Sleep(time.Minute)
			ack, err := alice.Append(t.Context(), ledgertest.Draft(t, g, "note", i))
			must(t, err)
			alice.HurryCosigners(ack.Ref)
			alice.HurryCosigners(store.Ref{Origin: ack.Origin, Seq: ack.Seq + 1}) // not written yet
			bob.HurryCosigners(store.Ref{Origin: ack.Origin, Seq: ack.Seq + 2})   // not his own
			time.Sleep(time.Second)

			if entries, known := bob.AwaitedEntries(ack.Origin); entries != ack.Seq+1 || !known || len(bob.HurrySignal()) == 0 {
				t.Errorf("round %d: %d entries are awaited (known: %v), want %d and a signal", i, entries, known, ack.Seq+1)
			}

			must(t, bob.Close())
			options.Store = bob.Store
			bob = sim.Start(g, "bob", options)
		}

		time.Sleep(time.Minute)
		if entries, _ := bob.AwaitedEntries(ledgertest.Origin("alice")); entries != 2 {
			t.Errorf("after a restart, %d entries are awaited, want the last hint again", entries)
		}
	})
}

func TestPeersHurryOnlyTheirOwnLogs(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h, sim := simulated(t, 0)
		for _, name := range []string{"mallory", "stranger"} {
			s, _ := h.simAttacker(t, sim, name).open(t, p2p.HurryProtocolID)
			_, err := s.Write(binary.BigEndian.AppendUint64(nil, 7))
			must(t, err)
		}
		time.Sleep(time.Second)

		// Like an older node, mallory's host does not advertise the protocol. Carol is offline.
		for name, want := range map[string]uint64{"mallory": 7, "stranger": 0, "carol": 0} {
			if entries, known := h.victim.AwaitedEntries(ledgertest.Origin(name)); entries != want || known {
				t.Errorf("%d entries of %s are awaited (known: %v), want %d and unknown", entries, name, known, want)
			}
		}
	})
}

func TestHintsWithoutRecordsHurryOnlyOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h, sim := simulated(t, 0)
		s, _ := h.simAttacker(t, sim, "mallory").open(t, p2p.HurryProtocolID)

		signals := 0
		for entries := range uint64(10) {
			_, err := s.Write(binary.BigEndian.AppendUint64(nil, 1+entries))
			must(t, err)
			select {
			case <-h.victim.HurrySignal():
				signals++
			case <-time.After(time.Second):
			}
		}
		if signals != 1 {
			t.Errorf("ten hints for an empty log hurried the node %d times, want once", signals)
		}
	})
}
