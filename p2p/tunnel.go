package p2p

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"

	gorilla "github.com/gorilla/websocket"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/transport"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	"github.com/libp2p/go-libp2p/p2p/transport/websocket"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
)

var (
	// tunnelAddr is the local address of every tunnelled connection. It is never advertised.
	tunnelAddr = ma.StringCast("/ws")
	// unknownClient is the dummy address of RFC 7600. It stands for a client whose proxy has not
	// reported its address. The proxy's loopback address would be exempt from the per-address limits.
	unknownClient = netip.MustParseAddr("192.0.0.8")
)

// Tunnel accepts libp2p connections as WebSockets of the node's web server, so that others can follow
// a node that has a public web address but no open port. libp2p's own listener needs a port, and would
// see every client of a proxy as 127.0.0.1. tunnel_guard.go restricts what those clients may do.
type Tunnel struct {
	n        atomic.Pointer[Network] // nil while the host is being created
	listener *tunnelListener
}

func newTunnel() *Tunnel {
	closed := make(chan struct{})
	return &Tunnel{listener: &tunnelListener{
		conns:  make(chan manet.Conn),
		closed: closed,
		close:  sync.OnceFunc(func() { close(closed) }),
	}}
}

// Tunnel returns the [Tunnel] through which the node accepts WebSockets.
func (n *Network) Tunnel() *Tunnel { return n.tunnel }

func (t *Tunnel) start(n *Network) error {
	s, ok := n.host.Network().(*swarm.Swarm)
	if !ok {
		return errors.New("accept WebSockets: the host has no swarm")
	}

	t.n.Store(n)
	s.SetStreamHandler(t.guard(s.StreamHandler()))
	if err := s.Listen(tunnelAddr); err != nil {
		return fmt.Errorf("accept WebSockets: %w", err)
	}
	return nil
}

// Handler returns a handler that accepts WebSockets at the root, and passes other requests to next.
// client returns the IP address from which a request came, before any proxy.
func (t *Tunnel) Handler(next http.Handler, client func(*http.Request) netip.Addr) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/" && gorilla.IsWebSocketUpgrade(r) {
			t.accept(w, r, client(r))
		} else {
			next.ServeHTTP(w, r)
		}
	})
}

func (t *Tunnel) accept(w http.ResponseWriter, r *http.Request, client netip.Addr) {
	if !client.IsGlobalUnicast() {
		client = unknownClient
	}
	remote, err := manet.FromNetAddr(&net.TCPAddr{IP: client.AsSlice()})
	if err != nil {
		http.Error(w, "The client's address is not valid.", http.StatusBadRequest)
		return
	}

	// The upgrader refuses pages of other origins, and answers a failed request itself.
	raw, err := new(gorilla.Upgrader).Upgrade(w, r, nil)
	if err != nil {
		return
	}
	conn := tunnelConn{
		Conn:   &websocket.Conn{Conn: raw, DefaultMessageType: gorilla.BinaryMessage},
		remote: remote.Encapsulate(tunnelAddr),
	}

	select {
	case t.listener.conns <- conn:
	case <-t.listener.closed:
		_ = conn.Close()
	}
}

// Disconnect closes all tunnelled connections. A web server that shuts down leaves them open.
func (t *Tunnel) Disconnect() {
	n := t.n.Load()
	if n == nil {
		return
	}
	for _, c := range n.host.Network().Conns() {
		if isTunnelled(c) {
			_ = c.Close()
		}
	}
}

func isTunnelled(c network.Conn) bool { return c.LocalMultiaddr().Equal(tunnelAddr) }

