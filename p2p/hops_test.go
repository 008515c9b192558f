package p2p_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/p2p"
	"pyvnode/p2p/p2ptest"
)

// TestHops sends a record along a line of nodes, and checks its route and count at each.
func TestHops(t *testing.T) {
	t.Parallel()
	type step struct {
		linked bool // the previous node has a replication link to this one
		route  store.Route
		hops   uint32 // 0 if unknown
	}
	for name, line := range map[string][]step{
		"links stop at the limit": {{true, store.ByLink, 1}, {true, store.ByLink, 2}, {true, store.ByLink, 3}, {true, store.BySync, 0}},
		"gossip from the origin":  {{false, store.ByGossip, 1}, {true, store.ByLink, 2}},
		"relayed gossip":          {{false, store.ByGossip, 1}, {false, store.ByGossip, 0}, {true, store.BySync, 0}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sim := p2ptest.NewSim(t, 1)
				t.Cleanup(sim.Close)
				doc := ledgertest.Doc()
				doc.Open = true // nodes would dial a named party directly
				doc.MaxHops = 3
				g := ledgertest.Genesis(t, doc)

				nodes := make([]*p2ptest.Node, len(line)+1)
				for i := range slices.Backward(nodes) {
					o := p2p.Options{Alone: true}
					if i < len(line) {
						o.Peers = []peer.AddrInfo{nodes[i+1].Info()}
						if line[i].linked {
							o.Links = o.Peers
						}
					}
					nodes[i] = sim.Start(g, string(rune('a'+i)), o)
				}
				time.Sleep(time.Minute) // of fake time, for the links and the gossip mesh
				nodes[0].Put(t, 1)
				p2ptest.Agree(t, nodes, 1)

				for i, want := range line {
					n := nodes[i+1]
					e, err := n.Store.Get(t.Context(), store.Ref{Origin: ledgertest.Origin("a")})
					must(t, err)
					got := step{linked: want.linked, route: e.Route}
					if e.HopsKnown(ledgertest.Origin(n.Name)) {
						got.hops = e.Hops
					}
					if got != want {
						t.Errorf("node %s: got %+v, want %+v", n.Name, got, want)
					}
					if want.route == store.BySync && nodes[i].Links()[0].NotSent != 1 {
						t.Errorf("link to %s: %+v, want one entry not sent", n.Name, nodes[i].Links())
					}
				}
			})
		})
	}
}
