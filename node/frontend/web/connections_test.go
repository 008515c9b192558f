package web

import (
	"net"
	"testing"
)

// visit is a connection from 192.0.2.from.
type visit struct {
	net.Conn
	from   byte
	closed bool
}

func (v *visit) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(192, 0, 2, v.from)} }

func (v *visit) Close() error {
	v.closed = true
	return nil
}

func TestPollsHaveTheirOwnBudget(t *testing.T) {
	t.Parallel()
	l := LimitConnections(nil, nil).(*connections)
	poll := func(from byte, streams int) *visit {
		v := &visit{from: from}
		c := l.add(v)
		if c == nil {
			t.Fatal("a phone was turned away")
		}
		ctx := withConnection(t.Context(), c)
		for range streams {
			KeepConnection(ctx)
			HoldPoll(ctx)
		}
		return v
	}
	var hall []*visit
	for range maxConnections + 100 {
		hall = append(hall, poll(1, 1))
	}
	newcomer := &visit{from: 1}
	l.add(newcomer)

	// One visitor exhausts both budgets, and loses only their own connections.
	greedy := poll(2, maxQueries)
	for range maxPolls / maxQueries {
		poll(2, maxQueries)
	}
	slow := &visit{from: 2}
	l.add(slow)
	for range 3 * maxConnections {
		l.add(&visit{from: 2})
	}
	if !greedy.closed || !slow.closed || l.polling.total > maxPolls {
		t.Errorf("the visitor was not limited: %d polls", l.polling.total)
	}
	for i, v := range append(hall, newcomer) {
		if v.closed {
			t.Fatalf("phone %d was disconnected", i)
		}
	}
}

func TestWaitingWritesHaveTheirOwnBudget(t *testing.T) {
	t.Parallel()
	l := LimitConnections(nil, nil).(*connections)
	reserve := func() (done func(), ok bool) {
		c := l.add(&visit{from: 1})
		if c == nil {
			t.Fatal("a connection was turned away")
		}
		ctx := withConnection(t.Context(), c)
		KeepConnection(ctx)
		return ReserveWait(ctx)
	}
	officer := &visit{from: 1}
	l.add(officer)

	endFirst, _ := reserve()
	for i := 1; i < maxWaits+100; i++ {
		if _, ok := reserve(); ok != (i < maxWaits) {
			t.Fatalf("write %d may wait: %v", i, ok)
		}
	}
	endFirst()
	if _, ok := reserve(); !ok || officer.closed {
		t.Errorf("a free place is reused: %v; the officer was disconnected: %v", ok, officer.closed)
	}
}
