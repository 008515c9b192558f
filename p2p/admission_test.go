package p2p_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	ma "github.com/multiformats/go-multiaddr"

	"pyvnode/ledger/ledgertest"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
	"pyvnode/p2p/p2ptest"
)

// TestPlaces: strangers have so many places and not one more, each for a while; parties have theirs
// besides, and who is no node takes none.
func TestPlaces(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sim := p2ptest.NewSim(t, 1)
		t.Cleanup(sim.Close)
		g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
		node := sim.Start(g, "alice", p2p.Options{Alone: true, VisitorLimits: p2p.VisitorLimits{All: 4}})
		come := func(name string, speaks bool) host.Host {
			h := sim.Host(name, ledgertest.Key(name))
			t.Cleanup(func() { _ = h.Close() })
			if speaks {
				h.SetStreamHandler(p2p.SyncProtocolID, func(s network.Stream) { _ = s.Reset() })
			}
			must(t, h.Connect(t.Context(), sim.Info("alice")))
			time.Sleep(time.Second)
			return h
		}
		there := func(h host.Host) bool { return node.Host().Network().Connectedness(h.ID()) == network.Connected }
		hasSlot := func(h host.Host) bool {
			return slices.ContainsFunc(node.Peers(), func(p netstatus.PeerInfo) bool { return p.ID == h.ID() })
		}
		peers := func(want int) {
			t.Helper()
			if got := node.Overview().Peers; got != want {
				t.Errorf("%d neighbours, want %d", got, want)
			}
		}
		first := come("stranger", true)
		for i := range p2p.ConnHigh - 1 {
			come("stranger"+string(rune('A'+i)), true)
		}
		peers(p2p.ConnHigh)
		if late := come("late", true); !there(late) || hasSlot(late) || !hasSlot(first) {
			t.Error("the newcomer does not wait for its turn")
		}
		peers(p2p.ConnHigh)
		if bob := come("bob", true); !hasSlot(bob) {
			t.Error("a party has no place")
		}
		peers(p2p.ConnHigh + 1)

		var visitors []host.Host
		for _, name := range []string{"v1", "v2", "v3", "v4", "v5", "v6"} {
			visitors = append(visitors, come(name, false))
		}
		for i, v := range visitors {
			if there(v) != (i >= 2) {
				t.Errorf("visitor %d is there: %v", i, there(v))
			}
		}
		peers(p2p.ConnHigh + 1)

		time.Sleep(time.Minute)
		if next := come("next", true); !hasSlot(next) || hasSlot(first) || !there(first) {
			t.Error("after a minute nobody made room")
		}
		peers(p2p.ConnHigh + 1)
	})
}

func TestAddressOf(t *testing.T) {
	t.Parallel()
	of := func(text string) p2p.AddressGroup { return p2p.RemoteAddressGroup(conn{addr: ma.StringCast(text)}) }
	if of("/ip4/192.0.2.1/tcp/1") != of("/ip4/192.0.2.1/udp/9/quic-v1") || of("/ip4/192.0.2.1/tcp/1") == of("/ip4/192.0.2.2/tcp/1") {
		t.Error("IPv4 addresses are not limited one by one")
	}
	if of("/ip6/2001:db8::1/tcp/1") != of("/ip6/2001:db8::ffff:1/tcp/1") || of("/ip6/2001:db8::1/tcp/1") == of("/ip6/2001:db8:0:1::1/tcp/1") {
		t.Error("IPv6 addresses are not limited by networks of 64 bits")
	}
	if of("/ip6/::ffff:192.0.2.1/tcp/1") != of("/ip4/192.0.2.1/tcp/1") {
		t.Error("an IPv4 address in IPv6 is another one")
	}
	if of("/dns4/example.org/tcp/1") != (p2p.AddressGroup{}) {
		t.Error("a name is an address")
	}
}

// conn is a connection from an address.
type conn struct {
	network.Conn
	addr ma.Multiaddr
}

func (c conn) RemoteMultiaddr() ma.Multiaddr { return c.addr }
