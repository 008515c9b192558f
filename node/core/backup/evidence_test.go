package backup

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
)

func TestNewFileIsReadBack(t *testing.T) {
	t.Parallel()
	for _, damaged := range []bool{false, true} {
		w := &writer{Catalog: &Catalog{dir: t.TempDir()}, next: new(Manifest)}
		_, err := w.addFile(t.Context(), "part", func(out io.Writer) error {
			// The data must exceed the buffer, so that it reaches the disk before it is damaged.
			if _, err := out.Write(make([]byte, 1<<20)); err != nil || !damaged {
				return err
			}

			f, err := os.OpenFile(filepath.Join(w.dir, files(t, w.dir)[0]), os.O_WRONLY, 0)
			must(t, err)
			_, err = f.WriteString("damage")
			must(t, errors.Join(err, f.Close()))
			return nil
		})
		if (err != nil) != damaged {
			t.Errorf("damaged is %v, and the error is %v", damaged, err)
		}
	}
}

func TestBackupIsNotRestorableUnlessItsLedgerImports(t *testing.T) {
	t.Parallel()
	n, dir := node(t), t.TempDir()
	put(t, n.Store, 0, 1)
	write(t, dir, n)
	_, err := Verify(t.Context(), dir, restoring())
	must(t, err)

	// Store a log whose first entry has a bad signature. IngestRange accepts it, because it
	// verifies only the last entry's signature. The backup then has correct checksums, and only
	// importing it can find the forgery.
	log := &ledger.Log{Origin: ledgertest.Origin("mallory")}
	forged := ledgertest.Sign(t, n.Store.Genesis(), "mallory", log, 1)
	forged.Signature[0] ^= 1
	forged, err = ledger.DecodeEntry(forged.Append(nil))
	must(t, err)
	log.Advance(forged)
	_, err = n.Store.IngestRange(t.Context(), []*ledger.Entry{forged, ledgertest.Sign(t, n.Store.Genesis(), "mallory", log, 2)})
	must(t, err)
	write(t, dir, n)

	if _, err := Verify(t.Context(), dir, restoring()); !errors.As(err, new(*ledger.InvalidError)) {
		t.Errorf("got %v, want an invalid entry", err)
	}
}
