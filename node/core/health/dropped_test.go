package health_test

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/salvage"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/core/health"
	"pyvnode/node/nodetest"
)

func TestSavedEntriesAreComparedWithTheFinalLedger(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("a"))
	history := func(votes ...int) (all []*ledger.Entry) {
		log := &ledger.Log{Origin: ledgertest.Origin("a")}
		for _, n := range votes {
			e := ledgertest.Sign(t, g, "a", log, n)
			log.Advance(e)
			all = append(all, e)
		}
		return all
	}
	original := history(1, 2)
	data := replacedCopyWithSaved(t, g, original[1])

	for name, c := range map[string]struct {
		final    []*ledger.Entry
		warnings int
	}{
		"same":      {original, 0},
		"rewritten": {history(1, 3), 1},
		"shorter":   {original[:1], 1},
	} {
		final, _, err := store.Open(t.Context(), storetest.NewMemory(), g, store.Options{})
		nodetest.Must(t, err)
		_, err = final.IngestRange(t.Context(), c.final)
		nodetest.Must(t, err)

		d, err := health.FindDropped(t.Context(), data, final)
		if err != nil || len(d.Omissions) != c.warnings {
			t.Errorf("%s: got %+v and %v, want %d warnings", name, d.Omissions, err, c.warnings)
		}
		nodetest.Must(t, final.Close())
	}
}

// replacedCopyWithSaved returns the data directory of an earlier network. The node's own copy of the
// ledger in it is empty, apart from one entry that a rebuild has saved.
func replacedCopyWithSaved(t *testing.T, g *ledger.Genesis, saved *ledger.Entry) string {
	t.Helper()
	var file bytes.Buffer
	w, err := ledger.NewEntryFileWriter(&file, g)
	nodetest.Must(t, err)
	nodetest.Must(t, w.Write(saved))
	nodetest.Must(t, w.Close())
	read := func(use func(io.Reader) error) error { return use(bytes.NewReader(file.Bytes())) }

	data := t.TempDir()
	database := filepath.Join(data, store.LedgerDir)
	nodetest.Must(t, store.CreateDir(t.Context(), data, g))
	d, _, err := store.OpenDir(t.Context(), data, store.DirOptions{})
	nodetest.Must(t, err)
	_, err = salvage.Fill(t.Context(), database, d.Store, salvage.Options{
		Copies:   []salvage.Source{salvage.EntryFiles("file", g.Network(), read)},
		Progress: func(uint64) {},
		Warn:     func(err error) { t.Error(err) },
	})
	nodetest.Must(t, err)
	nodetest.Must(t, d.Close())
	nodetest.Must(t, os.Rename(database, filepath.Join(data, store.OwnLedgerDir)))
	return data
}
