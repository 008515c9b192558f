package legacy

import (
	"net/netip"
	"sync"
	"time"
)

// throttle slows down addresses that connect often: after [throttleBurst] connections within
// [throttleWindow], the greeting is delayed by [throttleDelay] (docs/design/original-protocol.md §5). One
// throttle covers the whole server.
type throttle struct {
	mu     sync.Mutex
	active bool
	recent map[netip.Prefix]*recentConnections
	swept  time.Time // when stale addresses were last evicted
}

// recentConnections is a ring buffer of an address's latest connection times.
type recentConnections struct {
	times [throttleBurst]time.Time
	next  int
}

func newThrottle(active bool) *throttle {
	return &throttle{active: active, recent: map[netip.Prefix]*recentConnections{}}
}

func (t *throttle) on() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.active
}

func (t *throttle) set(active bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.active = active
	clear(t.recent)
}

// delay records a connection and returns the delay for its greeting.
func (t *throttle) delay(from netip.Prefix, now time.Time) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.active {
		return 0
	}
	r := t.recent[from]
	if r == nil {
		t.makeRoom(now)
		r = new(recentConnections)
		t.recent[from] = r
	}
	oldest := r.times[r.next]
	r.times[r.next] = now
	r.next = (r.next + 1) % throttleBurst
	if oldest.IsZero() || now.Sub(oldest) >= throttleWindow {
		return 0
	}
	return throttleDelay
}

// makeRoom evicts stale addresses from a full table, and arbitrary ones if that is not enough.
func (t *throttle) makeRoom(now time.Time) {
	if len(t.recent) < throttleAddresses {
		return
	}
	if now.Sub(t.swept) >= throttleWindow {
		t.swept = now
		for from, r := range t.recent {
			if last := r.times[(r.next+throttleBurst-1)%throttleBurst]; now.Sub(last) >= throttleWindow {
				delete(t.recent, from)
			}
		}
	}
	for from := range t.recent {
		if len(t.recent) < throttleAddresses {
			break
		}
		delete(t.recent, from)
	}
}

// clientPrefix returns the prefix that counts as one client: an IPv4 address, or an IPv6 /64, which
// usually belongs to a single customer.
func clientPrefix(a netip.Addr) netip.Prefix {
	a = a.Unmap()
	bits := a.BitLen()
	if a.Is6() {
		bits = 64
	}
	p, _ := a.Prefix(bits) // the zero prefix for the zero address
	return p
}
