package home

import (
	"testing"

	"pyvnode/node/core/health"
	"pyvnode/p2p/netstatus"
)

func TestNothingIsCalledConfirmedWhileTheNodeWaits(t *testing.T) {
	t.Parallel()
	s := &health.Status{Named: []health.Party{{VouchesForAll: true}}}
	for signing, want := range map[netstatus.SigningState]int{netstatus.SigningReady: 1, netstatus.SigningWaiting: 0} {
		s.Signing = signing
		if got := summarisePartners(s).Confirmed; got != want {
			t.Errorf("%s: %d partners have confirmed everything, want %d", signing, got, want)
		}
	}
}