// WebSocketAddr returns the multiaddr of a node whose [Tunnel] is served at an HTTP or HTTPS URL.
func WebSocketAddr(u *url.URL, id peer.ID) string {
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

// tunnelOf returns the WebSocket address at which a peer was dialled, or else the newest that is
// configured, or nil. The address of a connection is no substitute, because it may lack the name that
// the proxy needs.
func (n *Network) tunnelOf(id peer.ID) ma.Multiaddr {
	for _, c := range n.host.Network().ConnsToPeer(id) {
		var dialled dialledAddr
		if c.As(&dialled) {
			return ma.Multiaddr(dialled)
		}
	}

	for _, p := range n.configuredPeers() {
		for _, addr := range slices.Backward(p.Addrs) {
			if p.ID == id && isWebSocket(addr) {
				return addr
			}
		}
	}
	return nil
}

func isWebSocket(a ma.Multiaddr) bool {
	return slices.ContainsFunc(a, func(c ma.Component) bool { return c.Code() == ma.P_WS || c.Code() == ma.P_WSS })
}

// webSocketTransport dials like libp2p's transport, but listens only through a [Tunnel].
type webSocketTransport struct {
	*websocket.WebsocketTransport
	upgrader transport.Upgrader
	tunnel   *Tunnel // nil if the host is not a node's
}

// newTransport is a constructor for [libp2p.Transport]. t may be nil.
func (t *Tunnel) newTransport(u transport.Upgrader, m network.ResourceManager) (*webSocketTransport, error) {
	dialer, err := websocket.New(u, m, nil)
	if err != nil {
		return nil, fmt.Errorf("create the WebSocket transport: %w", err)
	}
	return &webSocketTransport{WebsocketTransport: dialer, upgrader: u, tunnel: t}, nil
}

// SkipResolve implements [transport.SkipResolver]. The name is resolved during the dial instead, so
// that HTTPS_PROXY works where only the proxy can resolve it, and so that a failure is reported.
func (t *webSocketTransport) SkipResolve(context.Context, ma.Multiaddr) bool { return true }

func (t *webSocketTransport) Dial(ctx context.Context, addr ma.Multiaddr, id peer.ID) (transport.CapableConn, error) {
	c, err := t.WebsocketTransport.Dial(ctx, addr, id)
	if errors.Is(err, gorilla.ErrBadHandshake) {
		return nil, errNoWebSocket
	}
	if err != nil {
		return nil, err
	}
	return dialledConn{CapableConn: c, addr: dialledAddr(addr)}, nil
}

var errNoWebSocket = errors.New("the web server answers, but refuses the WebSocket: " +
	"the node behind it is off, or its proxy does not pass on WebSocket upgrades")

// dialledConn is an outbound WebSocket that remembers the address at which it was dialled.
type dialledConn struct {
	transport.CapableConn
	addr dialledAddr
}

type dialledAddr ma.Multiaddr

// As implements [network.MuxedConn], and also accepts a *dialledAddr.
func (c dialledConn) As(target any) bool {
	if addr, ok := target.(*dialledAddr); ok {
		*addr = c.addr
		return true
	}
	return c.CapableConn.As(target)
}

func (t *webSocketTransport) Listen(addr ma.Multiaddr) (transport.Listener, error) {
	if t.tunnel == nil || !addr.Equal(tunnelAddr) {
		return nil, errors.New("a node accepts WebSockets only at its public address")
	}
	return t.upgrader.UpgradeGatedMaListener(t, t.upgrader.GateMaListener(t.tunnel.listener)), nil
}

// tunnelConn is an accepted WebSocket, with the address of the proxy's client.
type tunnelConn struct {
	*websocket.Conn
	remote ma.Multiaddr
}

func (c tunnelConn) Close() error                  { return c.NetConn().Close() }
func (c tunnelConn) LocalMultiaddr() ma.Multiaddr  { return tunnelAddr }
func (c tunnelConn) RemoteMultiaddr() ma.Multiaddr { return c.remote }

// tunnelListener hands accepted WebSockets to libp2p.
type tunnelListener struct {
	conns  chan manet.Conn
	closed chan struct{}
	close  func()
}

func (l *tunnelListener) Accept() (manet.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.closed:
		return nil, transport.ErrListenerClosed
	}
}

func (l *tunnelListener) Close() error {
	l.close()
	return nil
}

func (l *tunnelListener) Addr() net.Addr          { return new(net.TCPAddr) }
func (l *tunnelListener) Multiaddr() ma.Multiaddr { return tunnelAddr }
