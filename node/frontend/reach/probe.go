package reach

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/gorilla/websocket"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"
	manet "github.com/multiformats/go-multiaddr/net"

	"pyvnode/node/frontend/web"
	"pyvnode/p2p/relay"
)

// identityPath is the only path that a test requests.
const identityPath = "/.well-known/pyvnode"

const (
	probeTime   = 8 * time.Second
	maxIdentity = 1 << 10 // bytes
)

// identity is the response at identityPath. It tells this node from other websites. It is not a
// proof: TLS authenticates the address.
type identity struct {
	Node string `json:"node"`
}

// outcome is the result of a test. It is all that a node learns from the node that tested for it.
type outcome string

const (
	reached        outcome = "reached"
	noName         outcome = "no-name"
	noAnswer       outcome = "no-answer"
	badCertificate outcome = "bad-certificate"
	otherSite      outcome = "other-site"
	notAllowed     outcome = "not-allowed" // the tester will not connect there
	offline        outcome = "offline"     // this machine has no route out; never sent to a peer
)

var errNotAllowed = errors.New("the destination is not allowed")

// destinations decides where a test may connect. It sees the IP address after DNS resolution, so a
// name cannot smuggle in an internal address.
type destinations func(netip.AddrPort) bool

// destinationsOf returns the destinations for a URL that a peer supplied: the machine from which
// that peer is connected, and HTTPS on port 443 of the public internet.
func destinationsOf(h host.Host, id peer.ID, u *url.URL) destinations {
	var own []netip.Addr
	for _, c := range h.Network().ConnsToPeer(id) {
		if ip, err := manet.ToIP(c.RemoteMultiaddr()); err == nil && !relay.IsCircuit(c.RemoteMultiaddr()) {
			addr, _ := netip.AddrFromSlice(ip)
			own = append(own, addr.Unmap())
		}
	}
	return peerDestinations(own, u.Scheme)
}

func peerDestinations(own []netip.Addr, scheme string) destinations {
	return func(to netip.AddrPort) bool {
		ip := to.Addr().Unmap()
		isPublicHTTPS := scheme == "https" && to.Port() == 443 && isPublic(ip)
		return slices.Contains(own, ip) || isPublicHTTPS
	}
}

func isPublic(ip netip.Addr) bool {
	addr, err := manet.FromIP(ip.AsSlice())
	return err == nil && ip.IsGlobalUnicast() && manet.IsPublicAddr(addr)
}

// isExample reports whether a name is reserved for documentation (RFC 2606), and so leads nowhere.
func isExample(name string) bool {
	return slices.ContainsFunc([]string{".example", ".invalid", ".example.com", ".example.net", ".example.org"},
		func(suffix string) bool { return strings.HasSuffix("."+name, suffix) })
}

// transport returns the transport for testing the site at u. It uses no proxy.
func (c *Config) transport(u *url.URL, allowed destinations) *http.Transport {
	dialer := net.Dialer{Resolver: c.Resolver, Control: func(_, address string, _ syscall.RawConn) error {
		if to, err := netip.ParseAddrPort(address); err != nil || !allowed(to) {
			return errNotAllowed
		}
		return nil
	}}
	return &http.Transport{
		DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			if web.IsLocalhost(u.Hostname()) { // as browsers do
				address = "127.0.0.1:" + portOf(u)
			}
			return dialer.DialContext(ctx, network, address)
		},
		TLSClientConfig:   &tls.Config{RootCAs: c.Roots, MinVersion: tls.VersionTLS12},
		DisableKeepAlives: true, MaxResponseHeaderBytes: 16 << 10,
	}
}

// blocksWebSockets reports whether this node's own address answers a WebSocket upgrade like an ordinary
// request, as a proxy does that drops the upgrade's headers.
func (c *Config) blocksWebSockets(ctx context.Context, u *url.URL) bool {
	ctx, cancel := context.WithTimeout(ctx, probeTime)
	defer cancel()

	transport := c.transport(u, func(netip.AddrPort) bool { return true })
	dialer := websocket.Dialer{NetDialContext: transport.DialContext, TLSClientConfig: transport.TLSClientConfig}
	conn, _, err := dialer.DialContext(ctx, strings.Replace(u.Scheme, "http", "ws", 1)+"://"+u.Host+"/", nil)
	if err == nil {
		_ = conn.Close()
	}
	return errors.Is(err, websocket.ErrBadHandshake)
}

// probe checks that the site at u is served by the given node. It sends one GET request, and follows no
// redirect.
func (c *Config) probe(ctx context.Context, u *url.URL, want peer.ID, allowed destinations) outcome {
	if isExample(u.Hostname()) {
		return noName
	}
	ctx, cancel := context.WithTimeout(ctx, probeTime)
	defer cancel()

	request, err := http.NewRequestWithContext(ctx, http.MethodGet, u.Scheme+"://"+u.Host+identityPath, nil)
	if err != nil {
		return notAllowed
	}
	response, err := c.transport(u, allowed).RoundTrip(request)
	switch {
	case errors.Is(err, errNotAllowed):
		return notAllowed
	case errors.As(err, new(*net.DNSError)):
		return noName
	case errors.As(err, new(*tls.CertificateVerificationError)):
		return badCertificate
	case err != nil:
		return noAnswer
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode >= http.StatusInternalServerError { // a proxy that cannot reach the node
		return noAnswer
	}
	var got identity
	if json.NewDecoder(io.LimitReader(response.Body, maxIdentity)).Decode(&got) != nil || got.Node != want.String() {
		return otherSite
	}
	return reached
}
