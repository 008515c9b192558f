package web

import (
	"context"
	"crypto/tls"
	"net"
	"sync"
)

// connections is a listener limited to maxConnections. At the limit it closes the oldest connection
// that has no request in progress, so a client that opens many slow connections loses only its own.
type connections struct {
	net.Listener
	extra func() int // raises the limit; may be nil

	mu   sync.Mutex
	open map[*connection]bool
	next uint64
}

// connection is a connection in its listener's table.
type connection struct {
	net.Conn
	all   *connections
	order uint64
	busy  int // requests that are being answered; guarded by all.mu
}

// Accept implements [net.Listener].
func (l *connections) Accept() (net.Conn, error) {
	for {
		accepted, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if c := l.add(accepted); c != nil {
			return c, nil
		}
		_ = accepted.Close()
	}
}

// add makes room for a connection; it returns nil if all others are busy.
func (l *connections) add(accepted net.Conn) *connection {
	l.mu.Lock()
	defer l.mu.Unlock()
	limit := maxConnections
	if l.extra != nil {
		limit += l.extra()
	}
	if len(l.open) >= limit {
		var oldest *connection
		for c := range l.open {
			if c.busy == 0 && (oldest == nil || c.order < oldest.order) {
				oldest = c
			}
		}
		if oldest == nil {
			return nil
		}
		delete(l.open, oldest)
		_ = oldest.Conn.Close()
	}
	l.next++
	c := &connection{Conn: accepted, all: l, order: l.next}
	l.open[c] = true
	return c
}

// Close implements [net.Conn].
func (c *connection) Close() error {
	c.all.mu.Lock()
	delete(c.all.open, c)
	c.all.mu.Unlock()
	return c.Conn.Close()
}

// CloseWrite half-closes the connection, so that a client that is still sending can read the error
// response.
func (c *connection) CloseWrite() error {
	if tcp, ok := c.Conn.(*net.TCPConn); ok {
		return tcp.CloseWrite()
	}
	return nil
}

type connectionKey struct{}

// withConnection puts the connection into the context of its requests.
func withConnection(ctx context.Context, c net.Conn) context.Context {
	if t, ok := c.(*tls.Conn); ok {
		c = t.NetConn()
	}
	return context.WithValue(ctx, connectionKey{}, c)
}

// keepConnection protects a request's connection from eviction until done is called.
func keepConnection(ctx context.Context) (done func()) {
	c, ok := ctx.Value(connectionKey{}).(*connection)
	if !ok {
		return func() {}
	}
	add := func(n int) {
		c.all.mu.Lock()
		defer c.all.mu.Unlock()
		c.busy += n
	}
	add(1)
	return func() { add(-1) }
}
