package health_test

import (
	"slices"
	"testing"

	"pyvnode/ledger/ledgertest"
	"pyvnode/node/core/health"
	"pyvnode/p2p/netstatus"
)

func TestPeerListAddrs(t *testing.T) {
	t.Parallel()
	id := ledgertest.Origin("club").PeerID()
	loopback := "/ip4/127.0.0.1/tcp/4711/p2p/" + id.String()
	port := "/ip4/192.0.2.1/tcp/4711/p2p/" + id.String()
	tunnel := "/dns/vote.example.org/tcp/443/tls/ws/p2p/" + id.String()

	for _, c := range []struct {
		kind         health.AddressKind
		listen, want []string
	}{
		{health.AddressProxy, []string{loopback}, []string{tunnel, loopback}},
		{health.AddressOwn, []string{port, loopback}, []string{port, tunnel}},
		{health.AddressVia, []string{port, loopback}, []string{port}},
		{health.AddressSeparate, []string{loopback}, []string{loopback}},
	} {
		s := &health.Status{
			Overview: netstatus.Overview{ID: id, Listen: c.listen},
			Address:  &health.Address{Kind: c.kind, URL: "https://vote.example.org"},
		}
		if got := s.PeerListAddrs(nil); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", c.kind, got, c.want)
		}
	}
}
