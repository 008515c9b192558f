package reach

import (
	"cmp"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/libp2p/go-netroute"
)

// virtualInterfaces are name prefixes of interfaces for containers, virtual machines and VPNs, which
// no phone in the room can reach.
var virtualInterfaces = []string{"docker", "br-", "veth", "virbr", "vmnet", "vmware", "vboxnet", "virtualbox", "lxc", "lxd", "cni", "podman", "tailscale", "zt", "wg"}

// localAddress is an address of one of this machine's interfaces.
type localAddress struct {
	ip    netip.Addr
	name  string
	flags net.Flags
}

func (a localAddress) isUp() bool {
	const up = net.FlagUp | net.FlagRunning
	return a.flags&up == up
}

func (a localAddress) isVirtual() bool {
	return slices.ContainsFunc(virtualInterfaces, func(prefix string) bool { return strings.HasPrefix(a.name, prefix) })
}

func localAddresses() (all []localAddress) {
	interfaces, _ := net.Interfaces() // on failure there are none to choose from
	for _, i := range interfaces {
		addrs, _ := i.Addrs()
		for _, a := range addrs {
			if p, err := netip.ParsePrefix(a.String()); err == nil {
				all = append(all, localAddress{p.Addr().Unmap(), strings.ToLower(i.Name), i.Flags})
			}
		}
	}
	return all
}

// findLAN returns the address at which phones on the same network reach this machine. It sends
// nothing.
func findLAN() (netip.Addr, bool) {
	var routed netip.Addr
	if routes, err := netroute.New(); err == nil {
		if _, _, source, err := routes.Route(net.IPv4(192, 0, 2, 1)); err == nil { // any address beyond the router
			routed, _ = netip.AddrFromSlice(source)
		}
	}
	return bestLAN(localAddresses(), routed.Unmap())
}

// bestLAN prefers the address of the default route, and then private addresses.
func bestLAN(all []localAddress, routed netip.Addr) (netip.Addr, bool) {
	all = slices.DeleteFunc(slices.Clone(all), func(a localAddress) bool {
		shared := a.isUp() && a.flags&net.FlagPointToPoint == 0
		unicastIPv4 := a.ip.Is4() && a.ip.IsGlobalUnicast()
		internalToMachine := a.isVirtual() && a.ip != routed
		return !unicastIPv4 || !shared || internalToMachine
	})
	if len(all) == 0 {
		return netip.Addr{}, false
	}
	rank := func(a localAddress) int {
		switch {
		case a.ip == routed:
			return 0
		case a.ip.IsPrivate():
			return 1
		}
		return 2
	}
	return slices.MinFunc(all, func(a, b localAddress) int { return cmp.Compare(rank(a), rank(b)) }).ip, true
}
