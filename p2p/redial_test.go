package p2p_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger/ledgertest"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
	"pyvnode/p2p/p2ptest"
)

func TestObserverReachesPartiesThroughAParty(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("founder", "north"))
	founder := p2ptest.Start(t, g, "founder", p2p.Options{})
	peers := []peer.AddrInfo{founder.Info()}
	north := p2ptest.Start(t, g, "north", p2p.Options{Peers: peers, Listen: []string{}})
	auditor := p2ptest.Start(t, g, "auditor", p2p.Options{Peers: peers, Listen: []string{}})

	p2ptest.WaitFor(t, "an answer from north", []*p2ptest.Node{founder, north, auditor}, func() bool {
		auditor.CompareWithAll()
		return slices.ContainsFunc(auditor.Peers(), func(p netstatus.PeerInfo) bool {
			return p.ID == north.Host().ID() && p.Agrees && p.Via == founder.Host().ID()
		})
	})
	if all := strings.Join(north.Addrs(), " "); all != "" {
		t.Errorf("north advertises %s", all)
	}
}
