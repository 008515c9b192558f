package p2p_test

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"

	"pyvnode/ledger/ledgertest"
	"pyvnode/p2p"
	"pyvnode/p2p/p2ptest"
)

// meetRelease connects a node that has one record to a node that also lists some protocols, and lacks others.
func meetRelease(t *testing.T, lists, lacks []protocol.ID) (current, other *p2ptest.Node) {
	sim := p2ptest.NewSim(t, 1)
	t.Cleanup(sim.Close)
	g := ledgertest.Genesis(t, ledgertest.Doc("current", "other"))
	current = sim.Start(g, "current", p2p.Options{Alone: true})
	current.Put(t, 1)

	other = sim.Start(g, "other", p2p.Options{Alone: true})
	for _, name := range lists {
		other.Host().SetStreamHandler(name, func(s network.Stream) { _ = s.Reset() })
	}
	for _, name := range lacks {
		other.Host().RemoveStreamHandler(name)
	}
	must(t, other.Host().Connect(t.Context(), current.Info()))
	return current, other
}

func TestOnlyReleasesBeforeThePreviousAreRefused(t *testing.T) {
	const sync1 = "/pyvnode/sync/1"
	for name, c := range map[string]struct {
		lists, lacks []protocol.ID
		tooOld       bool
	}{
		"this release, without files": {lists: []protocol.ID{p2p.CastProtocolID, p2p.AddressProtocolID}},
		"0.9.0":                       {lists: []protocol.ID{sync1, p2p.CastProtocolID, p2p.AddressProtocolID, p2p.FileProtocolID}},
		"0.9.0, while it starts":      {lists: []protocol.ID{sync1, p2p.CastProtocolID}},
		"0.9.0, which only syncs":     {lists: []protocol.ID{sync1, p2p.AddressProtocolID}},
		"0.8.0":                       {lists: []protocol.ID{sync1, p2p.CastProtocolID, p2p.AddressProtocolID}, tooOld: true},
		"0.1.0":                       {lists: []protocol.ID{sync1}, lacks: []protocol.ID{p2p.Ballots5ProtocolID}, tooOld: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				current, other := meetRelease(t, c.lists, c.lacks)
				time.Sleep(time.Minute) // of the bubble's clock

				isReported := slices.Equal(current.Overview().TooOld, []peer.ID{other.Host().ID()})
				isTold := strings.Contains(other.Peers()[0].LastError, "upgrade pyvnode on your side")
				hasRecord := len(other.Store.Frontier()) > 0
				if isReported != c.tooOld || isTold != c.tooOld || hasRecord == c.tooOld {
					t.Errorf("reported as too old: %v; told to upgrade: %v; has the record: %v", isReported, isTold, hasRecord)
				}
			})
		})
	}
}

func TestNodeOfALaterReleaseIsReportedAsTooNew(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		current, other := meetRelease(t, []protocol.ID{"/pyvnode/sync/99"}, []protocol.ID{p2p.SyncProtocolID, p2p.PackedSyncProtocolID, p2p.RunsSyncProtocolID})
		time.Sleep(time.Minute) // of the bubble's clock
		if got := current.Overview().TooNew; !slices.Equal(got, []peer.ID{other.Host().ID()}) {
			t.Errorf("too new: %v", got)
		}
	})
}
