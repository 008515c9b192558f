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

// Monitor resubmits the records that a change of parties has just dropped, and warns of all others that an
// earlier network never confirmed.
type Monitor struct {
	Reader *records.Reader
	Writer records.Writer
	Books  *books.Local // writes with Writer
	// Ready reports whether the node can write, and has brought its books forward.
	Ready func(context.Context) bool
	Log   *slog.Logger

	listed atomic.Pointer[[]Record] // as of the start
}

// Run finds the unconfirmed records, and resubmits those that need no administrator.
func (m *Monitor) Run(ctx context.Context) {
	m.find(ctx)
	if err := m.resubmitMarked(ctx); err != nil && ctx.Err() == nil {
		m.Log.Warn("cannot resubmit the records that the change of parties dropped", "error", err)
	}
}

func (m *Monitor) find(ctx context.Context) {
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
