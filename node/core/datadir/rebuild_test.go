package datadir

import (
	"bytes"
	"crypto/rand"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/needtest"
	"pyvnode/ledger/salvage"
	"pyvnode/ledger/store"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/p2p/netstatus"
)

// entriesPerRun fills several blocks of a table or a write-ahead log.
const entriesPerRun = 200

// rebuildRig is a sole party that has run twice. Its older entries are in a table, and the newer ones in
// the write-ahead log.
type rebuildRig struct {
	*testing.T
	Options
	genesis *ledger.Genesis
	signer  Signer
	older   bytes.Buffer // an export of the first run
	backup  string       // named in rebuilds
}

func newRebuildRig(t *testing.T) *rebuildRig {
	r := &rebuildRig{T: t, Options: Options{Data: filepath.Join(t.TempDir(), "data"), Frugal: true}}
	key, _, err := identity.Create(r.Data, rand.Reader)
	r.must(err)
	r.signer.Key = key
	doc := ledgertest.Doc("alice")
	doc.Members = []ledger.Origin{ledger.OriginOf(key)}
	r.genesis = ledgertest.Genesis(t, doc)
	r.must(store.CreateDir(t.Context(), r.Data, r.genesis))

	r.withLedger(func(l *Ledger) {
		r.fill(l, 0)
		_, err := l.ExportEntries(t.Context(), &r.older, nil)
		r.must(err)
	})

	// A clean stop would move the newer entries into a table too.
	database := filepath.Join(r.Data, store.LedgerDir)
	r.withLedger(func(l *Ledger) {
		r.fill(l, entriesPerRun)
		r.must(os.CopyFS(database+"-crashed", os.DirFS(database)))
	})
	r.must(os.RemoveAll(database))
	r.must(os.Rename(database+"-crashed", database))
	return r
}

func (r *rebuildRig) fill(l *Ledger, first int) {
	for i := range entriesPerRun {
		draft := ledgertest.Draft(r.T, r.genesis, "vote", first+i)
		draft.Hops = uint32(i % 3)
		_, err := l.Store().Append(r.Context(), draft)
		r.must(err)
	}
}

func (r *rebuildRig) must(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

func (r *rebuildRig) withLedger(do func(*Ledger)) {
	r.Helper()
	l, err := OpenForSigning(r.Context(), r.Options, r.genesis, r.signer)
	r.must(err)
	defer func() { r.must(l.Close()) }()
	do(l)
}

// harm applies a damage to the files that match a pattern.
func (r *rebuildRig) harm(pattern string, damage func(path string) error) {
	r.Helper()
	paths, _ := filepath.Glob(filepath.Join(r.Data, pattern))
	if len(paths) == 0 {
		r.Fatalf("no file matches %s", pattern)
	}
	for _, path := range paths {
		r.must(damage(path))
	}
}

func (r *rebuildRig) rebuild() *RebuildReport {
	r.Helper()
	report, err := Rebuild(r.Context(), RebuildOptions{Options: r.Options, Backup: r.backup})
	r.must(err)
	return report
}

// corrupt overwrites a few bytes in the first half of a file.
func corrupt(path string) error {
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	copy(content[len(content)*2/5:], "damage")
	return os.WriteFile(path, content, 0o600)
}

func TestRebuildSavesWhatIsReadable(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	const all = 2 * entriesPerRun
	for name, c := range map[string]struct {
		pattern                 string
		damage                  func(string) error
		minEntries, minStranded uint64
	}{
		"lost manifest": {"ledger/MANIFEST*", os.Remove, all, 0},
		"lost log":      {"ledger/*.log", os.Remove, entriesPerRun, 0},
		"lost table":    {"ledger/*.sst", os.Remove, 0, entriesPerRun},
		"lost database": {"ledger", os.RemoveAll, 0, 0},
		"corrupt log":   {"ledger/*.log", corrupt, entriesPerRun + 1, 1},
		"corrupt table": {"ledger/*.sst", corrupt, 1, entriesPerRun + 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRebuildRig(t)
			r.harm(c.pattern, c.damage)

			report := r.rebuild()
			if !report.Rebuilt || report.Entries < c.minEntries || report.Stranded < c.minStranded || !durable.Exists(report.Damaged) {
				t.Errorf("the report is %+v", report)
			}
			if r.rebuild().Rebuilt {
				t.Error("the new ledger is damaged too")
			}

			// A known loss pauses even a sole party, cannot be denied, and is announced once it is accepted.
			lost := report.Entries < all
			_, refusal := AnswerDoubt(t.Context(), r.Data, DoubtAnswer{})
			if paused := Pause(r.Data) == netstatus.PauseRebuilt; paused != lost || (refusal != nil) != lost {
				t.Errorf("with %d entries: paused %v, and denying a loss gives %v", report.Entries, paused, refusal)
			}
			r.acceptLoss()
			if state := health.ReadRestoreState(r.Data); state.Gap.IsZero() == lost || !state.Doubt.IsZero() {
				t.Errorf("with %d entries, the state is %+v", report.Entries, state)
			}
		})
	}
}

