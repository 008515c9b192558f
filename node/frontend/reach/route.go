package reach

import (
	"net"
	"net/netip"
	"slices"

	"github.com/libp2p/go-netroute"
)

// beyondRouter has an address of each family that only a default route leads to (RFC 5737, RFC 3849).
var beyondRouter = []net.IP{net.ParseIP("198.51.100.1"), net.ParseIP("2001:db8::1")}

// hasRouteOut reports whether this machine has a route to the internet. It reads the routing table, and
// sends nothing. If the table cannot be read, it reports true: missing evidence is no outage.
func hasRouteOut() bool {
	routes, err := netroute.New()
	if err != nil {
		return true
	}
	for _, destination := range beyondRouter {
		link, _, source, err := routes.Route(destination)
		if err != nil || link != nil && link.Flags&net.FlagRunning == 0 {
			continue
		}
		from, _ := netip.AddrFromSlice(source)
		if from = from.Unmap(); inTailnet(from) {
			// The route to a Tailscale exit node outlives the network that carries it.
			_, connected := bestLAN(localAddresses(), netip.Addr{})
			return connected
		}
		if from.IsGlobalUnicast() {
			return true
		}
	}
	return false
}

// needsRouteOut reports whether visitors come from the internet, given the IP address to which this
// machine's own test connected. That address is invalid if the name was not found. A private one means
// that the site serves a local network, which works without the internet.
func needsRouteOut(proxy bool, tested netip.Addr) bool {
	switch {
	case inTailnet(tested):
		return true
	case proxy:
		return !tested.IsPrivate()
	}
	return tested.IsValid() && isPublic(tested)
}

func inTailnet(ip netip.Addr) bool {
	return slices.ContainsFunc(tailnet, func(p netip.Prefix) bool { return p.Contains(ip) })
}
