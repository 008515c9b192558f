package node

import (
	"os/exec"
	"testing"

	"pyvnode/ledger/needtest"
)

const alertRules = "../docs/alerts.yml"

// TestAlertRules lets Prometheus' own tool judge the rules, and try them on series.
func TestAlertRules(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	needtest.Program(t, "promtool")
	for _, args := range [][]string{{"check", "rules", alertRules}, {"test", "rules", "testdata/alerts.yml"}} {
		if out, err := exec.CommandContext(t.Context(), "promtool", args...).CombinedOutput(); err != nil {
			t.Errorf("promtool %v: %v\n%s", args, err, out)
		}
	}
}
