package p2p_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/p2p"
	"pyvnode/p2p/p2ptest"
)

// TestLargeMessageIsForwarded checks that a message that is held back to avoid duplicates still
// reaches a node that is not connected to its origin.
func TestLargeMessageIsForwarded(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := p2ptest.NewSim(t, 1)
		t.Cleanup(sim.Close)
		doc := ledgertest.Doc()
		doc.Open = true // nodes would dial a named party directly
		g := ledgertest.Genesis(t, doc)
		far := sim.Start(g, "far", p2p.Options{Alone: true})
		near := sim.Start(g, "near", p2p.Options{Alone: true, Peers: []peer.AddrInfo{far.Info()}})
		origin := sim.Start(g, "origin", p2p.Options{Alone: true, Peers: []peer.AddrInfo{near.Info()}})
		time.Sleep(time.Minute) // of fake time, for the gossip mesh

		const entries = 16 // about 20 KB
		drafts := make([]*ledger.Draft, entries)
		for i := range drafts {
			drafts[i] = ledgertest.Draft(t, g, "vote", i)
		}
		pending, err := origin.Submit(t.Context(), drafts...)
		must(t, err)
		_, err = pending.Wait(t.Context())
		must(t, err)
		time.Sleep(time.Minute)

		// A sync may have been quicker, so entries that were already held count too.
		if got := far.Overview().Received.Gossip; got.New+got.Held != entries {
			t.Errorf("received by gossip: %+v, want %d entries", got, entries)
		}
	})
}
