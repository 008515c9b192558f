package p2p

import (
	"testing"

	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/record"
	ma "github.com/multiformats/go-multiaddr"

	"pyvnode/ledger/ledgertest"
)

func TestOnlyAPartyCanChangeItsAddress(t *testing.T) {
	t.Parallel()
	p := newParties(&Network{genesis: ledgertest.Genesis(t, ledgertest.Doc("north", "south"))})
	north := ledgertest.Origin("north").PeerID()
	offer := func(signer string, seq uint64, addr string) {
		key, err := crypto.UnmarshalEd25519PrivateKey(ledgertest.Key(signer))
		if err != nil {
			t.Fatal(err)
		}
		envelope, err := record.Seal(&peer.PeerRecord{PeerID: north, Seq: seq, Addrs: []ma.Multiaddr{ma.StringCast(addr)}}, key)
		if err != nil {
			t.Fatal(err)
		}
		raw, err := envelope.Marshal()
		if err != nil {
			t.Fatal(err)
		}
		p.take(raw)
	}

	const current = "/ip4/127.0.0.1/tcp/2"
	offer("north", 2, current)
	offer("north", 1, "/ip4/127.0.0.1/tcp/1") // replayed
	offer("south", 3, "/ip4/127.0.0.1/tcp/3") // forged

	if got := p.addrs(north); len(got) != 1 || got[0].String() != current {
		t.Errorf("north is at %v, want %s", got, current)
	}
}

// TestConnectionsAreEncrypted checks the security protocol that libp2p runs over TCP and, end to
// end, over relay circuits.
func TestConnectionsAreEncrypted(t *testing.T) {
	t.Parallel()
	start := func(name string) host.Host {
		h, _, err := newHost(&Options{Key: ledgertest.Key(name), Listen: []string{"/ip4/127.0.0.1/tcp/0"}}, 1, nil)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = h.Close() })
		return h
	}
	north, south := start("north"), start("south")

	if err := north.Connect(t.Context(), peer.AddrInfo{ID: south.ID(), Addrs: south.Addrs()}); err != nil {
		t.Fatal(err)
	}
	if got := north.Network().ConnsToPeer(south.ID())[0].ConnState().Security; got != "/noise" {
		t.Errorf("the connection is secured by %q, want Noise", got)
	}
}
