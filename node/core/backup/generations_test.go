package backup

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"pyvnode/node/base/explain"
)

func reason(err error) string {
	if err == nil {
		return ""
	}
	return explain.Error(err).Reason
}

func wantReason(t *testing.T, err error, want string) {
	t.Helper()
	if reason(err) != want {
		t.Fatalf("got error %v, want reason %q", err, want)
	}
}

func setFile(t *testing.T, dir, name, content string) {
	t.Helper()
	must(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
}

// wantRestored restores a backup, and checks the content of one file.
func wantRestored(t *testing.T, dir string, o RestoreOptions, name, want string) *Result {
	t.Helper()
	to := t.TempDir()
	r, err := Restore(t.Context(), dir, to, o)
	must(t, err)
	if got, err := os.ReadFile(filepath.Join(to, name)); string(got) != want {
		t.Errorf("restored %s is %q (%v), want %q", name, got, err, want)
	}
	return r
}

func generations(t *testing.T, dir string) int {
	t.Helper()
	c, err := List(dir)
	must(t, err)
	return len(c.Generations)
}

func TestRetentionKeeps23DailyWeeklyAndMonthlyGenerations(t *testing.T) {
	t.Parallel()
	first := *write(t, t.TempDir(), node(t)).Manifest
	var all []*Manifest
	add := func(at time.Time) {
		m := first
		m.Time = at
		all = slices.Insert(all, 0, &m)
		keep := retained(all)
		all = slices.DeleteFunc(all, func(m *Manifest) bool { return !keep[m] })
	}
	for day := range 800 {
		add(time.Date(2026, 1, 1+day, 3, 0, 0, 0, time.UTC))
		if day > 420 && len(all) != 23 {
			t.Fatalf("day %d: %d generations, want 23", day, len(all))
		}
	}

	history := slices.Clone(all)
	for _, months := range []int{6, 14, 1200} {
		all = slices.Clone(history)
		for day := range 5 {
			add(history[0].Time.AddDate(0, months, day))
		}
		add(history[0].Time.AddDate(0, 0, 6))
		if len(all) < 21 {
			t.Errorf("a clock that was %d months ahead left %d generations", months, len(all))
		}
	}

	all = history
	for range 12 {
		add(all[0].Time.AddDate(0, 3, 0))
	}
	if len(all) != 6 {
		t.Errorf("quarterly backups keep %d generations, want 6", len(all))
	}
}

func TestBackupSurvivesDamageToEachOfItsFiles(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	n, good, own := node(t), t.TempDir(), key(t)
	var last *Result
	for i, log := range []string{"one", "one two"} {
		put(t, n.Store, i, i+1)
		setFile(t, n.Data, "log", log)
		last = write(t, good, n, own.Recipient())
	}

	for _, name := range files(t, good)[1:] { // all but the lock
		for _, removed := range []bool{false, true} {
			t.Run(fmt.Sprint(name, " removed=", removed), func(t *testing.T) {
				dir := t.TempDir()
				must(t, os.CopyFS(dir, os.DirFS(good)))
				raw, err := os.ReadFile(filepath.Join(dir, name))
				must(t, err)
				raw[len(raw)/2] ^= 4
				setFile(t, dir, name, string(raw))
				if removed {
					must(t, os.Remove(filepath.Join(dir, name)))
				}

				o := restoring(own)
				_, err = Verify(t.Context(), dir, o)
				if slices.ContainsFunc(last.AllFiles(), func(f File) bool { return f.Name == name }) {
					wantReason(t, err, "damaged-backup")
					o.Salvage = true
					if r := wantRestored(t, dir, o, "key", "secret of alice"); !strings.Contains(fmt.Sprint(r.Warnings), name) {
						t.Errorf("salvage does not name the file: %q", r.Warnings)
					}
				} else {
					must(t, err)
				}

				_, err = Write(t.Context(), dir, n, Options{Recipients: []age.Recipient{own.Recipient()}, Expected: true})
				must(t, err)
				wantRestored(t, dir, restoring(own), "log", "one two")
			})
		}
	}
}

func TestFilesOfALostManifestAreKept(t *testing.T) {
	t.Parallel()
	n, dir := node(t), t.TempDir()
	write(t, dir, n)
	lost := write(t, dir, n, key(t).Recipient())
	setFile(t, dir, ManifestFile, "")
	setFile(t, dir, lost.fileName(), "")
	_, err := Verify(t.Context(), dir, restoring())
	wantReason(t, err, "damaged-backup")

	for range keepLatest + 1 {
		write(t, dir, n)
	}
	for _, f := range lost.AllFiles() {
		must(t, f.check(t.Context(), dir))
	}
}

func TestNewerFormatIsLeftAlone(t *testing.T) {
	t.Parallel()
	n, dir := node(t), t.TempDir()
	var text bytes.Buffer
	must(t, write(t, dir, n).encode(&text))
	newer := strings.Replace(strings.TrimSpace(text.String()), manifestFormat, "pyvnode-backup-5", 1)
	setFile(t, dir, ManifestFile, string(withSum([]byte(newer))))
	if _, err := Write(t.Context(), dir, n, Options{Recipients: owners}); !errors.Is(err, errNewer) {
		t.Errorf("got %v, want %v", err, errNewer)
	}
}

func TestLastGoodCopyIsKeptUntilItsLossIsAccepted(t *testing.T) {
	t.Parallel()
	n, dir, old, next := node(t), t.TempDir(), key(t), key(t)
	setFile(t, n.Data, "log", "one two")
	first := write(t, dir, n, old.Recipient())

	setFile(t, n.Data, "log", "one three")
	setFile(t, n.Data, "box/a", "newer letter")
	o := Options{Recipients: []age.Recipient{next.Recipient()}, Purge: true}
	for range keepLatest + 1 {
		_, err := Write(t.Context(), dir, n, o)
		wantReason(t, err, "backup-incomplete")
	}
	_, err := Verify(t.Context(), dir, restoring(next))
	wantReason(t, err, "wrong-key")
	wantRestored(t, dir, restoring(old, next), "log", "one two")
	wantRestored(t, dir, restoring(old, next), "box/a", "newer letter")
	older := restoring(old)
	older.Generation = first.Number
	wantRestored(t, dir, older, "box/a", "secret letter")

	o.AcceptLoss = []string{"log"}
	r, err := Write(t.Context(), dir, n, o)
	must(t, err)
	wantRestored(t, dir, restoring(next), "log", "one three")
	if got := files(t, dir); len(got) != len(r.AllFiles())+3 { // two manifests and the lock
		t.Errorf("the purge left %q", got)
	}
}

func TestNothingExpiresWhileHeld(t *testing.T) {
	t.Parallel()
	n, dir := node(t), t.TempDir()
	o := Options{Recipients: owners, KeepAll: true, Now: func() time.Time { return time.Unix(1e9, 0) }}
	for range 5 {
		_, err := Write(t.Context(), dir, n, o)
		must(t, err)
	}
	held := generations(t, dir)
	o.KeepAll = false
	_, err := Write(t.Context(), dir, n, o)
	must(t, err)
	if got := generations(t, dir); held != 5 || got != keepLatest {
		t.Errorf("%d generations while held and %d afterwards, want 5 and %d", held, got, keepLatest)
	}
}

func TestFilesAreSharedOnlyUnderTheSamePassphrase(t *testing.T) {
	t.Parallel()
	n, dir := node(t), t.TempDir()
	for i, step := range []struct {
		passphrase string
		pieces     int
	}{{"first", 1}, {"first", 2}, {"second", 1}} {
		log := strings.Repeat("line ", i+1)
		setFile(t, n.Data, "log", log)
		r, err := Write(t.Context(), dir, n, Options{Passphrase: step.passphrase, WorkFactor: 2, New: true})
		must(t, err)
		if got := len(r.Store("log").files()); got != step.pieces {
			t.Errorf("backup %d: %d pieces, want %d", i+1, got, step.pieces)
		}
		wantRestored(t, dir, RestoreOptions{Describe: describe, Unlock: UnlockWith(step.passphrase)}, "log", log)
	}
}

func TestBackupLeavesOtherPeoplesFiles(t *testing.T) {
	t.Parallel()
	dir, n := t.TempDir(), node(t)
	theirs := []string{"pyvnode-20270109-ledger.entries", "pyvnode-20270109-ledger.entries.zst", "pyvnode-270109-data.tar.gz", "pyvnode-000009-notes.part"}
	for _, name := range theirs {
		setFile(t, dir, name, "a copy for the auditor")
	}

	write(t, dir, n)
	write(t, dir, n)
	r, err := Write(t.Context(), dir, n, Options{Recipients: owners, Purge: true})
	must(t, err)
	if r.Number != 3 {
		t.Errorf("the third generation has the number %d", r.Number)
	}
	for _, name := range theirs {
		_, err := os.Stat(filepath.Join(dir, name))
		must(t, err)
	}
}

func TestAnotherKeyNeitherReplacesNorPurgesByMistake(t *testing.T) {
	t.Parallel()
	dir, n := t.TempDir(), node(t)
	first := write(t, dir, n)

	_, err := Write(t.Context(), dir, n, Options{Passphrase: "the vault's", WorkFactor: 1, Purge: true})
	wantReason(t, err, "wrong-key")

	put(t, n.Store, 0, 1)
	successor := Options{Recipients: []age.Recipient{key(t).Recipient()}, Purge: true}
	second, err := Write(t.Context(), dir, n, successor)
	wantReason(t, err, "not-purged")
	if added := second.Files[len(second.Files)-1]; added.Key == first.Files[0].Key {
		t.Error("the former owner's copy of the node's key opens the new entries")
	}

	if elsewhere := write(t, t.TempDir(), n, key(t).Recipient()); elsewhere.Files[0].Key == second.Files[len(second.Files)-1].Key {
		t.Error("a backup for another recipient has the same key")
	}

	_, err = Write(t.Context(), dir, n, successor)
	must(t, err)
	if got := generations(t, dir); got != 1 {
		t.Errorf("the repeated purge left %d generations", got)
	}
}
