package p2p

import (
	"cmp"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"pyvnode/p2p/relay"
	"pyvnode/p2p/tunnel"
)

// virtualInterfaces are the name prefixes of bridges to containers and virtual machines, which other
// machines cannot reach.
var virtualInterfaces = []string{"docker", "br-", "veth", "virbr", "cni", "podman", "lxcbr", "lxdbr", "flannel", "vmnet", "vboxnet"}

// machineIPs returns the addresses of the machine's active interfaces. Those of virtual interfaces are
// left out unless the machine has no others.
func machineIPs() []netip.Addr {
	interfaces, _ := net.Interfaces() // without the list, the machine looks offline
	var ips, virtual []netip.Addr
	for _, i := range interfaces {
		if i.Flags&net.FlagUp == 0 {
			continue
		}
		list := &ips
		if slices.ContainsFunc(virtualInterfaces, func(prefix string) bool { return strings.HasPrefix(i.Name, prefix) }) {
			list = &virtual
		}
		addrs, _ := i.Addrs()
		for _, a := range addrs {
			if prefix, err := netip.ParsePrefix(a.String()); err == nil && !prefix.Addr().IsLinkLocalUnicast() {
				*list = append(*list, prefix.Addr())
			}
		}
	}
	if !slices.ContainsFunc(ips, netip.Addr.IsGlobalUnicast) {
		ips = append(ips, virtual...)
	}
	return ips
}

// listenAddrs returns the addresses of the host's own ports.
func listenAddrs(h host.Host) []ma.Multiaddr {
	return slices.DeleteFunc(h.Network().ListenAddresses(), func(a ma.Multiaddr) bool {
		return relay.IsCircuit(a) || tunnel.IsLocalAddr(a)
	})
}

// localAddrs returns the host's listening addresses, with wildcards replaced by the given IP
// addresses. libp2p's own list is up to a minute old.
func localAddrs(h host.Host, ips []netip.Addr) (all []ma.Multiaddr) {
	listening := listenAddrs(h)
	slices.SortFunc(listening, ma.Multiaddr.Compare)
	for _, listen := range listening {
		if !manet.IsIPUnspecified(listen) {
			all = append(all, listen)
			continue
		}
		for _, ip := range ips {
			if first, err := manet.FromIP(ip.AsSlice()); err == nil && first[0].Code() == listen[0].Code() {
				all = append(all, slices.Concat(first, listen[1:]))
			}
		}
	}
	return all
}

// bestFirst orders addresses by how many others can reach them, and removes duplicates. The order
// matters because invitations and party records keep only the first few.
func bestFirst(announced, others []ma.Multiaddr) (all []ma.Multiaddr) {
	rank := func(a ma.Multiaddr) int {
		switch {
		case manet.IsIPLoopback(a):
			return 4
		case relay.IsCircuit(a):
			return 1
		case manet.IsPublicAddr(a) && a[0].Code() == ma.P_IP4:
			return 0
		case manet.IsPublicAddr(a): // many networks cannot reach IPv6, and home routers block it inbound
			return 2
		}
		return 3
	}
	others = slices.SortedStableFunc(slices.Values(others), func(a, b ma.Multiaddr) int { return cmp.Compare(rank(a), rank(b)) })
	for _, a := range slices.Concat(announced, others) {
		if !slices.ContainsFunc(all, a.Equal) {
			all = append(all, a)
		}
	}
	return all
}

// directAddrs returns the addresses at which a host can be dialled without a relay, best first.
func directAddrs(h host.Host, announced []ma.Multiaddr, ips []netip.Addr) []ma.Multiaddr {
	// Port mappings, and addresses that several peers have observed.
	outside := slices.DeleteFunc(h.Addrs(), func(a ma.Multiaddr) bool { return !manet.IsPublicAddr(a) })
	return bestFirst(announced, slices.Concat(localAddrs(h, ips), outside))
}

// addrs returns the addresses at which this node can be dialled, best first.
func (n *Network) addrs() []ma.Multiaddr {
	direct := directAddrs(n.host, n.announced, n.machine.currentIPs())
	return bestFirst(n.announced, slices.Concat(direct, n.relays.circuitAddrs(slices.ContainsFunc(direct, manet.IsPublicAddr))))
}

// Addrs returns this node's dialable addresses, best first, each ending in its peer ID.
func (n *Network) Addrs() []string { return withID(n.addrs(), n.host.ID()) }

func withID(addrs []ma.Multiaddr, id peer.ID) (texts []string) {
	for _, a := range addrs {
		texts = append(texts, a.String()+"/p2p/"+id.String())
	}
	return texts
}
