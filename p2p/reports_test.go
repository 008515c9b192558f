package p2p_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger/ledgertest"
	"pyvnode/p2p"
	"pyvnode/p2p/p2ptest"
)

func TestReportsFollowPartiesAndOutlastTheirConnections(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := p2ptest.NewSim(t, 1)
		t.Cleanup(sim.Close)
		g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob", "carol"))
		alice := sim.Start(g, "alice", p2p.Options{Alone: true})
		dialAlice := p2p.Options{Alone: true, Peers: []peer.AddrInfo{alice.Info()}}
		bob := sim.Start(g, "bob", dialAlice)
		sim.Start(g, "observer", dialAlice)

		expect := func(when string, want uint64) {
			t.Helper()
			time.Sleep(5 * time.Second) // much less than the interval of idle comparisons
			reports := alice.FrontierReports()
			report, ok := reports[ledgertest.Origin("bob").PeerID()]
			row, _ := report.Frontier.Row(ledgertest.Origin("alice"))
			if !ok || len(reports) != 1 || row.Size() != want {
				t.Errorf("%s: the reports are %v; want only bob's, with %d entries", when, reports, want)
			}
		}

		expect("with empty ledgers", 0)
		alice.Put(t, 1)
		alice.Put(t, 2)
		expect("after alice has written", 2)
		must(t, bob.Close())
		alice.Put(t, 3)
		expect("after bob has stopped", 2)
	})
}
