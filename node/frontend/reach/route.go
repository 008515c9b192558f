package reach

import (
	"errors"
	"io/fs"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/libp2p/go-netroute"

	"pyvnode/ledger/oserror"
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
		if errors.Is(err, fs.ErrPermission) || (oserror.IsFamilyUnsupported(err) && destination.To4() != nil) {
			return true // a sandbox denies the routing socket
		}
		if err != nil || (link != nil && link.Flags&net.FlagRunning == 0) {
			continue
		}
		from, _ := netip.AddrFromSlice(source)
		if leadsOut(from.Unmap(), localAddresses()) {
			return true
		}
	}
	return false
}

// leadsOut reports whether a default route with the given source address can reach the internet.
// The route to a Tailscale exit node outlives the network that carries it, so a source in Tailscale's
// range needs a physical link. Mobile carriers use the same range (RFC 6598), on such a link.
func leadsOut(source netip.Addr, all []localAddress) bool {
	if !inTailnet(source) {
		return source.IsGlobalUnicast()
	}
	return slices.ContainsFunc(all, func(a localAddress) bool {
		tunnel := strings.HasPrefix(a.name, "tun") || strings.HasPrefix(a.name, "utun")
		return a.isUp() && a.ip.IsGlobalUnicast() && !a.isVirtual() && !tunnel
	})
}

// needsRouteOut reports whether visitors come from the internet, given the IP address to which this
// machine's own test connected. That address is invalid if the name was not found. A private address
// means that the site serves a local network, which works without the internet.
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
