package nodecmd

import (
	"errors"
	"strings"
	"testing"

	"pyvnode/node/core/health"
)

func TestStalledSyncNamesAFullDisk(t *testing.T) {
	stalled := errors.New("no peer answers")
	full := &health.Status{Stopped: "no space left on device"}

	if err := blameDisk(stalled, full); !strings.Contains(err.Error(), full.Stopped) {
		t.Errorf("with a full disk: %v", err)
	}
	if err := blameDisk(stalled, new(health.Status)); err != stalled {
		t.Errorf("with a healthy disk: %v", err)
	}
	if err := blameDisk(nil, full); err != nil {
		t.Errorf("after a complete sync: %v", err)
	}
}

func TestSyncedNeedsAPartyWithTheSameLedger(t *testing.T) {
	for want, party := range map[string]health.PartySync{
		"Synced":            {Reached: true, Same: true},
		"No party agrees":   {Reached: true},
		"No party answered": {},
	} {
		if got := syncHeadline([]health.PartySync{{}, party}); got != want {
			t.Errorf("with %+v: got %q, want %q", party, got, want)
		}
	}
}
