package health

import (
	"context"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

// ClockWarnings is for tests.
func ClockWarnings(ctx context.Context, held *store.Store, own *ledger.Origin, parties []Party, now time.Time) []Warning {
	w := &warnings{now: now}
	w.ofClocks(measured(parties, clocks(ctx, held, own, now)))
	return w.all
}
