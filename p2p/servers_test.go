package p2p

import (
	"testing"

	"github.com/libp2p/go-libp2p/core/network"
	ma "github.com/multiformats/go-multiaddr"

	"pyvnode/ledger/ledgertest"
)

func TestDialBackAddrs(t *testing.T) {
	t.Parallel()
	const own = "/ip4/192.0.2.1/tcp/4711"
	circuit := own + "/p2p/" + ledgertest.Origin("relay").PeerID().String() + "/p2p-circuit"

	for _, c := range []struct {
		from, offered string
		dialled       bool
	}{
		{"/ip4/192.0.2.1/udp/50000/quic-v1", own, true},
		{own, "/ip4/192.0.2.1/udp/4711/quic-v1", true},
		{own, "/ip4/192.0.2.2/tcp/4711", false},
		{own, "/ip4/127.0.0.1/tcp/4711", false},
		{own, "/dns4/example.org/tcp/4711", false},
		{own, circuit, false},
		{circuit, own, false},
		{"/ip4/192.0.2.1/tcp/0/ws", own, false},
	} {
		if got := dialBackAddrs(ma.StringCast(c.from), []ma.Multiaddr{ma.StringCast(c.offered)}); (len(got) > 0) != c.dialled {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

type connFrom struct {
	network.Conn
	remote string
}

func (c connFrom) RemoteMultiaddr() ma.Multiaddr { return ma.StringCast(c.remote) }

func TestReferralsLeadNoCloserThanTheParty(t *testing.T) {
	t.Parallel()
	nearestFirst := []string{"/ip4/127.0.0.1/tcp/1", "/ip4/192.168.0.1/tcp/1", "/ip4/1.0.0.1/tcp/1"}
	for i, party := range nearestFirst {
		for j, observer := range nearestFirst {
			if got := mayRefer(ma.StringCast(observer), connFrom{remote: party}); got != (j >= i) {
				t.Errorf("from %s to %s: got %v", party, observer, got)
			}
		}
	}
}
