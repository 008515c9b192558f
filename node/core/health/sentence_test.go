package health_test

import (
	"strings"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/closings"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/core/health"
)

// TestAwaitedText: who is waited for stands there, and nobody else.
func TestAwaitedText(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 11, 28, 12, 0, 0, 0, time.UTC)
	desk, cosigner, registrar := ledgertest.Origin("desk"), ledgertest.Origin("cosigner"), ledgertest.Origin("registrar")
	for _, test := range []struct {
		a    closings.Awaited
		want string
	}{
		{closings.Awaited{Since: now.Add(-90 * time.Second), Shuts: []ledger.Origin{desk}, Views: []ledger.Origin{cosigner, registrar}, Viewed: 1, Quorum: 2, Close: registrar},
			"for 1m30s: the shut of 1 desk DESK; the view of 2 cosigners COSIGNER, REGISTRAR; the close of its registrar REGISTRAR (1 of the 2 views that a close needs are there)"},
		{closings.Awaited{Since: now.Add(-time.Second), Views: []ledger.Origin{cosigner}, Viewed: 2, Quorum: 2, Close: registrar},
			"for 1s: the view of 1 cosigner COSIGNER; the close of its registrar REGISTRAR"},
		{closings.Awaited{Since: now, Close: registrar}, "for 0s: the close of its registrar REGISTRAR"},
	} {
		got := strings.NewReplacer(desk.String(), "DESK", cosigner.String(), "COSIGNER", registrar.String(), "REGISTRAR").Replace(health.AwaitedText(&test.a, nil, now))
		if got != test.want {
			t.Errorf("%q, want %q", got, test.want)
		}
	}
}
