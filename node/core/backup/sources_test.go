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
	after, err := Write(t.Context(), dir, n, Options{Recipients: owners})
	wantReason(t, err, "backup-incomplete")
	if len(after.of(kept.part())) != 1 {
		t.Errorf("the backup no longer lists %s", kept.Name)
	}
	must(t, kept.check(t.Context(), dir))
}

func TestBackupKeepsTheBestCopyOfAnEarlierLedger(t *testing.T) {
	t.Parallel()
	n, dir := node(t), t.TempDir()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice"))
	n.Predecessors = []ledger.Hash{g.Network()}
	copyWith := func(entries int) []*records.Reader {
		s, _, err := store.Open(t.Context(), storetest.NewMemory(), g, store.Options{})
		must(t, err)
		t.Cleanup(func() { must(t, s.Close()) })

		log := &ledger.Log{Origin: ledgertest.Origin("alice")}
		for i := range entries {
			e := ledgertest.Sign(t, g, "alice", log, i)
			log.Advance(e)
			_, err := s.IngestRange(t.Context(), []*ledger.Entry{e})
			must(t, err)
		}
		return []*records.Reader{records.NewReader(s, nil)}
	}

	for _, step := range []struct {
		name              string
		final, incomplete []*records.Reader
		wantPart          string
		wantEntries       uint64
		wantFailure       bool
	}{
		{"first copy", nil, copyWith(1), incompletePart(g.Network()), 1, false},
		{"longer copy", nil, copyWith(2), incompletePart(g.Network()), 2, false},
		{"shorter copy", nil, copyWith(1), incompletePart(g.Network()), 2, true},
		{"no copy", nil, nil, incompletePart(g.Network()), 2, true},
		{"copy is back", nil, copyWith(2), incompletePart(g.Network()), 2, false},
		{"final ledger", copyWith(3), nil, earlierPart(g.Network()), 3, false},
		{"copy after the final ledger", nil, copyWith(4), earlierPart(g.Network()), 3, true},
	} {
		n.Earlier = step.final
		n.Incomplete = step.incomplete
		r, err := Write(t.Context(), dir, n, Options{Recipients: owners})
		if r == nil || (err != nil) != step.wantFailure {
			t.Fatalf("%s: got the error %v", step.name, err)
		}

		got := slices.DeleteFunc(slices.Clone(r.Files), func(f File) bool { return f.part() == segment })
		if len(got) != 1 || got[0].part() != step.wantPart || got[0].Entries != step.wantEntries {
			t.Errorf("%s: the generation has %+v, want %s with %d entries", step.name, got, step.wantPart, step.wantEntries)
		}
	}
}