func TestStrandedEntriesReturnWithTheirPast(t *testing.T) {
	t.Parallel()
	r := newRebuildRig(t)
	r.harm("ledger/*.sst", os.Remove)
	r.rebuild()

	r.withLedger(func(l *Ledger) {
		_, err := l.Importer.ImportEntries(t.Context(), &r.older, nil)
		r.must(err)
	})
	r.withLedger(func(l *Ledger) {
		r.must(EndPause(r.Data, l.Store(), r.genesis.Members[0]))
		if got := l.Holding().Entries; got != 2*entriesPerRun {
			t.Errorf("the ledger has %d entries", got)
		}
	})
	if gap := health.ReadRestoreState(r.Data).Gap; !gap.IsZero() {
		t.Errorf("nothing is lost, but the node would announce %+v", gap)
	}
}

func (r *rebuildRig) acceptLoss() *Loss {
	r.Helper()
	loss, err := ReviewLoss(r.Context(), r.Options, func(*Loss) error { return nil })
	r.must(err)
	return loss
}

// nameBackup makes later rebuilds read an export.
func (r *rebuildRig) nameBackup(export *bytes.Buffer) {
	r.backup = filepath.Join(r.TempDir(), "export")
	r.must(os.WriteFile(r.backup, export.Bytes(), 0o600))
}

// arrivals returns the local metadata of all entries.
func (r *rebuildRig) arrivals() map[ledger.Hash]store.Stored {
	all := map[ledger.Hash]store.Stored{}
	r.withLedger(func(l *Ledger) {
		for _, log := range l.Store().Logs() {
			for e, err := range l.Store().Stored(r.Context(), log.Origin, 0, log.Seq+1) {
				r.must(err)
				all[e.Hash] = store.Stored{Position: e.Position, Hops: e.Hops, Route: e.Route, Direct: e.Direct}
			}
		}
	})
	return all
}

func TestNothingEndsAShortLogByAccident(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	for name, accident := range map[string]func(*rebuildRig){
		"restart":        func(*rebuildRig) {},
		"second rebuild": func(r *rebuildRig) { r.rebuild() },
		"marked as copy": func(r *rebuildRig) { r.must(MarkCopied(r.Context(), r.Data)) },
		"state deleted":  func(r *rebuildRig) { r.harm(health.RestoreFile, os.Remove) },
		"state damaged": func(r *rebuildRig) {
			r.must(os.Truncate(filepath.Join(r.Data, health.RestoreFile), 1))
		},
		"damaged again": func(r *rebuildRig) {
			r.harm("ledger/MANIFEST*", os.Remove)
			r.rebuild()
		},
		"saved entries damaged": func(r *rebuildRig) {
			r.harm("ledger/stranded/MANIFEST*", os.Remove)
			r.rebuild()
		},
		"loss reported": func(r *rebuildRig) {
			_, err := AnswerDoubt(r.Context(), r.Data, DoubtAnswer{Lost: true})
			r.must(err)
			_, err = health.DismissRestoreReport(r.Data)
			r.must(err)
		},
		"loss declined": func(r *rebuildRig) {
			if _, err := ReviewLoss(r.Context(), r.Options, func(*Loss) error { return os.ErrInvalid }); err == nil {
				r.Error("the refusal was ignored")
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRebuildRig(t)
			r.harm("ledger/*.sst", os.Remove)
			r.rebuild()

			accident(r)
			r.withLedger(func(l *Ledger) {
				if err := EndPause(r.Data, l.Store(), r.genesis.Members[0]); err == nil || l.FormerSize != 2*entriesPerRun {
					t.Fatalf("the former size is %d, and ending the pause gives %v", l.FormerSize, err)
				}
			})

			r.nameBackup(&r.older)
			r.rebuild()
			if got := len(r.arrivals()); got != 2*entriesPerRun || MayLackEntries(t.Context(), r.Options) {
				t.Errorf("the ledger has %d entries, and the state is %+v", got, health.ReadRestoreState(r.Data))
			}
		})
	}
}

