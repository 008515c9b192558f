package backup

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
)

// BenchmarkBackup backs up a ledger on disk of PYVNODE_ENTRIES entries: all of it, then again when 1,000
// more are there, and restores it. Beside it, restic does the same with the directory, if it is installed.
// Its copy is then audited, which tells as much about it as restoring does.
func BenchmarkBackup(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(200)) // as the program does
	many := ledgertest.Number(b, "PYVNODE_ENTRIES", 100_000)
	data, to := filepath.Join(b.TempDir(), "data"), filepath.Join(b.TempDir(), "backup")
	ok := func(err error) {
		b.Helper()
		if err != nil {
			b.Fatal(err)
		}
	}
	g := ledgertest.Genesis(b, ledgertest.Doc("alice", "bob"))
	ok(store.CreateDir(b.Context(), data, g))
	d, _, err := store.OpenDir(b.Context(), data, store.DirOptions{Options: store.Options{Key: ledgertest.Key("alice")}})
	ok(err)
	fill := func(from, to int) {
		for ; from < to; from += 256 {
			var drafts []*ledger.Draft
			for n := from; n < min(from+256, to); n++ {
				drafts = append(drafts, ledgertest.Draft(b, g, "vote", n))
			}
			pending, err := d.Submit(b.Context(), drafts...)
			ok(err)
			_, err = pending.Wait(b.Context())
			ok(err)
		}
	}
	fill(0, many)
	timed := func(what string, do func() error) {
		began := time.Now()
		ok(do())
		b.ReportMetric(time.Since(began).Seconds(), what)
	}
	write := func() error {
		_, err := Write(b.Context(), to, Node{Store: d.Store, Data: data}, Options{Recipients: owners})
		return err
	}
	_, missing := exec.LookPath("restic")
	repository := filepath.Join(b.TempDir(), "restic")
	restic := func(args ...string) error {
		if missing != nil {
			return nil
		}
		cmd := exec.CommandContext(b.Context(), "restic", append([]string{"--quiet", "--no-cache", "--repo", repository}, args...)...)
		cmd.Env = append(os.Environ(), "RESTIC_PASSWORD=correct horse battery")
		out, err := cmd.CombinedOutput()
		if err != nil {
			return fmt.Errorf("restic: %w\n%s", err, out)
		}
		return nil
	}
	size := func(dir string) float64 {
		sum := 0.0
		_ = filepath.WalkDir(dir, func(_ string, e fs.DirEntry, _ error) error {
			if info, err := e.Info(); err == nil && !e.IsDir() {
				sum += float64(info.Size())
			}
			return nil
		})
		return sum / 1e6
	}
	ok(restic("init"))
	for b.Loop() {
		timed("s/first", write)
		timed("restic-s/first", func() error { return restic("backup", data) })
		fill(many, many+1000)
		timed("s/next", write)
		timed("restic-s/next", func() error { return restic("backup", data) })
		timed("s/restore", func() error {
			defer debug.SetGCPercent(debug.SetGCPercent(50)) // as the command does
			_, err := Restore(b.Context(), to, filepath.Join(b.TempDir(), "new"), restoring())
			return err
		})
		copied := b.TempDir()
		timed("restic-s/restore", func() error { return restic("restore", "latest", "--target", copied) })
		if missing == nil {
			timed("restic-s/audit", func() error {
				report, err := audit.Directory(b.Context(), filepath.Join(copied, data), audit.Options{})
				if err == nil && (!report.Clean() || report.Entries != uint64(many+1000)) {
					err = fmt.Errorf("restic's copy has %d entries and the findings %v", report.Entries, report.Findings)
				}
				return err
			})
		}
		b.ReportMetric(size(to), "MB")
		if missing == nil {
			b.ReportMetric(size(repository), "restic-MB")
		}
	}
	ok(d.Close())
}
