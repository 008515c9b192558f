package legacytest

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
)

// Listener is an in-memory listener for servers that run in fake time.
type Listener struct {
	dialled chan net.Conn
	closed  chan struct{}
	close   sync.Once
	open    atomic.Int32
}

// NewListener returns a new Listener.
func NewListener() *Listener {
	return &Listener{dialled: make(chan net.Conn), closed: make(chan struct{})}
}

// Dial connects to the listener, blocking until the connection is accepted.
func (l *Listener) Dial(ctx context.Context) (net.Conn, error) {
	ours, theirs := net.Pipe()
	select {
	case l.dialled <- theirs:
		return ours, nil
	case <-l.closed:
		return nil, net.ErrClosed
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// Accept returns the next connection, or [net.ErrClosed].
func (l *Listener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.dialled:
		l.open.Add(1)
		return &accepted{Conn: conn, open: &l.open}, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// Open returns the number of accepted connections that are still open.
func (l *Listener) Open() int { return int(l.open.Load()) }

// Close unblocks Accept and Dial.
func (l *Listener) Close() error {
	l.close.Do(func() { close(l.closed) })
	return nil
}

// Addr returns a placeholder address.
func (l *Listener) Addr() net.Addr { return &net.UnixAddr{Name: "memory", Net: "memory"} }

type accepted struct {
	net.Conn
	close sync.Once
	open  *atomic.Int32
}

func (c *accepted) Close() error {
	c.close.Do(func() { c.open.Add(-1) })
	return c.Conn.Close()
}
