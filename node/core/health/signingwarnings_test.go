package health

import (
	"testing"

	"pyvnode/ledger/store"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/p2p/netstatus"
)

func TestFailedSetAsideAsksForARestart(t *testing.T) {
	t.Parallel()
	for name, space := range map[string]*store.Space{"room again": nil, "still full": {Least: 1}} {
		s := new(Status)
		s.Space = space
		s.Signing = netstatus.SigningWaiting
		s.Contradicted = true
		s.AwaitsRestart = true

		w := new(warnings)
		w.checkSigning(s)
		if len(w.all) != 1 || w.all[0].Hint != problem.HintAwaitRestart {
			t.Errorf("%s: the warnings are %+v", name, w.all)
		}
	}

	refusal := &netstatus.NotReadyError{State: netstatus.SigningWaiting, Contradicted: true, AwaitsRestart: true}
	if got := explain.Error(refusal).Hint; got != problem.HintAwaitRestart {
		t.Errorf("the hint of a refused write is %q", got)
	}
}