func TestRebuildReadsBetweenDamagedBlocks(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	lostAfter := func(percents ...int) uint64 {
		r := newRebuildRig(t)
		r.harm("ledger/*.sst", func(path string) error {
			content, err := os.ReadFile(path)
			for _, percent := range percents {
				copy(content[len(content)*percent/100:], "damage")
			}
			return errors.Join(err, os.WriteFile(path, content, 0o600))
		})
		report := r.rebuild()
		return 2*entriesPerRun - report.Entries - report.Stranded
	}

	first, second := lostAfter(25), lostAfter(65)
	if both := lostAfter(25, 65); first == 0 || second == 0 || both != first+second {
		t.Errorf("the two blocks have %d and %d entries, but %d are lost", first, second, both)
	}
}

func TestRebuildKeepsArrivals(t *testing.T) {
	t.Parallel()
	r := newRebuildRig(t)
	r.withLedger(func(l *Ledger) { // an order that the entries themselves do not reveal
		r.must(store.RestoreArrivals(t.Context(), l.Store(), t.TempDir(), func(e *ledger.Entry) (*store.Stored, error) {
			return &store.Stored{Entry: e, Position: e.Header.Seq ^ 1, Hops: 2, Route: store.ByLink}, nil
		}))
	})
	before := r.arrivals()

	for range 2 {
		r.harm("ledger/MANIFEST*", os.Remove)
		r.rebuild()
		if !maps.Equal(r.arrivals(), before) {
			t.Fatal("the rebuild has changed positions, routes or hop counts")
		}
	}
}

func TestRebuildIgnoresEntriesThatWereGivenUp(t *testing.T) {
	t.Parallel()
	r := newRebuildRig(t)
	r.harm("ledger/*.sst", os.Remove)
	r.rebuild()
	if loss := r.acceptLoss(); loss.Missing != entriesPerRun || loss.Saved != entriesPerRun || !durable.Exists(loss.File) {
		t.Fatalf("the loss is %+v", loss)
	}
	r.withLedger(func(l *Ledger) { r.fill(l, 2*entriesPerRun) })

	r.harm("ledger", os.RemoveAll)
	r.nameBackup(&r.older)
	if report := r.rebuild(); report.Entries > 0 || report.Stranded > 0 || len(report.Warnings) != 1 {
		t.Errorf("the report is %+v", report)
	}
}

// expectSetAside checks how many set-aside ledgers can be deleted, and how many cannot.
func (r *rebuildRig) expectSetAside(wantSpare, wantNeeded int) {
	r.Helper()
	all, err := ReviewSetAside(r.Context(), r.Options)
	spare := 0
	for _, files := range all {
		if files.Worth == salvage.Spare {
			spare++
		}
	}
	if err != nil || spare != wantSpare || len(all)-spare != wantNeeded {
		r.Errorf("the set-aside ledgers are %v: %v", all, err)
	}
}

func TestRebuildTakesBackLeftovers(t *testing.T) {
	t.Parallel()
	for _, deleted := range []string{AbandonedDir, "ledger.set-aside-1"} {
		t.Run("without "+deleted, func(t *testing.T) {
			t.Parallel()
			r := newRebuildRig(t)
			r.harm("ledger/*.sst", os.Remove)
			r.rebuild()
			r.acceptLoss()
			r.expectSetAside(0, 1)

			r.harm(deleted, os.RemoveAll)
			r.nameBackup(&r.older)
			if report := r.rebuild(); report.Entries != 2*entriesPerRun {
				t.Errorf("the report is %+v", report)
			}
			r.expectSetAside(len(setAsideLedgers(r.Data)), 0)
		})
	}
}

func TestSetAsideIsKeptIfItCannotBeCompared(t *testing.T) {
	t.Parallel()
	r := newRebuildRig(t)
	r.harm("ledger/MANIFEST*", os.Remove)
	r.rebuild()
	r.expectSetAside(1, 0)

	r.harm("ledger.set-aside-1", func(dir string) error { // a file cannot be listed, even by root
		return errors.Join(os.RemoveAll(dir), os.WriteFile(dir, nil, 0o600))
	})
	r.expectSetAside(0, 1)
}

