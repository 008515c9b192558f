package salvage

import (
	"bytes"
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
)

// fixture is a ledger of one party, with copies of its database from before and after a clean stop.
type fixture struct {
	testing.TB
	genesis *ledger.Genesis
	entries []*ledger.Entry
	crashed string // has the entries in a write-ahead log
	stopped string // has them in a table
}

// newFixture stores a log in batches of the given sizes.
func newFixture(tb testing.TB, batches ...int) *fixture {
	f := &fixture{TB: tb, genesis: ledgertest.Genesis(tb, ledgertest.Doc("alice")), crashed: tb.TempDir()}
	data := filepath.Join(tb.TempDir(), "data")
	f.stopped = filepath.Join(data, store.LedgerDir)

	d := f.create(data)
	network := ledgertest.NewNetwork(tb, f.genesis)
	for _, size := range batches {
		for range size {
			f.entries = append(f.entries, network.Put("alice"))
		}
		_, err := d.Ingest(tb.Context(), f.entries[len(f.entries)-size:]...)
		f.must(err)
	}
	f.must(os.CopyFS(f.crashed, os.DirFS(f.stopped)))
	f.must(d.Close())
	return f
}

func (f *fixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

func (f *fixture) create(data string) *store.Dir {
	f.must(store.CreateDir(f.Context(), data, f.genesis))
	d, _, err := store.OpenDir(f.Context(), data, store.DirOptions{Frugal: true})
	f.must(err)
	return d
}

// ledgerWith returns a new ledger that has some entries.
func (f *fixture) ledgerWith(entries []*ledger.Entry) *store.Store {
	d := f.create(filepath.Join(f.TempDir(), "data"))
	f.Cleanup(func() { f.must(d.Close()) })
	_, err := d.Ingest(f.Context(), entries...)
	f.must(err)
	return d.Store
}

// largest returns the path and the content of the largest file that matches a pattern.
func (f *fixture) largest(dir, pattern string) (path string, content []byte) {
	paths, err := filepath.Glob(filepath.Join(dir, pattern))
	f.must(err)
	for _, candidate := range paths {
		read, err := os.ReadFile(candidate)
		f.must(err)
		if len(read) > len(content) {
			path, content = candidate, read
		}
	}
	if path == "" {
		f.Fatalf("%s has no file %s", dir, pattern)
	}
	return path, content
}

// lostFrom returns the sequence numbers of the entries that cannot be read from a file with some content.
func (f *fixture) lostFrom(path string, content []byte) []uint64 {
	f.must(os.WriteFile(path, content, 0o600))

	lost := map[string]uint64{}
	for _, e := range f.entries {
		lost[string(e.Append(nil))] = e.Header.Seq
	}
	f.must(Database(filepath.Dir(path)).read(f.Context(), func(it item) error {
		delete(lost, string(it.encoded))
		return nil
	}))
	return slices.Sorted(maps.Values(lost))
}

func flipped(content []byte, at int) []byte {
	content = bytes.Clone(content)
	content[at] ^= 1 << (at % 8)
	return content
}

// entriesAt returns the sequence number of the entry whose encoding includes an offset, if there is one.
func (f *fixture) entriesAt(content []byte, at int) []uint64 {
	for _, e := range f.entries {
		start := bytes.Index(content, e.Append(nil))
		if start >= 0 && start <= at && at < start+e.Len() {
			return []uint64{e.Header.Seq}
		}
	}
	return nil
}

// Losing the whole batch would be acceptable, but carving saves its other entries too.
func TestFlippedLogByteLosesOnlyItsEntry(t *testing.T) {
	t.Parallel()
	f := newFixture(t, 1, 2, 1)
	original, content := f.largest(f.crashed, "*.log")
	path := filepath.Join(t.TempDir(), filepath.Base(original))

	for at := range content {
		if lost, want := f.lostFrom(path, flipped(content, at)), f.entriesAt(content, at); !slices.Equal(lost, want) {
			t.Fatalf("a flip in byte %d of %d loses the entries %v, want %v", at, len(content), lost, want)
		}
	}
}

func TestBatchesAcrossLogBlocks(t *testing.T) {
	t.Parallel()
	const blockBytes = 32 << 10
	f := newFixture(t, 1, 120, 1)
	original, content := f.largest(f.crashed, "*.log")
	path := filepath.Join(t.TempDir(), filepath.Base(original))
	if len(content) < 3*blockBytes {
		t.Fatalf("the log has only %d bytes", len(content))
	}

	for boundary := blockBytes; boundary < len(content); boundary += blockBytes {
		for at := boundary - 2; at < boundary+22; at++ {
			if lost := f.lostFrom(path, flipped(content, at)); len(lost) > 1 {
				t.Fatalf("a flip in byte %d loses the entries %v", at, lost)
			}
		}
	}

	zeroed := bytes.Clone(content)
	clear(zeroed[blockBytes : 2*blockBytes])
	lost := f.lostFrom(path, zeroed)
	if len(lost) == 0 || len(lost) > blockBytes/f.entries[1].Len()+2 {
		t.Errorf("a block of zeros loses the entries %v", lost)
	}
}

func TestTableWithoutItsEnd(t *testing.T) {
	t.Parallel()
	f := newFixture(t, 100)
	original, content := f.largest(f.stopped, "*.sst")
	path := filepath.Join(t.TempDir(), filepath.Base(original))

	for at := len(content) - 1000; at < len(content); at += 37 { // the filter, the index and the footer
		if lost := f.lostFrom(path, flipped(content, at)); len(lost) > 0 {
			t.Fatalf("a flip in byte %d of %d loses the entries %v", at, len(content), lost)
		}
	}

	lost := f.lostFrom(path, content[:len(content)/2])
	if len(lost) == 0 || lost[0] == 0 || lost[len(lost)-1]-lost[0] != uint64(len(lost)-1) {
		t.Errorf("half of the table loses the entries %v, want only the later ones", lost)
	}
}

func TestFillTakesTheDamagedEntryFromACopy(t *testing.T) {
	t.Parallel()
	f := newFixture(t, 1, 1, 1, 1, 1)
	path, content := f.largest(f.crashed, "*.log")
	f.must(os.WriteFile(path, flipped(content, bytes.Index(content, f.entries[1].Record)+40), 0o600))

	s, dir := f.ledgerWith(nil), t.TempDir()
	o := Options{Damaged: f.crashed, Progress: func(uint64) {}, Warn: f.must}
	found, err := Fill(t.Context(), dir, s, o)
	if err != nil || s.Held().Entries != 1 || found.Stranded != 3 || found.Missing(s) != 1 {
		t.Fatalf("without a copy, %d entries are stored: %+v, %v", s.Held().Entries, found, err)
	}

	o.Copies = []Source{sourceWith(f.entries[:2])}
	if found, err = Fill(t.Context(), dir, s, o); err != nil || s.Held().Entries != 5 || found.Stranded != 0 {
		t.Errorf("with a copy, %d entries are stored: %+v, %v", s.Held().Entries, found, err)
	}
}

func sourceWith(entries []*ledger.Entry) Source {
	return Source{name: "a copy", read: func(_ context.Context, visit func(item) error) error {
		for _, e := range entries {
			if err := visit(item{kind: ledger.EntryItem, encoded: e.Append(nil)}); err != nil {
				return err
			}
		}
		return nil
	}}
}

func TestReview(t *testing.T) {
	t.Parallel()
	const count = 100
	f := newFixture(t, count-1, 1)
	whole, short := f.ledgerWith(f.entries), f.ledgerWith(f.entries[:count-1])

	intact := func(content []byte) []byte { return content }
	middle := func(content []byte) []byte { return flipped(content, len(content)*2/5) }
	footer := func(content []byte) []byte { return content[:len(content)-1] }
	lastEntry := func(content []byte) []byte {
		return flipped(content, bytes.LastIndex(content, f.entries[count-1].Signature[:]))
	}

	for name, c := range map[string]struct {
		dir, pattern string
		damage       func([]byte) []byte
		ledger       *store.Store
		want         Worth
	}{
		"intact log":                         {f.crashed, "*.log", intact, whole, Spare},
		"intact log with more":               {f.crashed, "*.log", intact, short, Needed},
		"damaged log":                        {f.crashed, "*.log", middle, whole, Unaccounted},
		"the only other entry is unreadable": {f.crashed, "*.log", lastEntry, short, Unaccounted},
		"damaged block below a held head":    {f.stopped, "*.sst", middle, whole, Spare},
		"damaged block, and more":            {f.stopped, "*.sst", middle, short, Needed},
		"table without a footer":             {f.stopped, "*.sst", footer, whole, Unaccounted},
	} {
		dir := t.TempDir()
		f.must(os.CopyFS(dir, os.DirFS(c.dir)))
		path, content := f.largest(dir, c.pattern)
		f.must(os.WriteFile(path, c.damage(content), 0o600))

		if got, err := Review(t.Context(), dir, []*store.Store{c.ledger}); got != c.want || err != nil {
			t.Errorf("%s: the worth is %d, want %d: %v", name, got, c.want, err)
		}
	}
}

func FuzzFiles(f *testing.F) {
	x := newFixture(f, 1, 2)
	log, content := x.largest(x.crashed, "*.log")
	f.Add(content, true)
	table, content := x.largest(x.stopped, "*.sst")
	f.Add(content, false)

	f.Fuzz(func(t *testing.T, content []byte, isLog bool) {
		path := filepath.Join(t.TempDir(), filepath.Base(table))
		if isLog {
			path = filepath.Join(t.TempDir(), filepath.Base(log))
		}
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}

		unknown := func(*ledger.Entry) (bool, error) { return false, nil }
		err := Database(filepath.Dir(path)).Entries(t.Context(), x.genesis, unknown, func(e *ledger.Entry) error {
			if !bytes.Equal(e.Append(nil), x.entries[e.Header.Seq].Append(nil)) {
				t.Errorf("entry %d is not the one that was stored", e.Header.Seq)
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	})
}
