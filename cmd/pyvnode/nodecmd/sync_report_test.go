package nodecmd

import (
	"errors"
	"strings"
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/node/core/health"
)

func TestStalledSyncNamesItsCause(t *testing.T) {
	stalled := errors.New("no peer answers")
	full := &health.Status{Stopped: "no space left on device"}

	if err := explainStall(stalled, full); !strings.Contains(err.Error(), full.Stopped) {
		t.Errorf("with a full disk: %v", err)
	}
	if err := explainStall(stalled, new(health.Status)); err != stalled {
		t.Errorf("with a healthy disk: %v", err)
	}
	refused := new(health.Status)
	refused.RefusedBy = []peer.ID{"party"}
	if err := explainStall(stalled, refused); !strings.Contains(err.Error(), "refuse this node") {
		t.Errorf("without an admission: %v", err)
	}
	if err := explainStall(nil, full); err != nil {
		t.Errorf("after a complete sync: %v", err)
	}
}
