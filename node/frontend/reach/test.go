package reach

import (
	"context"
	"net/netip"
	"net/url"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
)

const (
	// watchInterval is the time between tests while voting is open or the last test failed.
	watchInterval = 2 * time.Minute
	// maxTesters is the number of peers that may fail to reach the address before the test fails.
	maxTesters = 2
	// arrivalLife is how long a visitor or a test from outside counts as proof that the address works.
	arrivalLife = 15 * time.Minute
	// certificateWait is how long a test waits for the first certificate.
	certificateWait = 20 * time.Second
)

// result is the result of testing a URL.
type result struct {
	url     string
	at      time.Time
	by      string
	problem *health.AddressProblem

	noWebSockets bool
}

// Test tests the address now, and returns its state. It first retries whatever has failed: listening,
// finding the local network, and obtaining a certificate.
func (s *Service) Test(ctx context.Context) *health.Address {
	s.refresh(ctx)
	s.readCards(ctx)
	s.test(ctx, true)
	return s.Status()
}

// Verify returns an error if cards with the public address would lead nowhere. A recent success is
// not tested again. It returns nil if there is no address, or if the voting page has its own
// listener, which scripts may set up before the proxy in front of it.
func (s *Service) Verify(ctx context.Context) error {
	a := s.Status()
	if a.Kind == "" || a.Kind == health.AddressSeparate {
		return nil
	}
	if !a.Works() || a.Kind == health.AddressLAN || time.Since(a.Tested) > watchInterval {
		s.refresh(ctx)
		s.test(ctx, false)
	}
	return s.Status().Err()
}

// test records a new result. With again, a failed certificate request is repeated first.
func (s *Service) test(ctx context.Context, again bool) {
	s.mu.Lock()
	e, via := s.endpoint, s.viaLocked()
	s.mu.Unlock()
	if e != nil && e.acme != nil {
		limited, cancel := context.WithTimeout(ctx, certificateWait)
		defer cancel()
		if e.acme.await(limited, again); e.acme.current() == nil {
			return
		}
	}
	a := s.Status()
	u, err := settings.ParseSite(a.URL)
	if err != nil {
		return
	}
	r := result{url: a.URL}
	var o outcome
	if via != "" {
		o = s.testVia(ctx, u, via)
	} else {
		o, r.by = s.testOwn(ctx, u)
		r.noWebSockets = o == reached && e != nil && s.o.Tunnel != nil && s.o.blocksWebSockets(ctx, u)
	}
	if ctx.Err() != nil {
		return
	}
	r.at, r.problem = time.Now(), testProblem(u, o)
	s.mu.Lock()
	defer s.mu.Unlock()
	if r.problem != nil && s.tested.problem == nil {
		s.o.Log.Warn("the public address does not work", "url", a.URL, "outcome", o)
	}
	s.tested = r
}

// testVia tests another node's address, for which this node is the outside tester.
func (s *Service) testVia(ctx context.Context, u *url.URL, via peer.ID) outcome {
	s.mu.Lock()
	want := via
	if s.state.Offers[via.String()].Forwards {
		want = s.o.Host.ID()
	}
	s.mu.Unlock()
	o := s.o.probe(ctx, u, want, destinationsOf(s.o.Host, via, u))
	if o == notAllowed && s.o.Host.Network().Connectedness(via) != network.Connected {
		return noAnswer // its machine is only known while it is connected
	}
	return o
}

// testOwn has other nodes test this node's address, and returns the tester's name. If none can, or
// the address is a local one, this node tests it.
func (s *Service) testOwn(ctx context.Context, u *url.URL) (o outcome, by string) {
	failures := 0
	for _, id := range s.known() {
		if failures == maxTesters || scopeOf(u.Hostname()) == localNetwork || !speaks(s.o.Host, id) {
			continue
		}
		a, err := ask(ctx, s.o.Host, id, request{Test: u.String()})
		if err != nil || a.Outcome == notAllowed || a.Outcome == "" {
			continue
		}
		if o, by = a.Outcome, s.nameOf(id); o == reached {
			return o, by
		}
		failures++
	}
	if failures == 0 {
		o = s.testFromHere(ctx, u)
	}
	// Many routers do not forward connections that come from inside, and a peer may lie.
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reachesItself = s.reachesItself || (s.address.Proxy && o == reached)
	if o == noAnswer && !s.reachesItself && time.Since(s.fromInternet) < arrivalLife {
		return reached, "a visitor"
	}
	return o, by
}

// testFromHere tests this node's address from this machine. Such a request may never leave the machine:
// Tailscale answers it locally, even without a network. So the routing table is checked too.
func (s *Service) testFromHere(ctx context.Context, u *url.URL) outcome {
	var tested netip.Addr // guarded by s.mu, because the dialer can try several addresses at once
	o := s.o.probe(ctx, u, s.o.Host.ID(), func(to netip.AddrPort) bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		tested = to.Addr().Unmap()
		return true
	})

	s.mu.Lock()
	needsRoute := scopeOf(u.Hostname()) == internet && needsRouteOut(s.address.Proxy, tested)
	s.mu.Unlock()
	if needsRoute && !s.o.HasRouteOut() {
		return offline
	}
	return o
}

// WorksFromOutside reports whether an address has passed its test, and there is recent evidence from
// another machine: a test by another node, a test of another node's address, or a visitor. Without
// such evidence the address may still work, so callers refuse nothing. They only avoid claiming that
// it works.
func WorksFromOutside(a *health.Address) bool {
	if a.Problem != nil || a.Pending {
		return false
	}
	return (PassedFromOutside(a) && time.Since(a.Tested) < arrivalLife) || time.Since(a.Arrived) < arrivalLife
}

// PassedFromOutside reports whether an address passed its last test, however old that is, and the test
// came from another machine than the one that serves the address.
func PassedFromOutside(a *health.Address) bool {
	return a.Works() && (a.TestedBy != "" || a.Kind == health.AddressVia)
}

// watch tests the address if a test is due, and notes outages and changes of the address during a vote.
func (s *Service) watch(ctx context.Context) {
	a := s.Status()
	voting := a.Kind != "" && s.o.Voting(ctx)
	if ctx.Err() != nil {
		return
	}
	s.noteUptime(a, voting, time.Now())
	s.keepAwake(ctx, voting)
	if a.Kind == "" {
		return
	}

	s.readCards(ctx)
	s.mu.Lock()
	switch {
	case !voting:
		s.state.Voting = ""
	case s.state.Voting == "":
		s.state.Voting = a.URL
	}
	s.mu.Unlock()

	needsFirstTest := a.Tested.IsZero() && a.Kind != health.AddressSeparate
	watched := voting || a.Problem != nil
	needsRetest := watched && time.Since(a.Tested) >= watchInterval
	if needsFirstTest || needsRetest {
		s.test(ctx, false)
	}
}

func (s *Service) readCards(ctx context.Context) {
	if s.o.Cards == nil {
		return
	}
	cards := s.o.Cards(ctx)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.cards = cards
}
