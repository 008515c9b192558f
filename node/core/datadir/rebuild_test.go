package datadir

import (
	"bytes"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/p2p"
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
		_, err := l.Store().Append(r.Context(), ledgertest.Draft(r.T, r.genesis, "vote", first+i))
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
	report, err := Rebuild(r.Context(), r.Options, func(uint64) {})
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

func TestRebuildSavesWhatIsReadable_Long(t *testing.T) {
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

			// A known loss pauses even a sole party, cannot be denied, and is announced when the pause ends.
			lost := report.Entries < all
			_, refusal := AnswerDoubt(t.Context(), r.Data, false)
			if paused := Pause(r.Data) == p2p.PauseRebuilt; paused != lost || (refusal != nil) != lost {
				t.Errorf("with %d entries: paused %v, and denying a loss gives %v", report.Entries, paused, refusal)
			}
			r.withLedger(func(l *Ledger) { r.must(EndPause(t.Context(), r.Data, l.Store(), r.genesis.Members[0])) })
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
		r.must(EndPause(t.Context(), r.Data, l.Store(), r.genesis.Members[0]))
		if got := l.Holding().Entries; got != 2*entriesPerRun {
			t.Errorf("the ledger has %d entries", got)
		}
	})
	if gap := health.ReadRestoreState(r.Data).Gap; !gap.IsZero() {
		t.Errorf("nothing is lost, but the node would announce %+v", gap)
	}
}

func TestRebuildSurvivesACrash_Long(t *testing.T) {
	t.Parallel()
	for name, setAside := range map[string][]string{
		"before the commit": nil,
		"at the commit":     {store.LedgerDir},
		"after the commit":  {store.LedgerDir, store.WatermarkFile},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRebuildRig(t)
			r.harm("ledger/*.log", os.Remove)
			_, err := stageRebuild(t.Context(), r.Options, r.genesis, r.genesis.Members[0], func(uint64) {})
			r.must(err)
			for _, name := range setAside {
				_, err := backup.SetAside(filepath.Join(r.Data, name))
				r.must(err)
			}

			r.rebuild()
			r.withLedger(func(l *Ledger) {
				if got := l.Holding().Entries; got != entriesPerRun || !Restored(r.Data) {
					t.Errorf("the node has %d entries, and the pause %q", got, Pause(r.Data))
				}
			})
		})
	}
}

func TestRebuildRefusesWhatItCannotFix(t *testing.T) {
	t.Parallel()
	r := newRebuildRig(t)
	r.withLedger(func(*Ledger) {
		if _, err := Rebuild(t.Context(), r.Options, nil); !errors.Is(err, durable.ErrLocked) {
			t.Errorf("beside a running node: got %v", err)
		}
	})

	r.must(os.WriteFile(filepath.Join(r.Data, store.GenesisFile), append(r.genesis.Bytes(), '\n'), 0o600))
	if _, err := Rebuild(t.Context(), r.Options, nil); !errors.As(err, new(*durable.DamageError)) {
		t.Errorf("with an edited genesis document: got %v", err)
	}
}
