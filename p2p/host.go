package p2p

import (
	"context"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"math/big"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/host/autorelay"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	"github.com/libp2p/go-libp2p/p2p/security/noise"
	libp2ptls "github.com/libp2p/go-libp2p/p2p/security/tls"
	quic "github.com/libp2p/go-libp2p/p2p/transport/quic"
	"github.com/libp2p/go-libp2p/p2p/transport/tcp"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
)

// userAgent is the agent string that nodes announce.
const userAgent = "pyvnode"

// transports configures QUIC and TCP as the only transports. Their encryption must not depend on
// clocks.
//
// A default libp2p TLS certificate is valid from an hour before its creation, so a node with a slow
// clock would reject its peers and a node with a fast clock would be rejected. The dates carry no
// meaning, since the certificate is created at each start and signed by the peer's key. QUIC
// requires TLS, so nodes present a certificate that is always valid. TCP uses Noise, which has no
// certificates and is also supported by nodes that prefer TLS.
func transports() libp2p.Option {
	return libp2p.ChainOptions(
		libp2p.Transport(tcp.NewTCPTransport),
		libp2p.Transport(quic.NewTransport, quic.WithTLSIdentityOption(alwaysValid)),
		libp2p.Security(noise.ID, noise.New),
	)
}

// alwaysValid gives the certificate an unlimited validity period (RFC 5280, 4.1.2.5).
func alwaysValid(c *libp2ptls.IdentityConfig) {
	c.CertTemplate = &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{SerialNumber: "1"},
		NotBefore: time.Unix(0, 0), NotAfter: time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC),
	}
}

// newHost creates the node's host, reserving connections for the given number of known peers.
func newHost(o *Options, known int) (host.Host, error) {
	key, err := crypto.UnmarshalEd25519PrivateKey(o.Key)
	if err != nil {
		return nil, fmt.Errorf("identity key: %w", err)
	}
	listen, err := parseAddrs(o.Listen)
	if err != nil {
		return nil, err
	}
	announce, err := parseAddrs(o.Announce)
	if err != nil {
		return nil, err
	}
	manager, err := resources(o.Visits, known)
	if err != nil {
		return nil, err
	}
	opts := []libp2p.Option{
		transports(),
		libp2p.Identity(key),
		libp2p.ListenAddrs(listen...),
		libp2p.ResourceManager(manager),
		libp2p.UserAgent(userAgent),
		libp2p.SwarmOpts(swarm.WithDialRanker(rankAddrs)),
	}
	if len(announce) > 0 {
		opts = append(opts, libp2p.AddrsFactory(func(own []ma.Multiaddr) []ma.Multiaddr {
			return slices.Concat(announce, slices.DeleteFunc(own, func(a ma.Multiaddr) bool { return slices.ContainsFunc(announce, a.Equal) }))
		}))
	}
	if o.Gater != nil {
		opts = append(opts, libp2p.ConnectionGater(o.Gater))
	}
	if o.Metrics != nil {
		opts = append(opts, libp2p.PrometheusRegisterer(o.Metrics))
	} else {
		opts = append(opts, libp2p.DisableMetrics())
	}
	made := make(chan host.Host, 1)
	if loopbackOnly(listen) {
		opts = append(opts, libp2p.DisableRelay())
	} else {
		opts = append(opts, libp2p.NATPortMap(), libp2p.EnableNATService(), libp2p.EnableAutoNATv2())
		opts = append(opts, behindNAT(made)...)
	}
	h, err := libp2p.New(opts...)
	if err != nil {
		return nil, fmt.Errorf("listen on %v: %w", o.Listen, err)
	}
	made <- h
	return h, nil
}

// behindNAT returns the options for NAT traversal. Publicly reachable nodes act as relays. A node
// behind NAT reserves a slot with up to two of its peers and is dialled through them, after which
// both sides attempt hole punching. Relayed connections are limited in size and duration and are
// not used for sync.
//
// The caller must send the resulting host on made, which must be buffered.
func behindNAT(made chan host.Host) []libp2p.Option {
	peers := func(ctx context.Context, count int) <-chan peer.AddrInfo {
		found := make(chan peer.AddrInfo)
		go func() {
			defer close(found)
			var h host.Host
			select {
			case h = <-made:
				made <- h
			case <-ctx.Done():
				return
			}
			for i, id := range h.Network().Peers() {
				if i == count {
					return
				}
				select {
				case found <- h.Peerstore().PeerInfo(id):
				case <-ctx.Done():
					return
				}
			}
		}()
		return found
	}
	return []libp2p.Option{
		libp2p.EnableRelay(),
		libp2p.EnableRelayService(),
		libp2p.EnableAutoRelayWithPeerSource(peers, autorelay.WithMinCandidates(1), autorelay.WithNumRelays(relays),
			autorelay.WithBootDelay(relayDelay), autorelay.WithBackoff(searchMax)),
		libp2p.EnableHolePunching(),
	}
}

// rankAddrs uses libp2p's default dial order, but prefers TCP on loopback, where QUIC takes three
// times the CPU for no gain.
func rankAddrs(addrs []ma.Multiaddr) []network.AddrDelay {
	if !loopbackOnly(addrs) {
		return swarm.DefaultDialRanker(addrs)
	}
	ranked := make([]network.AddrDelay, len(addrs))
	for i, a := range addrs {
		ranked[i].Addr = a
		if _, err := a.ValueForProtocol(ma.P_TCP); err != nil {
			ranked[i].Delay = 250 * time.Millisecond
		}
	}
	return ranked
}

func parseAddrs(texts []string) ([]ma.Multiaddr, error) {
	addrs := make([]ma.Multiaddr, len(texts))
	for i, text := range texts {
		var err error
		if addrs[i], err = ma.NewMultiaddr(text); err != nil {
			return nil, fmt.Errorf("address %q: %w", text, err)
		}
	}
	return addrs, nil
}

func loopbackOnly(addrs []ma.Multiaddr) bool {
	for _, a := range addrs {
		if !manet.IsIPLoopback(a) {
			return false
		}
	}
	return true
}
