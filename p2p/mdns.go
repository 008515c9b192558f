package p2p

import (
	"context"
	"crypto/rand"
	mathrand "math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/zeroconf/v2"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
)

// Nodes on a local network find each other with the records of libp2p's mDNS specification. They do
// not use libp2p's service, which searches every minute for ever. Every node answers every search by
// multicast, so that traffic would grow with the square of their number.
const (
	mdnsDomain = "local"
	mdnsPrefix = "dnsaddr=" // of each TXT record
	mdnsPort   = 4711       // required, but readers use only the TXT records
)

// runMDNS advertises addrs on the local networks, and dials the nodes that it finds there, until ctx is
// done. A node that starts or moves searches at once, so the others rarely need to.
func (n *Network) runMDNS(ctx context.Context, addrs []ma.Multiaddr) {
	responder, err := n.advertise(addrs)
	if err != nil {
		n.log.Warn("cannot search the local network for nodes", "error", err)
		return
	}
	defer responder.Shutdown()

	n.searchNearby(ctx, firstNearbySearch)
	searched := time.Now()
	for pause := nearbySearch; ; pause = min(2*pause, nearbyMin) {
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return
		}

		if len(n.allNeighbours()) == 0 || time.Since(searched) >= nearbyMax {
			n.searchNearby(ctx, nearbySearch)
			searched = time.Now()
		}
	}
}

// advertise starts answering the searches of other nodes.
func (n *Network) advertise(addrs []ma.Multiaddr) (*zeroconf.Server, error) {
	addrs = slices.DeleteFunc(slices.Clone(addrs), manet.IsIPLoopback)
	ip, err := manet.ToIP(addrs[0])
	if err != nil {
		return nil, err
	}

	var records []string
	for _, addr := range withID(addrs, n.host.ID()) {
		records = append(records, mdnsPrefix+addr)
	}
	name := strings.ToLower(rand.Text())
	return zeroconf.RegisterProxy(name, n.discoveryName(), mdnsDomain, mdnsPort, name, []string{ip.String()}, records, nil)
}

// searchNearby dials the nodes that answer within the given time. It searches IPv4 and IPv6 separately,
// because a search of both fails on a machine that lacks either.
func (n *Network) searchNearby(ctx context.Context, duration time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, duration)
	defer cancel()

	var searches sync.WaitGroup
	for _, family := range []zeroconf.IPType{zeroconf.IPv4, zeroconf.IPv6} {
		searches.Go(func() { n.browse(ctx, family) })
	}
	searches.Wait()
}

// browse dials the nodes that answer over one IP version, until ctx is done.
func (n *Network) browse(ctx context.Context, family zeroconf.IPType) {
	answers := make(chan *zeroconf.ServiceEntry)
	ended := make(chan error, 1)
	go func(answers chan<- *zeroconf.ServiceEntry) {
		ended <- zeroconf.Browse(ctx, n.discoveryName(), mdnsDomain, answers, zeroconf.SelectIPTraffic(family))
	}(answers)

	for {
		select {
		case answer, ok := <-answers:
			if !ok {
				answers = nil
				continue
			}
			for _, p := range peersIn(answer.Text) {
				n.spawn(func() { n.dialNearby(p) })
			}
		case err := <-ended:
			if err != nil {
				n.log.Debug("cannot search the local network for nodes", "error", err)
			}
			return
		}
	}
}

// dialNearby dials a node that a search has found. A search reports each node only once, so a failed
// dial is repeated. The pause is random, because two nodes that dial each other's TCP port at the same
// moment get one connection whose handshake fails.
func (n *Network) dialNearby(p peer.AddrInfo) {
	for attempt := 1; p.ID != n.host.ID() && !n.dial(p) && attempt < nearbyDials; attempt++ {
		select {
		case <-time.After(mathrand.N(nearbyRedial)):
		case <-n.ctx.Done():
			return
		}
	}
}

// peersIn returns the peers that TXT records name. It skips malformed records.
func peersIn(records []string) []peer.AddrInfo {
	var addrs []ma.Multiaddr
	for _, text := range records {
		addr, err := ma.NewMultiaddr(strings.TrimPrefix(text, mdnsPrefix))
		if err != nil {
			continue
		}
		if _, id := peer.SplitAddr(addr); id != "" {
			addrs = append(addrs, addr)
		}
	}
	peers, _ := peer.AddrInfosFromP2pAddrs(addrs...) // fails only for an address without an ID
	return peers
}
