package p2p

import (
	"testing"

	"pyvnode/p2p/netstatus"
)

func TestFollowersPerServer(t *testing.T) {
	t.Parallel()
	if want := connHigh / wantedSources; netstatus.FollowersPerServer != want {
		t.Errorf("FollowersPerServer = %d, but the limits give %d", netstatus.FollowersPerServer, want)
	}
}
