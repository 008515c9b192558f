package casting

import (
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/node/apps/ballots"
	"pyvnode/p2p"
)

func TestMeetingRaisesLimits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) { // time stands still, so the token bucket does not refill
		crowd, l := ballots.Crowd{Present: 500}, newLimiter()
		l.crowd = func() ballots.Crowd { return crowd }
		hall := p2p.AddressGroupOf(netip.MustParseAddr("203.0.113.5"))
		for _, want := range []int{addressBurst + 8*500, 8 * 500} {
			requests := 0
			for l.asks(hall) {
				requests++
			}
			if crowd.Openings++; requests != want {
				t.Errorf("%d requests are allowed, want %d", requests, want)
			}
		}
		streams := 0
		for _, ok := l.enter(&l.open, hall); ok; _, ok = l.enter(&l.open, hall) {
			streams++
		}
		if streams != addressStreams+500 {
			t.Errorf("%d streams are allowed", streams)
		}
	})
}

func TestWaitingPhonesLeaveRequestsForVoters(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const phones = 2000
		var hall p2p.AddressGroup
		l := newLimiter()
		l.crowd = func() ballots.Crowd { return ballots.Crowd{Absent: phones} }
		for round := range 20 {
			for range phones + 100 {
				if !l.asks(hall) {
					t.Fatalf("a request was refused in round %d", round)
				}
			}
			time.Sleep(5 * time.Second)
		}
		for range addressBurst + phones*itemRequests {
			l.asks(hall)
		}
		if l.asks(hall) {
			t.Error("the address has no limit")
		}
	})
}
