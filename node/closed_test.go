package node

import (
	"errors"
	"io"
	"testing"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/core/records"
)

// A scrape, an event stream, a job or a command can outlast the time that a stopping node gives it.
func TestLateReadersOfAClosedNodeGetErrors(t *testing.T) {
	t.Parallel()
	ctx, dir := t.Context(), founded(t)
	putNote(t, dir)
	r, _ := running(t, RunOptions{Data: dir})
	reader := r.host.Reader
	feed := reader.Arrivals()
	_, err := reader.Store().Append(ctx, ledgertest.Draft(t, reader.Genesis(), "note", 2))
	must(t, err)
	must(t, r.Close())

	status := r.Status()
	r.core.Holdings(ctx, &status)
	reader.Store().DiskStats()

	snapshot, err := reader.Store().Snapshot()
	must(t, err)
	_, snapshotErr := store.ReadGenesis(ctx, store.ReadOnly(snapshot))
	must(t, snapshot.Close())
	_, _, feedErr := feed.Next(ctx, 10)
	_, _, pageErr := reader.Page(ctx, records.Paged{Kind: "note", Rows: 10})
	_, exportErr := reader.ExportEntries(ctx, io.Discard, nil)
	_, writeErr := reader.Store().Append(ctx, ledgertest.Draft(t, reader.Genesis(), "note", 3))

	for name, err := range map[string]error{
		"snapshot": snapshotErr,
		"feed":     feedErr,
		"page":     pageErr,
		"export":   exportErr,
		"write":    writeErr,
	} {
		if !errors.Is(err, store.ErrClosed) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
