package tunnel

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"slices"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/transport"
	"github.com/libp2p/go-libp2p/p2p/transport/websocket"
	ma "github.com/multiformats/go-multiaddr"
)

// Addr returns the multiaddr of a node whose [Tunnel] is served at an HTTP or HTTPS URL.
func Addr(u *url.URL, id peer.ID) string {
	kind := "dns"
	if ip, err := netip.ParseAddr(u.Hostname()); err == nil && ip.Is4() {
		kind = "ip4"
	} else if err == nil {
		kind = "ip6"
	}

	port, layers := "80", "ws"
	if u.Scheme == "https" {
		port, layers = "443", "tls/ws"
	}
	if u.Port() != "" {
		port = u.Port()
	}
	return fmt.Sprintf("/%s/%s/tcp/%s/%s/p2p/%v", kind, u.Hostname(), port, layers, id)
}

// IsWebSocket reports whether an address is that of a tunnel.
func IsWebSocket(a ma.Multiaddr) bool {
	return slices.ContainsFunc(a, func(c ma.Component) bool { return c.Code() == ma.P_WS || c.Code() == ma.P_WSS })
}

// Transport accepts the same addresses as libp2p's WebSocket transport. It dials through more kinds of
// proxy, and listens only through a [Tunnel].
type Transport struct {
	*websocket.WebsocketTransport
	upgrader  transport.Upgrader
	resources network.ResourceManager
	tunnel    *Tunnel // nil if the host is not a node's
}

// NewTransport is a constructor for libp2p.Transport. t may be nil.
func (t *Tunnel) NewTransport(u transport.Upgrader, m network.ResourceManager) (*Transport, error) {
	base, err := websocket.New(u, m, nil)
	if err != nil {
		return nil, fmt.Errorf("create the WebSocket transport: %w", err)
	}
	return &Transport{WebsocketTransport: base, upgrader: u, resources: m, tunnel: t}, nil
}

// SkipResolve implements [transport.SkipResolver]. The name is resolved during the dial instead, so
// that HTTPS_PROXY works where only the proxy can resolve it, and so that a failure is reported.
func (t *Transport) SkipResolve(context.Context, ma.Multiaddr) bool { return true }

// Dial implements [transport.Transport].
func (t *Transport) Dial(ctx context.Context, addr ma.Multiaddr, id peer.ID) (transport.CapableConn, error) {
	scope, err := t.resources.OpenConnection(network.DirOutbound, true, addr)
	if err != nil {
		return nil, err
	}

	raw, err := dialWebSocket(ctx, addr, http.ProxyFromEnvironment)
	if err != nil {
		scope.Done()
		return nil, err
	}
	c, err := t.upgrader.Upgrade(ctx, t, raw, network.DirOutbound, id, scope)
	if err != nil {
		scope.Done()
		return nil, err
	}
	return dialledConn{CapableConn: c, addr: dialledAddr(addr)}, nil
}

// dialledConn is an outbound WebSocket that remembers the address at which it was dialled.
type dialledConn struct {
	transport.CapableConn
	addr dialledAddr
}

type dialledAddr ma.Multiaddr

// DialledAddr returns the address at which this node dialled a tunnel, or nil for any other connection.
// The connection's remote address is no substitute, because it may lack the name that a proxy needs.
func DialledAddr(c network.Conn) ma.Multiaddr {
	var addr dialledAddr
	if !c.As(&addr) {
		return nil
	}
	return ma.Multiaddr(addr)
}

// As implements [network.MuxedConn], and also accepts a *dialledAddr.
func (c dialledConn) As(target any) bool {
	if addr, ok := target.(*dialledAddr); ok {
		*addr = c.addr
		return true
	}
	return c.CapableConn.As(target)
}

// Listen implements [transport.Transport].
func (t *Transport) Listen(addr ma.Multiaddr) (transport.Listener, error) {
	if t.tunnel == nil || !addr.Equal(localAddr) {
		return nil, errors.New("a node accepts WebSockets only at its public address")
	}
	return t.upgrader.UpgradeGatedMaListener(t, t.upgrader.GateMaListener(t.tunnel.listener)), nil
}
