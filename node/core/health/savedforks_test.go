package health_test

import (
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/node/core/health"
	"pyvnode/node/nodetest"
)

// If one of several parties forked its log in an earlier network, an audit fails only if the fork
// raised an alarm, such as a confirmed entry on the lost branch.
func TestSavedForkKeepsItsAlarms(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("a", "b", "c", "d")))
	branch := func(n int) *ledger.Entry {
		return ledgertest.Sign(t, g, "a", &ledger.Log{Origin: ledgertest.Origin("a")}, n)
	}
	ev, err := proof.Fork(g, branch(1), branch(2))
	nodetest.Must(t, err)

	for _, alarms := range [][]string{{}, {"one branch was confirmed"}} {
		fork := audit.ForkOf(ev, g, nil, nil)
		fork.Alarms = alarms
		data := t.TempDir()
		nodetest.Must(t, health.Dropped{Forks: []health.DroppedFork{{Fork: fork, Proof: ev}}}.Save(data, g))

		saved, err := health.ReadContradictions(data, g)
		nodetest.Must(t, err)
		if len(saved) != 1 || !slices.Equal(saved[0].Alarms, alarms) || saved[0].Grave() != (len(alarms) > 0) {
			t.Errorf("saved with the alarms %q, and read %+v", alarms, saved)
		}
	}
}
