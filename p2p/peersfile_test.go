package p2p

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger/ledgertest"
)

// A node that has no neighbours yet saves the previous run's peers again. It must not reorder them
// in memory, because discover is reading them at that time.
func TestSavePeersWithoutNeighbours(t *testing.T) {
	t.Parallel()
	ids := func(peers []peer.AddrInfo) (all []peer.ID) {
		for _, p := range peers {
			all = append(all, p.ID)
		}
		return all
	}
	a, b := ledgertest.Origin("a").PeerID(), ledgertest.Origin("b").PeerID()
	low, high := min(a, b), max(a, b)
	name := filepath.Join(t.TempDir(), "peers.json")
	if err := UpdatePeersFile(name, nil, []peer.AddrInfo{{ID: high}, {ID: low}}); err != nil {
		t.Fatal(err)
	}
	n := &Network{o: Options{PeersFile: name}, parties: new(parties), routes: new(routes)}
	n.loadPeers()
	n.savePeers()

	if got, want := ids(n.savedPeers), []peer.ID{high, low}; !slices.Equal(got, want) {
		t.Errorf("the peers in memory are %v, want %v", got, want)
	}
	file, err := readPeersFile(name)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := ids(file.Peers), []peer.ID{low, high}; !slices.Equal(got, want) {
		t.Errorf("the peers in the file are %v, want %v", got, want)
	}
}
