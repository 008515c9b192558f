package p2p_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	circuit "github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/proto"
	"github.com/libp2p/go-libp2p/p2p/protocol/identify"

	"pyvnode/ledger/ledgertest"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
	"pyvnode/p2p/p2ptest"
	"pyvnode/p2p/tunnel"
)

// tunnelTo serves a node's tunnel, for which all clients come from one IP address.
func tunnelTo(t *testing.T, n *p2ptest.Node, client string) peer.AddrInfo {
	server := httptest.NewServer(n.Tunnel().Handler(http.NotFoundHandler(), func(*http.Request) netip.Addr {
		return netip.MustParseAddr(client)
	}))
	t.Cleanup(server.Close)

	u, err := url.Parse(server.URL)
	must(t, err)
	info, err := peer.AddrInfoFromString(tunnel.Addr(u, n.Host().ID()))
	must(t, err)
	return *info
}

func TestStrangerInTheTunnel(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("club"))
	club := p2ptest.Start(t, g, "club", p2p.Options{Alone: true})
	club.Host().SetStreamHandler(p2p.CastProtocolID, func(s network.Stream) { _ = s.Close() })
	club.Put(t, 1)

	address := tunnelTo(t, club, "127.0.0.1")
	auditor := p2ptest.Start(t, g, "auditor", p2p.Options{Peers: []peer.AddrInfo{address}})
	both := []*p2ptest.Node{club, auditor}
	p2ptest.Agree(t, both, 1)
	club.Put(t, 2)
	p2ptest.Agree(t, both, 2)
	p2ptest.WaitFor(t, "the exchange of addresses", both, func() bool { return auditor.Peers()[0].Ahead != nil })

	if from := club.Peers()[0].Addr; strings.Contains(from, "127.0.0.1") {
		t.Errorf("a tunnelled peer counts as loopback: %s", from)
	}
	if known := slices.Concat(auditor.Host().Peerstore().Addrs(address.ID), auditor.PartyAddrs(address.ID)); len(known) != 1 {
		t.Errorf("the stranger knows the addresses %v", known)
	}
	if all := strings.Join(club.Addrs(), " "); strings.Contains(all, "/ws") {
		t.Errorf("the node advertises %s", all)
	}

	for _, name := range []protocol.ID{p2p.CastProtocolID, p2p.LinkProtocolID, circuit.ProtoIDv2Hop} {
		if offered, _ := auditor.Host().Peerstore().SupportsProtocols(address.ID, name); len(offered) > 0 {
			t.Errorf("%s is offered", name)
		}
		s, err := auditor.Host().NewStream(t.Context(), address.ID, name)
		if err == nil {
			_ = s.CloseWrite()
			_, err = io.ReadAll(s)
		}
		if err == nil {
			t.Errorf("%s is served", name)
		}
	}
	if _, err := club.Host().NewStream(t.Context(), auditor.Host().ID(), identify.IDPush); err == nil {
		t.Error("the node can push its addresses to the stranger")
	}
}

func TestPartyBehindATunnel(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("office", "partner"))
	listed := peer.AddrInfo{ID: ledgertest.Origin("listed").PeerID()}
	office := p2ptest.Start(t, g, "office", p2p.Options{Alone: true, Peers: []peer.AddrInfo{listed}})
	viaTunnel := []peer.AddrInfo{tunnelTo(t, office, "127.0.0.1")}

	// The partner has no address, so only a circuit leads to it.
	partner := p2ptest.Start(t, g, "partner", p2p.Options{Peers: viaTunnel, Listen: []string{}}).Host().ID()

	stranger := p2ptest.Start(t, g, "stranger", p2p.Options{Peers: viaTunnel})
	p2ptest.WaitFor(t, "the cause", []*p2ptest.Node{office, stranger}, func() bool {
		stranger.CompareWithAll()
		return stranger.TunnelGateway(partner) == office.Host().ID()
	})

	auditor := p2ptest.Start(t, g, "listed", p2p.Options{Peers: viaTunnel})
	p2ptest.WaitFor(t, "a circuit", []*p2ptest.Node{office, auditor}, func() bool {
		auditor.CompareWithAll()
		return slices.ContainsFunc(auditor.Peers(), func(p netstatus.PeerInfo) bool {
			return p.ID == partner && p.Via == office.Host().ID()
		})
	})
}

func TestTunnelLimitsEachClient(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("club"))
	club := p2ptest.Start(t, g, "club", p2p.Options{Alone: true, VisitorLimits: p2p.VisitorLimits{All: 8, Rate: 0.001}})
	client, err := p2p.NewClientHost()
	must(t, err)
	t.Cleanup(func() { _ = client.Close() })

	greedy := tunnelTo(t, club, "192.0.2.1")
	for i := 0; client.Connect(t.Context(), greedy) == nil; i++ {
		if i > p2p.ConnHigh {
			t.Fatal("one address is not limited")
		}
		must(t, client.Network().ClosePeer(greedy.ID))
	}
	if !p2p.IsListening(t.Context(), tunnelTo(t, club, "192.0.2.2")) {
		t.Error("another address is refused too")
	}
}

func TestMovedTunnel(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("club"))
	club := p2ptest.Start(t, g, "club", p2p.Options{Alone: true})

	plain := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(plain.Close)
	u, err := url.Parse(plain.URL)
	must(t, err)
	dead, err := peer.AddrInfoFromString(tunnel.Addr(u, club.Host().ID()))
	must(t, err)

	auditor := p2ptest.Start(t, g, "auditor", p2p.Options{Peers: []peer.AddrInfo{*dead}})
	both := []*p2ptest.Node{club, auditor}
	p2ptest.WaitFor(t, "the cause of the failure", both, func() bool {
		return strings.Contains(auditor.Peers()[0].LastError, "does not pass on WebSocket upgrades")
	})

	moved := tunnelTo(t, club, "127.0.0.1")
	auditor.AddPeers([]peer.AddrInfo{moved})
	p2ptest.WaitFor(t, "the new address", both, func() bool {
		return slices.ContainsFunc(auditor.Peers(), func(p netstatus.PeerInfo) bool { return p.Listen == moved.Addrs[0].String() })
	})
}

func TestObserverFetchesFilesThroughTheTunnel(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("club"))
	club := p2ptest.Start(t, g, "club", p2p.Options{Alone: true})
	club.Host().SetStreamHandler(p2p.FileProtocolID, func(s network.Stream) {
		_, _ = io.WriteString(s, "a scan")
		_ = s.Close()
	})
	club.Put(t, 1)

	address := tunnelTo(t, club, "127.0.0.1")
	auditor := p2ptest.Start(t, g, "auditor", p2p.Options{Peers: []peer.AddrInfo{address}})
	p2ptest.Agree(t, []*p2ptest.Node{club, auditor}, 1)

	s, err := auditor.Host().NewStream(t.Context(), address.ID, p2p.FileProtocolID)
	must(t, err)
	if got, err := io.ReadAll(s); string(got) != "a scan" {
		t.Errorf("the observer gets %q, %v", got, err)
	}
}
