package web

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"sync/atomic"
	"time"
)

// Handover carries a server's listener and sessions across a restart of its node. Browsers wait at
// the same address instead of failing, and users stay logged in.
type Handover struct {
	listener *net.TCPListener
	sessions *sessionStore
	cookie   string // its name comes from the node's key, which the restart may replace
	holding  *holding
}

// Keep returns the state to pass to the next server. Call it before [Server.Shutdown].
func (s *Server) Keep() *Handover {
	s.lasting.kept.Store(true)
	return &Handover{s.lasting.TCPListener, s.sessions.store, s.sessions.plain.Cookie.Name, &s.holding}
}

// Close releases a listener that no server has taken over. It does nothing if k is nil.
func (k *Handover) Close() error {
	if k == nil {
		return nil
	}
	return closeIgnoringClosed(k.listener)
}

// take passes the listener and sessions to the next server.
func (k *Handover) take(to *sessions) (*lastingListener, error) {
	to.store = k.sessions
	to.plain.Store, to.tls.Store = k.sessions, k.sessions
	return &lastingListener{TCPListener: k.listener}, k.listener.SetDeadline(time.Time{})
}

// resume passes the held requests to the next server. It does nothing if k is nil.
func (k *Handover) resume(next *Server) {
	if k != nil && k.holding != nil {
		k.holding.next = next
		close(k.holding.replaced)
		k.holding = nil // or every server would keep its predecessor in memory
	}
}

// lastingListener is a listener that can be closed for one server and reused by the next.
// Connections wait in the backlog meanwhile.
type lastingListener struct {
	*net.TCPListener
	kept   atomic.Bool // it will be reused
	closed atomic.Bool // for this server
}

func listenLasting(ctx context.Context, lc *net.ListenConfig, at string) (*lastingListener, error) {
	l, err := lc.Listen(ctx, "tcp", at)
	if err != nil {
		return nil, err
	}
	tcp, ok := l.(*net.TCPListener)
	if !ok {
		return nil, errors.Join(fmt.Errorf("%s is not a TCP address", at), l.Close())
	}
	return &lastingListener{TCPListener: tcp}, nil
}

// Accept implements [net.Listener].
func (l *lastingListener) Accept() (net.Conn, error) {
	c, err := l.TCPListener.Accept()
	if err != nil && l.closed.Load() && errors.Is(err, os.ErrDeadlineExceeded) {
		return nil, net.ErrClosed
	}
	return c, err
}

// Close implements [net.Listener].
func (l *lastingListener) Close() error {
	if !l.kept.Load() {
		return l.TCPListener.Close()
	}
	if l.closed.Swap(true) {
		return net.ErrClosed
	}
	return l.SetDeadline(time.Unix(1, 0)) // interrupts Accept
}
