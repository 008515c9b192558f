package backup

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"filippo.io/age"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/core/records"
)

func TestLinkedSecretsAreBackedUpAndSurviveAnUnmountedDisk(t *testing.T) {
	t.Parallel()
	n, dir, disk, k := node(t), t.TempDir(), t.TempDir(), key(t)
	for _, p := range n.Sources[1:3] {
		must(t, os.Rename(p.Path, filepath.Join(disk, p.Name)))
		must(t, os.Symlink(filepath.Join(disk, p.Name), p.Path))
	}
	write(t, dir, n, k.Recipient())

	must(t, os.RemoveAll(disk))
	if _, err := Write(t.Context(), dir, n, Options{Recipients: []age.Recipient{k.Recipient()}}); err == nil {
		t.Error("a backup without the secrets' disk succeeded")
	}

	newDisk := t.TempDir()
	must(t, os.Mkdir(filepath.Join(newDisk, "lost+found"), 0o700))
	_, err := Restore(t.Context(), dir, newDisk, restoring(k))
	must(t, err)
	for _, name := range []string{"key", "box/a", "lost+found"} {
		_, err := os.Stat(filepath.Join(newDisk, name))
		must(t, err)
	}
}

func TestBackupKeepsAnEarlierLedgerThatTheNodeLost(t *testing.T) {
	t.Parallel()
	n, dir := node(t), t.TempDir()
	old, _, err := store.Open(t.Context(), storetest.NewMemory(), ledgertest.Genesis(t, ledgertest.Doc("alice")), store.Options{})
	must(t, err)
	t.Cleanup(func() { must(t, old.Close()) })
	n.Predecessors = []ledger.Hash{old.Genesis().Network()}
	n.Earlier = []*records.Reader{records.NewReader(old, nil)}
	before := write(t, dir, n)
	kept := before.Files[slices.IndexFunc(before.Files, func(f File) bool { return f.isEarlier() })]

	n.Earlier = nil
	after, err := Write(t.Context(), dir, n, Options{})
	wantReason(t, err, "backup-incomplete")
	if len(after.of(kept.part())) != 1 {
		t.Errorf("the backup no longer lists %s", kept.Name)
	}
	must(t, kept.check(t.Context(), dir))
}
