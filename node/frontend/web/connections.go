package web

import (
	"context"
	"crypto/tls"
	"net"
	"net/netip"
	"sync"
)

// connections is a listener with two budgets: maxPolls for connections that have made a long poll,
// and maxConnections for the others. When one runs out, the visitor who uses most of it loses their
// oldest connection. A fixed limit per visitor would shut out a hall behind one router.
type connections struct {
	net.Listener
	extra func() int // raises maxConnections; may be nil

	mu       sync.Mutex
	ordinary pool
	polling  pool
	waits    int // requests that hold a slot; see [ReserveWait]
	next     uint64
}

// connection is a connection in its listener's table.
type connection struct {
	net.Conn
	all     *connections
	visitor netip.Prefix
	order   uint64

	// These are guarded by all.mu.
	busy  int // requests that are being answered
	polls int // long polls in progress
}

// pool is a set of connections, each with a cost.
type pool struct {
	costs     map[*connection]int
	byVisitor map[netip.Prefix]int
	total     int
}

func newPool() pool { return pool{costs: map[*connection]int{}, byVisitor: map[netip.Prefix]int{}} }

// charge sets the cost of a connection. Zero removes it.
func (p *pool) charge(c *connection, cost int) {
	change := cost - p.costs[c]
	p.total += change
	p.byVisitor[c.visitor] += change
	p.costs[c] = cost
	if cost == 0 {
		delete(p.costs, c)
	}
	if p.byVisitor[c.visitor] == 0 {
		delete(p.byVisitor, c.visitor)
	}
}

// evict closes a connection, and reports false if all are busy with more than long polls.
func (p *pool) evict() bool {
	var victim *connection
	most := 0
	for c := range p.costs {
		if c.busy > c.polls {
			continue
		}
		if used := p.byVisitor[c.visitor]; used > most || (used == most && c.order < victim.order) {
			victim = c
			most = used
		}
	}
	if victim == nil {
		return false
	}
	p.charge(victim, 0)
	_ = victim.Conn.Close()
	return true
}

// VisitorOf returns the network that counts as one visitor, given a remote address with a port.
func VisitorOf(remote string) netip.Prefix {
	const householdBits = 56             // of an IPv6 address
	at, _ := netip.ParseAddrPort(remote) // all that are not IP addresses count as one
	ip := at.Addr().Unmap()
	visitor, _ := ip.Prefix(min(ip.BitLen(), householdBits))
	return visitor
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
	limit := maxConnections + len(l.polling.costs) // a waiting phone needs another connection to vote
	limit += l.waits
	if l.extra != nil {
		limit += l.extra()
	}
	if l.ordinary.total >= limit && !l.ordinary.evict() {
		return nil
	}
	l.next++
	c := &connection{Conn: accepted, all: l, visitor: VisitorOf(accepted.RemoteAddr().String()), order: l.next}
	l.ordinary.charge(c, 1)
	return c
}

// Close implements [net.Conn].
func (c *connection) Close() error {
	c.all.mu.Lock()
	c.all.ordinary.charge(c, 0)
	c.all.polling.charge(c, 0)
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

// KeepConnection protects a request's connection from eviction until done is called.
func KeepConnection(ctx context.Context) (done func()) {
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

// ReserveWait reserves one of the maxWaits slots for a write that waits for confirmation, until done
// is called. Meanwhile its connection does not count towards the connection limit. If ok is false,
// all slots are taken, and the request must not wait.
func ReserveWait(ctx context.Context) (done func(), ok bool) {
	c, limited := ctx.Value(connectionKey{}).(*connection)
	if !limited {
		return func() {}, true
	}
	if !c.all.addWaits(1) {
		return func() {}, false
	}
	return func() { c.all.addWaits(-1) }, true
}

// addWaits adds n to the number of waiting requests. It reports false if the total would exceed
// maxWaits.
func (l *connections) addWaits(n int) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.waits+n > maxWaits {
		return false
	}
	l.waits += n
	return true
}

// HoldPoll counts a request as a long poll until done is called. Its connection stays in the budget
// for polls afterwards, since the next one follows soon.
func HoldPoll(ctx context.Context) (done func()) {
	c, ok := ctx.Value(connectionKey{}).(*connection)
	if !ok {
		return func() {}
	}
	c.addPolls(1)
	return func() { c.addPolls(-1) }
}

func (c *connection) addPolls(n int) {
	l := c.all
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ordinary.costs[c]+l.polling.costs[c] == 0 {
		return // it is closed
	}
	c.polls += n
	l.ordinary.charge(c, 0)
	l.polling.charge(c, max(c.polls, 1)) // HTTP/2 carries many at once
	if l.polling.total > maxPolls+l.waits && !l.polling.evict() {
		l.polling.charge(c, 0)
		_ = c.Conn.Close()
	}
}
