package casting

import (
	"net/netip"
	"pyvnode/node/ballots"
	"pyvnode/p2p"
	"testing"
	"testing/synctest"
)

func TestMeetingRaisesLimits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) { // time stands still, so the token bucket does not refill
		crowd, l := ballots.Crowd{Present: 500}, newLimiter()
		l.crowd = func() ballots.Crowd { return crowd }
		hall := p2p.AddressIn(netip.MustParseAddr("203.0.113.5"))
		for _, want := range []int{addressBurst + 4*500, 4 * 500} {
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