// The log has continued exactly up to the entries that were given up, so only their hash links show that
// they belong to another history.
func TestLeftoversNeverMakeALogShort(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	r := newRebuildRig(t)
	r.harm("ledger/*.sst", os.Remove)
	r.rebuild()
	r.acceptLoss()
	r.withLedger(func(l *Ledger) { r.fill(l, 2*entriesPerRun) })

	r.harm("ledger/MANIFEST*", os.Remove)
	for range 2 { // damaged, and then intact
		r.rebuild()
		if loss, err := ReviewLoss(t.Context(), r.Options, nil); loss != nil || err != nil {
			t.Fatalf("the loss is %+v: %v", loss, err)
		}
	}
	r.expectSetAside(1, 1)

	r.withLedger(func(l *Ledger) {
		r.fill(l, 3*entriesPerRun)
		if got := l.Holding().Entries; got != 2*entriesPerRun {
			t.Errorf("the ledger has %d entries", got)
		}
	})
}

func TestRebuildStaysBehindALink(t *testing.T) {
	t.Parallel()
	r := newRebuildRig(t)
	link := databaseOf(r.Data)
	target := filepath.Join(t.TempDir(), "disk")
	r.harm("ledger/MANIFEST*", os.Remove)
	r.must(os.Rename(link, target+"-unmounted"))
	if os.Symlink(target, link) != nil {
		needtest.Skip(t, "symbolic links")
	}
	if _, err := Rebuild(t.Context(), RebuildOptions{Options: r.Options}); err == nil || Restored(r.Data) {
		t.Fatalf("without the disk: got %v, and the pause %q", err, Pause(r.Data))
	}

	r.must(os.Rename(target+"-unmounted", target))
	r.rebuild()
	if now, _ := os.Readlink(link); now != target || len(r.arrivals()) != 2*entriesPerRun {
		t.Errorf("the link leads to %q, with %d entries", now, len(r.arrivals()))
	}
}

func TestRebuildRefusesWhatItCannotFix(t *testing.T) {
	t.Parallel()
	r := newRebuildRig(t)
	r.withLedger(func(*Ledger) {
		if _, err := Rebuild(t.Context(), RebuildOptions{Options: r.Options}); !errors.Is(err, durable.ErrLocked) {
			t.Errorf("beside a running node: got %v", err)
		}
	})

	r.must(os.WriteFile(filepath.Join(r.Data, store.GenesisFile), append(r.genesis.Bytes(), '\n'), 0o600))
	if _, err := Rebuild(t.Context(), RebuildOptions{Options: r.Options}); !errors.As(err, new(*durable.DamageError)) {
		t.Errorf("with an edited genesis document: got %v", err)
	}
}

// The backup ends inside the hole, so no known hash contradicts it.
func TestRebuildDoubtsBackupsFromBeforeALoss(t *testing.T) {
	t.Parallel()
	for name, leaveTrace := range map[string]func(*rebuildRig){
		"given up": func(r *rebuildRig) {
			restore := health.PastRestore{Origin: r.genesis.Members[0], Gap: health.ReadRestoreState(r.Data).Gap}
			r.must(health.RecordRestore(r.Data, restore)) // as the next start does
		},
		"dropped by release 0.6.0": func(r *rebuildRig) {
			r.must(os.WriteFile(filepath.Join(r.Data, "ledger.set-aside-1", durable.LockFile), nil, 0o600))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRebuildRig(t)
			disk := t.TempDir()
			r.withLedger(func(l *Ledger) {
				_, err := backup.Write(t.Context(), disk, backup.Node{Store: l.Store(), Data: r.Data}, backup.Options{Passphrase: "four words", WorkFactor: 2})
				r.must(err)
			})
			r.harm("ledger/*.sst", os.Remove)
			r.harm("ledger/*.log", os.Remove)
			r.rebuild()
			r.acceptLoss()
			leaveTrace(r)

			r.withLedger(func(l *Ledger) {
				for run := range 3 {
					r.fill(l, (2+run)*entriesPerRun)
				}
			})
			r.harm("ledger", os.RemoveAll)
			for range 2 { // damaged, and then intact
				report, err := Rebuild(t.Context(), RebuildOptions{Options: r.Options, Scheduled: disk})
				if err != nil || report.Entries > 0 || len(report.Warnings) != 1 {
					t.Fatalf("the report is %+v: %v", report, err)
				}
			}

			r.backup = disk
			if report := r.rebuild(); report.Entries != 2*entriesPerRun {
				t.Errorf("with the backup named, the report is %+v", report)
			}
		})
	}
}
