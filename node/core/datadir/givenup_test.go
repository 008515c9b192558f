package datadir

import (
	"bytes"
	"os"
	"strings"
	"testing"
)

// newRigAfterLoss returns a node that has given up all its entries, and the file with the intact ones.
// That file is no longer in the data directory.
func newRigAfterLoss(t *testing.T) (*rebuildRig, []byte) {
	r := newRebuildRig(t)
	r.harm("ledger/*.sst", os.Remove)
	r.rebuild()
	abandoned, err := os.ReadFile(r.acceptLoss().File)
	r.must(err)
	r.harm(AbandonedDir, os.RemoveAll)
	return r, abandoned
}

func TestImportRefusesEntriesThatWereGivenUp(t *testing.T) {
	t.Parallel()
	r, abandoned := newRigAfterLoss(t)

	// The log first ends before the file's entries, then just at them, and then beyond them.
	for run := range 3 {
		r.withLedger(func(l *Ledger) {
			_, err := l.Importer.ImportEntries(t.Context(), bytes.NewReader(abandoned), nil)
			if err == nil || !strings.Contains(err.Error(), "gave up") {
				t.Errorf("import %d: %v", run, err)
			}
			r.fill(l, (2+run)*entriesPerRun)
		})
	}
}

func TestImportTakesBackGivenUpEntriesWithTheirPast(t *testing.T) {
	t.Parallel()
	r, abandoned := newRigAfterLoss(t)

	r.withLedger(func(l *Ledger) {
		for _, file := range [][]byte{r.older.Bytes(), abandoned} {
			_, err := l.Importer.ImportEntries(t.Context(), bytes.NewReader(file), nil)
			r.must(err)
		}
		if got := l.Holding().Entries; got != 2*entriesPerRun {
			t.Errorf("the ledger has %d entries", got)
		}
	})
}
