package reach

import (
	"context"
	"net/netip"
	"sync"

	"pyvnode/node/frontend/web"
)

// visitorShares limits each visitor's concurrent requests. Further ones wait instead of failing,
// because one address can be a whole hall.
type visitorShares struct {
	limit int

	mu     sync.Mutex
	shares map[netip.Prefix]*share
}

type share struct {
	slots chan struct{}
	users int // requests that hold a slot or wait for one
}

func newVisitorShares(limit int) *visitorShares {
	return &visitorShares{limit: limit, shares: map[netip.Prefix]*share{}}
}

// acquire waits for a slot of the visitor at a remote address. It reports false if ctx ends first.
func (v *visitorShares) acquire(ctx context.Context, remote string) (release func(), ok bool) {
	visitor := web.VisitorOf(remote)
	v.mu.Lock()
	s := v.shares[visitor]
	if s == nil {
		s = &share{slots: make(chan struct{}, v.limit)}
		v.shares[visitor] = s
	}
	s.users++
	v.mu.Unlock()

	leave := func() {
		v.mu.Lock()
		defer v.mu.Unlock()
		s.users--
		if s.users == 0 {
			delete(v.shares, visitor)
		}
	}
	select {
	case s.slots <- struct{}{}:
		return func() {
			<-s.slots
			leave()
		}, true
	case <-ctx.Done():
		leave()
		return nil, false
	}
}
