package upgrade

import (
	"archive/tar"
	"compress/gzip"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/store/raw"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// left unpacks a data directory as a release left it, and returns what that release said it holds.
func left(t *testing.T, release string) (dir string, held ledger.Frontier) {
	t.Helper()
	from := filepath.Join("testdata", "releases", release)
	f, err := os.Open(filepath.Join(from, "directory.tar.gz"))
	must(t, err)
	defer func() { _ = f.Close() }()
	z, err := gzip.NewReader(f)
	must(t, err)
	dir = t.TempDir()
	for r := tar.NewReader(z); ; {
		h, err := r.Next()
		if err == io.EOF {
			break
		}
		must(t, err)
		name := filepath.Join(dir, filepath.FromSlash(h.Name))
		if h.Typeflag == tar.TypeDir {
			must(t, os.MkdirAll(name, 0o700))
			continue
		}
		data, err := io.ReadAll(r)
		must(t, err)
		must(t, os.WriteFile(name, data, 0o600))
	}
	text, err := os.ReadFile(filepath.Join(from, "frontier.json"))
	must(t, err)
	var said struct {
		Logs []struct {
			ledger.Row
			Before *ledger.Freeze `json:"frozen"` // in 8684926
		}
	}
	must(t, json.Unmarshal(text, &said))
	for _, row := range said.Logs {
		if row.Before != nil {
			row.Frozen = row.Before
		}
		held = append(held, row.Row)
	}
	return dir, held
}

// open opens a ledger for writing, upgrades it where it must, and returns its frontier.
func open(t *testing.T, dir string, o Options) (f ledger.Frontier, err error) {
	t.Helper()
	var d *store.Dir
	err = Ledger(t.Context(), dir, o, func() (err error) {
		d, _, err = store.OpenDir(t.Context(), dir, store.DirOptions{})
		return err
	})
	if err != nil {
		return nil, err
	}
	f = d.Frontier()
	return f, d.Close()
}

// check compares what is held now with what the release said. It took one content under two kinds for
// a lie, and froze that log; the others stay as they were.
func check(t *testing.T, dir string, got, said ledger.Frontier) {
	t.Helper()
	if len(got) != len(said) {
		t.Fatalf("%d logs, there were %d", len(got), len(said))
	}
	for i := range said {
		want := said[i]
		if want.Size() > 0 {
			want.Frozen = nil
		}
		if got[i].Citation != want.Citation || (got[i].Frozen == nil) != (want.Frozen == nil) || (want.Frozen != nil && *got[i].Frozen != *want.Frozen) {
			t.Errorf("%+v, was %+v", got[i], said[i])
		}
	}
	if report, err := audit.Directory(t.Context(), dir, audit.Options{}); err != nil || !report.Clean() {
		t.Errorf("audit: %v, %+v", err, report)
	}
	for _, name := range []string{Dir, Dir + doneSuffix, durable.LockFile} {
		if durable.Exists(filepath.Join(dir, name)) {
			t.Errorf("%s is left", name)
		}
	}
}

// TestReleases opens what every release left.
func TestReleases(t *testing.T) {
	t.Parallel()
	releases := []string{
		"8684926", "d408fb7", "v0.1.0", "v0.2.0", "v0.3.0", "v0.4.0", "v0.5.0", "v0.6.0", "v0.7.0", "v0.8.0", "v0.9.0",
	}
	for _, release := range releases {
		dir, said := left(t, release)
		got, err := open(t, dir, Options{})
		must(t, err)
		check(t, dir, got, said)
	}
}

// TestExport audits what 8684926 exported, with evidence that is none today.
func TestExport(t *testing.T) {
	t.Parallel()
	f, err := os.Open(filepath.Join("testdata", "releases", "8684926", "ledger.entries"))
	must(t, err)
	defer func() { _ = f.Close() }()
	if report, err := audit.EntryFile(t.Context(), f, audit.Options{}); err != nil || !report.Clean() || report.Entries != 4 || len(report.Evidence) != 1 {
		t.Errorf("%v, %+v", err, report)
	}
}

// TestInterrupted ends an upgrade after each of its steps; the next start goes on.
func TestInterrupted(t *testing.T) {
	t.Parallel()
	stop := errors.New("stop")
	steps := []string{"copied", "converted", "found sound", "audited", "the old one away", "the new one there", "watermark"}
	for _, at := range steps {
		dir, said := left(t, "8684926")
		reached := false
		interrupt := func(step string) error {
			if reached = reached || step == at; step == at {
				return stop
			}
			return nil
		}
		if _, err := open(t, dir, Options{step: interrupt}); !errors.Is(err, stop) || !reached {
			t.Fatalf("%s: %v", at, err)
		}
		got, err := open(t, dir, Options{})
		must(t, err)
		check(t, dir, got, said)
	}
}

// TestWentOn: when the earlier release wrote to its ledger meanwhile, the copy is made anew.
func TestWentOn(t *testing.T) {
	t.Parallel()
	dir, said := left(t, "8684926")
	if _, err := open(t, dir, Options{step: func(string) error { return errors.New("stop") }}); err == nil {
		t.Fatal("it was not interrupted")
	}
	must(t, os.WriteFile(filepath.Join(dir, store.LedgerDir, "OPTIONS-999999"), nil, 0o600))
	copies := 0
	got, err := open(t, dir, Options{Free: func(string) (uint64, error) { copies++; return 1 << 40, nil }})
	must(t, err)
	if copies != 1 {
		t.Error("the old copy was taken")
	}
	check(t, dir, got, said)
}

// TestRefused: what cannot be upgraded stays as it was, and the error says what to do.
func TestRefused(t *testing.T) {
	t.Parallel()
	dir, _ := left(t, "8684926")
	before, _, err := describe(filepath.Join(dir, store.LedgerDir))
	must(t, err)
	_, err = open(t, dir, Options{Free: func(string) (uint64, error) { return 1000, nil }})
	if !errors.As(err, new(*SpaceError)) {
		t.Errorf("a full disk: %v", err)
	}
	if after, _, err := describe(filepath.Join(dir, store.LedgerDir)); err != nil || after != before || durable.Exists(filepath.Join(dir, Dir)) {
		t.Errorf("the ledger was changed: %v", err)
	}

	newer, _ := left(t, "d408fb7")
	db, closeDB, err := store.OpenDatabase(newer, pebbledb.Options{MustExist: true})
	must(t, err)
	must(t, db.Put(t.Context(), raw.Key(raw.KeyMeta), []byte(`{"format":99,"network":"`+network(t, newer)+`"}`)))
	must(t, closeDB())
	if _, err = open(t, newer, Options{}); !errors.As(err, new(*durable.NewerError)) {
		t.Errorf("a newer ledger: %v", err)
	}
}

func TestCopyThatFailsItsAuditReplacesNothing(t *testing.T) {
	t.Parallel()
	dir, said := left(t, "8684926")
	damage := func(step string) error {
		if step != "converted" {
			return nil
		}
		db, closeDB, err := store.OpenDatabase(filepath.Join(dir, Dir), pebbledb.Options{MustExist: true})
		must(t, err)
		return errors.Join(db.Put(t.Context(), raw.Key(raw.PositionKey("stray", 0)), []byte("no row")), closeDB())
	}
	if _, err := open(t, dir, Options{step: damage}); !errors.As(err, new(*AuditError)) {
		t.Fatalf("with a damaged copy: %v", err)
	}

	got, err := open(t, dir, Options{})
	must(t, err)
	check(t, dir, got, said)
}

func network(t *testing.T, dir string) string {
	g, err := store.ReadGenesisFile(dir)
	must(t, err)
	return g.Network().String()
}
