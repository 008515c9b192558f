package p2p_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger/ledgertest"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
	"pyvnode/p2p/p2ptest"
)

// TestBacklog checks that a node remembers the entries that a party reported and never sent, after
// the party has left and across a restart, and that a stranger's report does not count.
func TestBacklog(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	history := ledgertest.NewNetwork(t, g)
	for range 5 {
		history.Put("bob")
	}
	full := p2ptest.Start(t, g, "reader", p2p.Options{})
	_, err := full.Store.Ingest(t.Context(), history.Entries...)
	must(t, err)

	file := filepath.Join(t.TempDir(), "backlog.json")
	must(t, netstatus.MarkNeverSynced(file))
	alice := p2ptest.Start(t, g, "alice", p2p.Options{BacklogFile: file})
	wantStored := func(want netstatus.Backlog) {
		t.Helper()
		if got, err := netstatus.ReadBacklog(file, alice.Store.Frontier()); err != nil || got != want {
			t.Fatalf("stored backlog = %+v, %v; want %+v", got, err, want)
		}
	}
	reportAndLeave := func(name string) {
		a := (&hostile{genesis: g, victim: alice}).attacker(t, name)
		a.rows = full.Store.Frontier()
		a.serves()
		a.connect(t)
		for kind := range a.asked {
			if kind == p2p.FramePull {
				break
			}
		}
		a.leave(t)
	}
	wantStored(netstatus.Backlog{NeverSynced: true})

	reportAndLeave("stranger")
	wantStored(netstatus.Backlog{})

	reportAndLeave("bob")
	bob := ledgertest.Origin("bob").PeerID()
	wantStored(netstatus.Backlog{Missing: 5, Peer: bob})

	restarted := p2ptest.Start(t, g, "alice", p2p.Options{BacklogFile: file})
	if s := restarted.Overview(); s.Missing != 5 || s.MissingFrom != bob || !s.Stalled {
		t.Errorf("after a restart: %+v", s)
	}

	_, err = alice.Store.Ingest(t.Context(), history.Entries[:3]...)
	must(t, err)
	wantStored(netstatus.Backlog{Missing: 2, Peer: bob})

	must(t, alice.Host().Connect(t.Context(), full.Info()))
	p2ptest.WaitFor(t, "the backlog file to be removed", []*p2ptest.Node{alice}, func() bool {
		_, err := os.Stat(file)
		return os.IsNotExist(err)
	})
}

// TestOtherNetwork checks that a peer of another network is reported as such, and that it does not
// ban a node that then joins the right network.
func TestOtherNetwork(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice"))
	alice := p2ptest.Start(t, g, "alice", p2p.Options{DropTime: time.Hour})
	alice.Put(t, 1)
	options := p2p.Options{Peers: []peer.AddrInfo{alice.Info()}}

	// A vacant node keeps the connection, so it is alice who ends it.
	vacant := options
	vacant.MayJoin = func() bool { return true }
	wrong := p2ptest.Start(t, ledgertest.Genesis(t, ledgertest.Doc("bob")), "bob", vacant)
	p2ptest.WaitFor(t, "alice to disconnect", []*p2ptest.Node{wrong}, func() bool {
		p := wrong.Peers()
		return len(p) == 1 && p[0].Since.IsZero() && p[0].Network == g.Network() && strings.Contains(p[0].LastError, "another network")
	})
	p2ptest.Cut(wrong)

	p2ptest.Agree(t, []*p2ptest.Node{alice, p2ptest.Start(t, g, "bob", options)}, 1)
}
