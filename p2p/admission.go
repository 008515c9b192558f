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

// Connection admission distinguishes three classes of peer. Configured peers and the parties named
// in the genesis document always have a slot. Up to [connHigh] other nodes become neighbours. All
// remaining peers are visitors: short-lived clients, such as voters' programs, and peers that have
// not yet announced their protocols. Visitors have their own slots, so no class can crowd out
// another.
//
// Many clients can share one IP address, so the per-address limit is generous. When slots run out,
// connections are evicted from the address that has the most.

// Visits limits visitor connections.
type Visits struct {
	All, Address int     // concurrent connections, in total and per address
	Rate         float64 // new connections per second per address
	Burst        int     // burst size for Rate
}

// Address identifies a group of clients that share their limits: an IPv4 address, an IPv6 /64
// network, or all clients without an address.
type Address netip.Prefix

// AddressOf returns the Address of the remote end of c.
func AddressOf(c network.Conn) Address {
	ip, err := manet.ToIP(c.RemoteMultiaddr())
	if err != nil {
		return Address{}
	}
	a, _ := netip.AddrFromSlice(ip)
	return AddressIn(a)
}

// AddressIn returns the Address that contains a.
func AddressIn(a netip.Addr) Address {
	bits := addressBits6
	if a = a.Unmap(); a.Is4() {
		bits = 32
	}
	p, _ := a.Prefix(bits)
	return Address(p)
}

const addressBits6 = 64

// resources returns the libp2p resource manager. The default limits are unsuitable: they scale with
// the machine's memory and allow only 8 connections per address.
func resources(v Visits, known int) (network.ResourceManager, error) {
	conns := connHigh + v.All + peerConns*known
	ofPeer := rcmgr.ResourceLimits{
		Conns: peerConns, ConnsInbound: peerConns, ConnsOutbound: peerConns,
		Streams: peerAllStreams, StreamsInbound: peerAllStreams, StreamsOutbound: peerAllStreams, Memory: peerWindows,
	}
	limits := rcmgr.PartialLimitConfig{
		System: rcmgr.ResourceLimits{
			Conns: rcmgr.LimitVal(conns + handshakes), ConnsInbound: rcmgr.LimitVal(conns + handshakes),
			Streams: rcmgr.LimitVal(connStreams * conns), StreamsInbound: rcmgr.LimitVal(connStreams * conns), Memory: allWindows,
		},
		Transient:   rcmgr.ResourceLimits{Conns: handshakes, ConnsInbound: handshakes, Memory: allWindows},
		PeerDefault: ofPeer,
	}.Build(rcmgr.InfiniteLimits)
	address := connHigh + v.Address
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

// findSlot reports whether the node can become a neighbour. If all slots are taken, it evicts the
// oldest neighbour of the address that has the most. A neighbour is safe from eviction for
// [minStay], unless its address exceeds its fair share. The caller holds mu.
func (n *Network) findSlot(id peer.ID) bool {
	if n.known[id] {
		return true
	}
	type stranger struct {
		id    peer.ID
		from  Address
		since time.Time
	}
	var all []stranger
	from := map[Address]int{}
	for _, b := range n.neighbours {
		if !n.known[b.id] {
			s := stranger{b.id, n.addressOf(b.id), b.since}
			from[s.from]++
			all = append(all, s)
		}
	}
	if len(all) < connHigh {
		return true
	}
	first := slices.MinFunc(all, func(a, b stranger) int {
		return cmp.Or(cmp.Compare(from[b.from], from[a.from]), a.since.Compare(b.since))
	})
	if time.Since(first.since) < minStay && from[first.from] <= from[n.addressOf(id)]+1 {
		return false
	}
	n.forget(first.id)
	n.disconnect(first.id)
	return true
}

func (n *Network) addressOf(id peer.ID) Address {
	if conns := n.host.Network().ConnsToPeer(id); len(conns) > 0 {
		return AddressOf(conns[0])
	}
	return Address{}
}

// disconnect closes the connections to a peer for which there is no slot.
func (n *Network) disconnect(id peer.ID) {
	for _, c := range n.host.Network().ConnsToPeer(id) {
		n.running.Go(func() { _ = c.CloseWithError(network.ConnResourceLimitExceeded) })
	}
}

// evictVisitors closes visitor connections above the limit. It picks from the address with the most
// connections, preferring idle connections and then older ones.
func (n *Network) evictVisitors() {
	var all []network.Conn
	from := map[Address]int{}
	for _, c := range n.host.Network().Conns() {
		if id := c.RemotePeer(); !n.known[id] && n.neighbour(id) == nil && !n.relays.has(id) {
			all = append(all, c)
			from[AddressOf(c)]++
		}
	}
	for len(all) > n.o.Visits.All {
		first := 0
		for i, c := range all {
			if n.evictsBefore(c, all[first], from) {
				first = i
			}
		}
		c := all[first]
		from[AddressOf(c)]--
		all = slices.Delete(all, first, first+1)
		n.running.Go(func() { _ = c.CloseWithError(network.ConnResourceLimitExceeded) })
	}
}

// evictsBefore reports whether a should be evicted before b.
func (n *Network) evictsBefore(a, b network.Conn, from map[Address]int) bool {
	asks := func(c network.Conn) int { return min(len(c.GetStreams()), 1) }
	return cmp.Or(cmp.Compare(from[AddressOf(b)], from[AddressOf(a)]), cmp.Compare(asks(a), asks(b)), a.Stat().Opened.Compare(b.Stat().Opened)) < 0
}
