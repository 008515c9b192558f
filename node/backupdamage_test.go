package node

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/stores"
	"pyvnode/node/maintenance/recovery"
)

// breakLedger overwrites the first block of each table, so that a data directory's ledger does not open.
func breakLedger(t *testing.T, data string) {
	t.Helper()
	tables, err := durable.Glob(data, store.LedgerDir+"/*.sst")
	must(t, err)
	for _, file := range tables {
		content, err := os.ReadFile(file)
		must(t, err)
		copy(content, "damage")
		must(t, os.WriteFile(file, content, 0o600))
	}
}

// succeed moves the node into a new network without the old network's signatures, and returns the
// directory of the old ledger.
func (b *backupRig) succeed() string {
	b.t.Helper()
	n, err := OpenForReading(b.t.Context(), Options{Data: b.Data})
	must(b.t, err)
	own, _ := n.Own()
	before := &ledger.Predecessor{Network: b.network, Digest: n.Holding().Digest}
	must(b.t, n.Close())

	next, err := datadir.NewGenesis(own, ledger.GenesisDoc{Name: "Next", Predecessor: before})
	must(b.t, err)
	_, err = DataDir(b.Data).Join(b.t.Context(), next)
	must(b.t, err)
	return store.EarlierData(b.Data, b.network)
}

func TestEarlierLedgerThatDoesNotOpen(t *testing.T) {
	t.Parallel()
	b := newBackupRig(t)
	putNote(t, b.Data)
	breakLedger(t, b.succeed())

	n, err := OpenForReading(t.Context(), Options{Data: b.Data})
	must(t, err)
	warnings := datadir.MissingWarnings(n.Reader)
	must(t, n.Close())
	if !slices.ContainsFunc(warnings, func(w health.Warning) bool {
		return w.Reason == "damaged-ledger" && w.Grave && w.ToDo.Task == problem.RebuildLedger
	}) {
		t.Errorf("no grave warning advises a rebuild: %+v", warnings)
	}

	b.backUp("backup-incomplete")
}

func TestVerifyBackupNamesAnUnfetchedLedger(t *testing.T) {
	t.Parallel()
	b := newBackupRig(t)
	must(t, os.RemoveAll(b.succeed()))
	b.backUp("")

	r, err := recovery.VerifyBackup(t.Context(), b.Dir, recovery.RestoreOptions{Stores: Stores, Unlock: backup.UnlockWith(b.secret)})
	must(t, err)
	if !strings.Contains(strings.Join(r.Warnings, "\n"), "no intact final ledger of 1 earlier network") {
		t.Errorf("got the warnings %q", r.Warnings)
	}
}

func TestBackupSavesTheVaultIfTheLedgerDoesNotOpen(t *testing.T) {
	t.Parallel()
	b := newBackupRig(t)
	putNote(t, b.Data)
	b.backUp("")

	n, err := OpenForWriting(t.Context(), Options{Data: b.Data}, nil)
	must(t, err)
	_, err = n.Store().Append(t.Context(), ledgertest.Draft(t, n.Genesis(), "note", 2))
	must(t, err)
	must(t, n.Close())
	file := b.add(b.open(b.Data))
	breakLedger(t, b.Data)

	_, damage := OpenForReading(t.Context(), Options{Data: b.Data})
	if damage == nil || !datadir.NeedsRebuild(damage) {
		t.Fatalf("opening the ledger returned %v, want damage", damage)
	}
	r, err := recovery.BackupWithoutLedger(t.Context(), Options{Data: b.Data}, b.BackupOptions, damage)
	if r == nil || err == nil || r.Entries != 1 {
		t.Fatalf("got %+v and %v, want a failed generation that keeps the older ledger", r, err)
	}

	restored := b.restore()
	b.wantFile(restored, file)
	if got := health.ReadRestoreState(restored).Signed.Entries; got != 2 {
		t.Errorf("the restored node waits for a log of %d entries, want 2", got)
	}
}

func TestRestoreReportDatesALossBeforeTheBackup(t *testing.T) {
	t.Parallel()
	since := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		from       time.Time
		formerSize uint64
		want       string
	}{
		"short log":     {since, 2, "records and votes after 2026-03-01 12:00:00 UTC return"},
		"empty log":     {time.Time{}, 2, "records and votes of the current network return"},
		"possible loss": {since, 0, "other changes after 2026-03-01 12:00:00 UTC"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBackupRig(t)
			b.Safeguards = &health.RestoreState{
				Doubt:  health.Gap{From: c.from, Until: since.Add(time.Hour)},
				Signed: health.LogSize{Network: b.network, Entries: c.formerSize},
			}
			b.backUp("")

			state := health.ReadRestoreState(b.restore())
			if report := state.Warnings()[0].Message; !strings.Contains(report, c.want) {
				t.Errorf("the report lacks %q: %s", c.want, report)
			}
			if !state.Gap.From.Equal(c.from) {
				t.Errorf("ballots date the loss from %v, want %v", state.Gap.From, c.from)
			}
		})
	}
}

func TestRestoreSkipsTheHoldsOfOlderBackups(t *testing.T) {
	t.Parallel()
	b := newBackupRig(t)
	const hold = "holds/8a6e0804-2bd0-4672-b79d-d97027f9071a.json"
	must(t, os.Mkdir(filepath.Join(b.Data, "holds"), 0o700))
	must(t, os.WriteFile(filepath.Join(b.Data, hold), []byte("{}\n"), 0o600))
	b.Stores = append(slices.Clone(Stores), stores.Store{Path: "holds/*.json", Scope: stores.ScopeNode, Backup: stores.BackupSecret, Private: true})
	b.backUp("")

	restored := filepath.Join(t.TempDir(), "data")
	r, err := recovery.Restore(t.Context(), b.Dir, recovery.RestoreOptions{Stores: Stores, Options: Options{Data: restored}, Unlock: backup.UnlockWith(b.secret)})
	must(t, err)
	if r.Store(hold) == nil || durable.Exists(filepath.Join(restored, hold)) {
		t.Errorf("the backup lacks %s, or it was restored", hold)
	}

	b.Stores = Stores
	b.backUp("")
}
