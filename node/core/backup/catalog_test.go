package backup

import (
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"pyvnode/ledger/store"
	"pyvnode/node/core/records"

	"filippo.io/age"
)

// writePlain writes the files of a backup as releases up to 0.9.0 did, and returns their writer. The manifest
// is left to the caller.
func writePlain(t *testing.T, dir string, n Node) *writer {
	t.Helper()
	must(t, os.MkdirAll(dir, 0o700))
	w, err := newWriter(dir, n, Options{})
	must(t, err)
	w.next = &Manifest{
		Time:    time.Now().UTC().Truncate(time.Second),
		Name:    n.Store.Genesis().Name,
		Origin:  n.Origin,
		Number:  1,
		Entries: n.Store.Held().Entries,
		Held:    n.Store.Watermark(n.Store.Held()),
	}
	addPlain(t, w, segment, n.Store)
	return w
}

// addPlain adds a ledger to a generation, without encryption.
func addPlain(t *testing.T, w *writer, part string, s *store.Store) {
	t.Helper()
	f, err := w.add(t.Context(), part+compressedSuffix, w.compressed(func(out io.Writer) error {
		_, err := records.NewReader(s, nil).ExportEntries(t.Context(), out, nil)
		return err
	}))
	must(t, err)
	w.next.Files = append(w.next.Files, f)
}

// writeFormat2 writes a backup as release 0.2.0 did, with the file "key" as its only secret.
func writeFormat2(t *testing.T, dir string, n Node, predecessors int, to age.Recipient) {
	t.Helper()
	w := writePlain(t, dir, n)
	m := w.next
	secrets, err := w.add(t.Context(), oldSecrets, encryptionFor(to).encrypted(func(out io.Writer) error {
		return w.archiveDir(t.Context(), out, n.Data, func(name string) bool { return name != "key" })
	}))
	must(t, err)
	m.Files = append(m.Files, secrets)
	m.Format = "pyvnode-backup-2"
	m.Predecessors = predecessors
	text, err := json.MarshalIndent(m, "", "  ")
	must(t, err)
	setFile(t, dir, ManifestFile, string(withSum(text)))
}

func TestOldBackupsBecomeGenerations(t *testing.T) {
	t.Parallel()
	n, dir, own := node(t), t.TempDir(), key(t)
	sub := filepath.Join(dir, n.Store.Genesis().Network().Short())
	writeFormat2(t, dir, n, 0, own.Recipient())
	setFile(t, n.Data, "key", "rotated")
	writeFormat2(t, sub, n, 1, own.Recipient())
	wantRestored(t, dir, restoring(own), "key", "rotated")

	// The old archive has the only good copy of a store that fails now.
	setFile(t, n.Data, "key", "damaged")
	n.Sources[1].Check = func(string) error { return errors.New("damaged") }
	o := Options{Recipients: []age.Recipient{own.Recipient()}, Purge: true}
	for range 2 {
		_, err := Write(t.Context(), dir, n, o)
		wantReason(t, err, "backup-incomplete")
	}
	wantRestored(t, dir, restoring(own), "key", "rotated")
	first := restoring(own)
	first.Generation = 1
	wantRestored(t, dir, first, "key", "secret of alice")
	if slices.Contains(files(t, sub), ManifestFile) {
		t.Error("release 0.2.0 could still prune the subdirectory")
	}

	setFile(t, n.Data, "key", "repaired")
	n.Sources[1].Check = nil
	_, err := Write(t.Context(), dir, n, o)
	must(t, err)
	wantRestored(t, dir, restoring(own), "key", "repaired")
	if left := append(files(t, dir), files(t, sub)...); slices.Contains(left, nameOf(1, oldSecrets)) {
		t.Errorf("the purge left %q", left)
	}
}

func TestPurgeKeepsAnOldArchiveThatMayHaveAMissingStore(t *testing.T) {
	t.Parallel()
	n, dir, own := node(t), t.TempDir(), key(t)
	writeFormat2(t, dir, n, 0, own.Recipient())
	must(t, os.Remove(filepath.Join(n.Data, "key")))
	n.Irreplaceable = []string{"key"}

	o := Options{Recipients: []age.Recipient{own.Recipient()}, Purge: true}
	for range 2 {
		_, err := Write(t.Context(), dir, n, o)
		wantReason(t, err, "not-purged")
	}
	first := restoring(own)
	first.Generation = 1
	wantRestored(t, dir, first, "key", "secret of alice")

	o.AcceptLoss = []string{"key"}
	_, err := Write(t.Context(), dir, n, o)
	must(t, err)
}
