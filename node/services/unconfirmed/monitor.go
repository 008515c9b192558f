package unconfirmed

import (
	"context"
	"log/slog"
	"sync/atomic"

	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

// Monitor warns a running node of the records that an earlier network never confirmed.
type Monitor struct {
	Reader *records.Reader
	Books  *books.Local
	Log    *slog.Logger

	listed atomic.Pointer[[]Record] // as of the start
}

// Find finds the records that an earlier network never confirmed.
func (m *Monitor) Find(ctx context.Context) {
	all, err := List(ctx, m.Reader, m.Books)
	if err != nil && ctx.Err() == nil {
		m.Log.Warn("cannot list the unconfirmed records of an earlier network", "error", err)
	}
	m.listed.Store(&all)
}

// Warnings warns of such records until they are resubmitted or dismissed.
func (m *Monitor) Warnings() []health.Warning {
	listed := m.listed.Load()
	if listed == nil {
		return nil
	}
	n := Count(context.Background(), m.Reader, *listed)
	if n == 0 {
		return nil
	}
	return []health.Warning{{
		Reason:  "unconfirmed-records",
		Message: problem.Plural(n, "record", "records") + " of this node came too late for the change of parties",
		Hint:    "check them, and resubmit those that are yours",
		ToDo:    problem.Do(problem.ListUnconfirmed),
	}}
}
