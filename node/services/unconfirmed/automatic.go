package unconfirmed

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"pyvnode/ledger/durable"
	"pyvnode/node/core/datadir"
)

// readyPoll is how often a monitor checks whether the node can resubmit.
const readyPoll = 200 * time.Millisecond

// resubmitMarked resubmits the records of the networks that have [datadir.ResubmitFile], and removes
// that mark. A record that is refused stays listed for the administrator.
func (m *Monitor) resubmitMarked(ctx context.Context) error {
	var marked []string
	for e := range m.Reader.History(ctx) {
		if durable.Exists(filepath.Join(e.Data, datadir.ResubmitFile)) {
			marked = append(marked, e.Data)
		}
	}
	if len(marked) == 0 {
		return nil
	}

	own, _ := m.Reader.Own()
	if !slices.Contains(m.Reader.FrozenKeys(ctx), own) {
		if err := m.resubmitFrom(ctx, marked); err != nil {
			return err
		}
	}
	var errs []error
	for _, data := range marked {
		errs = append(errs, os.Remove(filepath.Join(data, datadir.ResubmitFile)), durable.SyncDir(data))
	}
	return errors.Join(errs...)
}

// resubmitFrom resubmits the records of the earlier networks in the given directories.
func (m *Monitor) resubmitFrom(ctx context.Context, dirs []string) error {
	for {
		ready := m.Ready(ctx) // a transaction is listed as refused until its book is brought forward
		all, err := List(ctx, m.Reader, m.Books)
		if err != nil {
			return err
		}
		m.listed.Store(&all)
		some := slices.DeleteFunc(slices.Clone(all), func(r Record) bool { return !slices.Contains(dirs, r.data) })
		if len(some) == 0 {
			return nil
		}
		if !ready {
			if err := m.awaitReady(ctx); err != nil {
				return err
			}
			continue
		}

		left, err := Resubmit(ctx, some, m.Writer, m.Books)
		if err != nil {
			return err
		}
		m.Log.Info("resubmitted the records that the change of parties dropped", "records", len(some)-len(left), "left", len(left))
		if len(all) < Max || len(left) == len(some) {
			return nil
		}
	}
}

func (m *Monitor) awaitReady(ctx context.Context) error {
	for !m.Ready(ctx) {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(readyPoll):
		}
	}
	return nil
}
