// Package tunnel accepts libp2p connections as WebSockets of a node's web server, so that others can follow
// a node that has a public web address but no open port. libp2p's own listener needs a port, and would
// see every client of a proxy as 127.0.0.1.
//
// tunnel.go accepts the connections, guard.go restricts what strangers may do with them, and transport.go
// dials the tunnels of other nodes.
//
// This package is internal to pyvnode, and can change with every release.
package tunnel

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"

	gorilla "github.com/gorilla/websocket"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/transport"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	"github.com/libp2p/go-libp2p/p2p/transport/websocket"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
)

var (
	// localAddr is the local address of every tunnelled connection.
	localAddr = ma.StringCast("/ws")
	// unknownClient is the dummy address of RFC 7600. It stands for a client whose proxy has not
	// reported its address. The proxy's loopback address would be exempt from the per-address limits.
	unknownClient = netip.MustParseAddr("192.0.0.8")
)

// Tunnel is the listening side of a node's tunnel. A node creates it before its host, passes
// [Tunnel.NewTransport] and [Tunnel.GuardResources] to libp2p, and then calls [Tunnel.Start].
type Tunnel struct {
	guard    Guard
	started  atomic.Pointer[host.Host] // nil while the host is being created
	listener *listener
}

// New returns a tunnel that accepts no connections yet.
func New(guard Guard) *Tunnel {
	closed := make(chan struct{})
	l := &listener{
		conns:  make(chan manet.Conn),
		closed: closed,
		close:  sync.OnceFunc(func() { close(closed) }),
	}
	return &Tunnel{guard: guard, listener: l}
}

// Start makes a host accept the tunnel's connections.
func (t *Tunnel) Start(h host.Host) error {
	s, ok := h.Network().(*swarm.Swarm)
	if !ok {
		return errors.New("accept WebSockets: the host has no swarm")
	}

	t.started.Store(&h)
	s.SetStreamHandler(t.guardStreams(s.StreamHandler()))
	if err := s.Listen(localAddr); err != nil {
		return fmt.Errorf("accept WebSockets: %w", err)
	}
	return nil
}

// host returns the host that was passed to Start, or nil before that call.
func (t *Tunnel) host() host.Host {
	if h := t.started.Load(); h != nil {
		return *h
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
	conn := newSocket(raw, localAddr, remote.Encapsulate(localAddr))

	select {
	case t.listener.conns <- conn:
	case <-t.listener.closed:
		_ = conn.Close()
	}
}

// Disconnect closes all tunnelled connections. A web server that shuts down leaves them open.
func (t *Tunnel) Disconnect() {
	h := t.host()
	if h == nil {
		return
	}
	for _, c := range h.Network().Conns() {
		if isTunnelled(c) {
			_ = c.Close()
		}
	}
}

// IsLocalAddr reports whether a is the address under which libp2p lists a host's own tunnel. Nobody can
// dial it, so it must not be advertised.
func IsLocalAddr(a ma.Multiaddr) bool { return a.Equal(localAddr) }

func isTunnelled(c network.Conn) bool { return IsLocalAddr(c.LocalMultiaddr()) }

// socket is a WebSocket as a [manet.Conn].
type socket struct {
	*websocket.Conn
	local, remote ma.Multiaddr
}

func newSocket(raw *gorilla.Conn, local, remote ma.Multiaddr) socket {
	return socket{&websocket.Conn{Conn: raw, DefaultMessageType: gorilla.BinaryMessage}, local, remote}
}

func (s socket) Close() error                  { return s.NetConn().Close() }
func (s socket) LocalMultiaddr() ma.Multiaddr  { return s.local }
func (s socket) RemoteMultiaddr() ma.Multiaddr { return s.remote }

// listener hands accepted WebSockets to libp2p.
type listener struct {
	conns  chan manet.Conn
	closed chan struct{}
	close  func()
}

func (l *listener) Accept() (manet.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.closed:
		return nil, transport.ErrListenerClosed
	}
}

func (l *listener) Close() error {
	l.close()
	return nil
}

func (l *listener) Addr() net.Addr          { return new(net.TCPAddr) }
func (l *listener) Multiaddr() ma.Multiaddr { return localAddr }
