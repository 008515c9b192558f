package p2p

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	rcmgr "github.com/libp2p/go-libp2p/p2p/host/resource-manager"
	"github.com/libp2p/go-libp2p/x/rate"
	manet "github.com/multiformats/go-multiaddr/net"
)

// Connection admission distinguishes four classes of peer. Configured peers and the parties named
// in the genesis document always have a slot. Up to [connHigh] other nodes become neighbours, and
// [maxWaiting] more wait for a slot (see slots.go). All remaining peers are visitors: short-lived
// clients, such as voters' programs, and peers that have not yet announced their protocols. Each class
// has its own limit, so none can crowd out another.
//
// Many clients can share one IP address, so the per-address limit is generous. When slots run out,
// connections are evicted from the address that has the most.

// VisitorLimits limits visitor connections.
type VisitorLimits struct {
	All, Address int     // concurrent connections, in total and per address
	Rate         float64 // new connections per second per address
	Burst        int     // burst size for Rate
}

// AddressGroup identifies a group of clients that share their limits: an IPv4 address, an IPv6 /64
// network, or all clients without an address.
type AddressGroup netip.Prefix

// RemoteAddressGroup returns the AddressGroup of the remote end of c.
func RemoteAddressGroup(c network.Conn) AddressGroup {
	ip, err := manet.ToIP(c.RemoteMultiaddr())
	if err != nil {
		return AddressGroup{}
	}
	a, _ := netip.AddrFromSlice(ip)
	return AddressGroupOf(a)
}

// AddressGroupOf returns the AddressGroup that contains a.
func AddressGroupOf(a netip.Addr) AddressGroup {
	bits := addressBits6
	if a = a.Unmap(); a.Is4() {
		bits = 32
	}
	p, _ := a.Prefix(bits)
	return AddressGroup(p)
}

const addressBits6 = 64

// resources returns the libp2p resource manager. The default limits are unsuitable: they scale with
// the machine's memory and allow only 8 connections per address.
func resources(v VisitorLimits, known int) (network.ResourceManager, error) {
	conns := connHigh + maxWaiting + v.All + peerConns*known
	address := connHigh + v.Address
	handshakes := handshakeShare * address

	ofPeer := rcmgr.ResourceLimits{
		Conns: peerConns, ConnsInbound: peerConns, ConnsOutbound: peerConns,
		Streams: peerAllStreams, StreamsInbound: peerAllStreams, StreamsOutbound: peerAllStreams, Memory: peerWindows,
	}
	limits := rcmgr.PartialLimitConfig{
		System: rcmgr.ResourceLimits{
			Conns: rcmgr.LimitVal(conns + handshakes), ConnsInbound: rcmgr.LimitVal(conns + handshakes),
			Streams: rcmgr.LimitVal(connStreams * conns), StreamsInbound: rcmgr.LimitVal(connStreams * conns), Memory: allWindows,
		},
		Transient:   rcmgr.ResourceLimits{Conns: rcmgr.LimitVal(handshakes), ConnsInbound: rcmgr.LimitVal(handshakes), Memory: allWindows},
		PeerDefault: ofPeer,
	}.Build(rcmgr.InfiniteLimits)
	of := func(bits int) ([]rcmgr.ConnLimitPerSubnet, []rate.SubnetLimit) {
		return []rcmgr.ConnLimitPerSubnet{{PrefixLength: bits, ConnCount: address}},
			[]rate.SubnetLimit{{PrefixLength: bits, Limit: rate.Limit{RPS: v.Rate, Burst: connHigh + v.Burst}}}
	}
	conns4, rate4 := of(32)
	conns6, rate6 := of(addressBits6)
	var here []rate.PrefixLimit // exempt from rate limiting
	for _, l := range slices.Concat(rcmgr.DefaultNetworkPrefixLimitV4, rcmgr.DefaultNetworkPrefixLimitV6) {
		here = append(here, rate.PrefixLimit{Prefix: l.Network})
	}
	return rcmgr.NewResourceManager(rcmgr.NewFixedLimiter(limits), rcmgr.WithLimitPerSubnet(conns4, conns6),
		rcmgr.WithConnRateLimiters(&rate.Limiter{
			NetworkPrefixLimits: here,
			SubnetRateLimiter:   rate.SubnetLimiter{IPv4SubnetLimits: rate4, IPv6SubnetLimits: rate6, GracePeriod: time.Minute},
		}))
}

// isNode reports whether the peer has announced any version of the sync protocol.
func (n *Network) isNode(id peer.ID) bool {
	protocols, err := n.host.Peerstore().GetProtocols(id)
	return err == nil && slices.ContainsFunc(protocols, func(p protocol.ID) bool { return syncVersion(p) > 0 })
}

// evictVisitors closes the connections of visitors and of waiting nodes that are above their limits.
func (n *Network) evictVisitors() {
	var visitors, waiting []network.Conn
	for _, c := range n.host.Network().Conns() {
		switch id := c.RemotePeer(); {
		case n.known[id], n.neighbour(id) != nil, n.relays.has(id):
		case n.isWaiting(id):
			waiting = append(waiting, c)
		default:
			visitors = append(visitors, c)
		}
	}

	n.evictAbove(n.o.VisitorLimits.All, visitors)
	n.evictAbove(maxWaiting, waiting)
}

// evictAbove closes connections until at most limit are left. It picks from the address with the most
// connections, preferring idle connections and then older ones.
func (n *Network) evictAbove(limit int, all []network.Conn) {
	if len(all) <= limit {
		return
	}

	from := map[AddressGroup]int{}
	for _, c := range all {
		from[RemoteAddressGroup(c)]++
	}
	for len(all) > limit {
		first := 0
		for i, c := range all {
			if n.evictsBefore(c, all[first], from) {
				first = i
			}
		}
		c := all[first]
		from[RemoteAddressGroup(c)]--
		all = slices.Delete(all, first, first+1)
		n.running.Go(func() { _ = c.CloseWithError(network.ConnResourceLimitExceeded) })
	}
}

// evictsBefore reports whether a should be evicted before b.
func (n *Network) evictsBefore(a, b network.Conn, from map[AddressGroup]int) bool {
	asks := func(c network.Conn) int { return min(len(c.GetStreams()), 1) }
	return cmp.Or(cmp.Compare(from[RemoteAddressGroup(b)], from[RemoteAddressGroup(a)]), cmp.Compare(asks(a), asks(b)), a.Stat().Opened.Compare(b.Stat().Opened)) < 0
}
