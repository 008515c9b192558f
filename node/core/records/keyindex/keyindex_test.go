package keyindex

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/document"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/logindex"
)

const keys = 3

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// draft returns record number n, whose time is earlier than that of record n-1.
func draft(t *testing.T, g *ledger.Genesis, n int) *ledger.Draft {
	header, err := document.Header("order", fmt.Sprint(n%keys), ledgertest.Start.Add(-time.Duration(n)*time.Second))
	must(t, err)
	d, err := livecount.DraftAs(t.Context(), g, header, "order", ledgertest.Texts("n", fmt.Sprint(n)), nil, 1)
	must(t, err)
	return d
}

func openStore(t *testing.T, g *ledger.Genesis, o store.Options, entries ...*ledger.Entry) *store.Store {
	s, _, err := store.Open(t.Context(), storetest.NewMemory(), g, o)
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })
	if len(entries) > 0 {
		_, err = s.IngestRange(t.Context(), entries)
		must(t, err)
	}
	return s
}

func openIndex(t *testing.T, s *store.Store, data string) *Index {
	x := New(records.NewReader(s, new(ledgertest.Origin("alice"))), data, slog.New(slog.DiscardHandler))
	t.Cleanup(x.Close)
	return x
}

func fill(t *testing.T, g *ledger.Genesis, from, to int) []*ledger.Entry {
	n := ledgertest.NewNetwork(t, g)
	for i := from; i < to; i++ {
		n.PutDraft([]string{"alice", "bob"}[i%2], draft(t, g, i))
	}
	return n.Entries
}

// check compares the index's answers, in pages of two, with a scan of the ledger.
func check(t *testing.T, x *Index) {
	t.Helper()
	c, err := store.CatalogOf(t.Context(), x.Reader().Store())
	must(t, err)
	own, _ := x.Reader().Own()

	for k := range keys {
		key := NewKey("order", fmt.Sprint(k))
		var want, got []ledger.Hash
		var wantNewest, gotNewest ledger.Hash
		for e, err := range c.Chain(t.Context()) {
			must(t, err)
			if KeyOf(e.Header.Kind, e.Header.RecordUUID) != key {
				continue
			}
			if want = append(want, e.Hash); e.Header.Origin == own {
				wantNewest = e.Hash
			}
		}

		for after := (logindex.Match{}); ; {
			page, err := x.History(t.Context(), key, after, 2)
			must(t, err)
			if len(page) == 0 {
				break
			}
			for _, m := range page {
				e, err := m.Read(t.Context())
				must(t, err)
				got = append(got, e.Hash)
				after = logindex.Match{In: m.In, Citation: e.Citation()}
			}
		}

		newest, err := x.Newest(t.Context(), key)
		must(t, err)
		if newest != nil {
			e, err := newest.Read(t.Context())
			must(t, err)
			gotNewest = e.Hash
		}
		if !slices.Equal(got, want) || gotNewest != wantNewest {
			t.Fatalf("key %d: got %v with the newest %v, want %v with %v", k, got, gotNewest, want, wantNewest)
		}
	}
}

// checkIndexed is like check, and requires that the answers come from the database.
func checkIndexed(t *testing.T, x *Index) {
	t.Helper()
	check(t, x)
	indexed := x.Indexed()
	if want := x.Reader().Store().Held().Entries; indexed != want {
		t.Errorf("%d of %d entries are indexed", indexed, want)
	}
}

func TestIndexFollowsALedgerThatChangedWithoutIt(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	entries := fill(t, g, 0, 30)
	data := t.TempDir()

	for _, step := range []struct {
		name     string
		entries  []*ledger.Entry
		rebuilds int
	}{
		{"new", entries[:10], 0},
		{"extended by another program", entries, 0},
		{"restored from an older backup", entries[:20], 1},
		{"continued differently", fill(t, g, 100, 140), 1},
	} {
		t.Run(step.name, func(t *testing.T) {
			var log strings.Builder
			x := New(records.NewReader(openStore(t, g, store.Options{}, step.entries...), nil), data, slog.New(slog.NewTextHandler(&log, nil)))
			defer x.Close()
			checkIndexed(t, x)
			if rebuilds := strings.Count(log.String(), "will be rebuilt"); rebuilds != step.rebuilds {
				t.Errorf("the index was rebuilt %d times, want %d", rebuilds, step.rebuilds)
			}
		})
	}
}

func TestDamagedIndexIsRebuilt(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	s := openStore(t, g, store.Options{}, fill(t, g, 0, 30)...)

	for _, pattern := range []string{"*.sst", "MANIFEST-*", "marker.*", "OPTIONS-*"} {
		for _, damage := range []func(string) error{
			os.Remove,
			func(file string) error { return os.WriteFile(file, []byte("this is not what was here"), 0o600) },
		} {
			data := t.TempDir()
			x := openIndex(t, s, data)
			checkIndexed(t, x)
			x.Close()

			files, _ := filepath.Glob(filepath.Join(data, Dir, layout.Version, pattern))
			if len(files) == 0 {
				t.Fatalf("the index has no file %s", pattern)
			}
			for _, file := range files {
				must(t, damage(file))
			}
			checkIndexed(t, openIndex(t, s, data))
		}
	}
}

func TestLookupsAreCompleteIfTheIndexCannotBeWritten(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	entries := fill(t, g, 0, 30)
	free := uint64(2)
	s := openStore(t, g, store.Options{MinFree: 1, Free: func() (uint64, error) { return free, nil }}, entries[:10]...)
	data := t.TempDir()
	x := openIndex(t, s, data)
	checkIndexed(t, x)

	_, err := s.IngestRange(t.Context(), entries[10:])
	must(t, err)
	check(t, openIndex(t, s, data)) // x has the lock
	check(t, openIndex(t, s, ""))

	free = 0
	check(t, x)
	free = 2
	checkIndexed(t, x)
}

func TestForksAreSeenAsOtherReadersSeeThem(t *testing.T) {
	t.Parallel()
	doc := ledgertest.Cosigned(ledgertest.Doc("alice", "bob"))
	doc.Members = ledgertest.Doc("alice", "bob", "mallory", "trudy").Members
	g := ledgertest.Genesis(t, doc)

	disputed := 0
	for seed := range uint64(4) {
		r := rand.New(rand.NewPCG(seed, 0))
		n := 0
		entries := ledgertest.ForksOf(t, g, r, 60, func(string, []*ledger.Entry) *ledger.Draft {
			n++
			return draft(t, g, n)
		})

		s := openStore(t, g, store.Options{})
		x := New(records.NewReader(s, new(ledgertest.Origin("mallory"))), t.TempDir(), slog.New(slog.DiscardHandler))
		t.Cleanup(x.Close)
		for a := storetest.NewArrival(s, r, entries); a.Step(t); {
			check(t, x)
		}

		c, err := store.CatalogOf(t.Context(), s)
		must(t, err)
		disputed += len(c.Disputed())
	}
	if disputed == 0 {
		t.Error("no seed has a disputed entry")
	}
}

func TestBusyNodeIndexesOnlyIfKeysAreLookedUp(t *testing.T) {
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	entries := fill(t, g, 0, maxBacklog)

	for _, lookedUp := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			s := openStore(t, g, store.Options{})
			x := openIndex(t, s, t.TempDir())
			if lookedUp {
				_, err := x.History(t.Context(), Key{}, logindex.Match{}, 1)
				must(t, err)
			}
			go x.Run(t.Context())
			synctest.Wait()

			_, err := s.IngestRange(t.Context(), entries)
			must(t, err)
			time.Sleep(checkInterval)
			synctest.Wait()
			if indexed := x.Indexed() > 0; indexed != lookedUp {
				t.Errorf("after a lookup: %v; the busy second is indexed: %v", lookedUp, indexed)
			}

			time.Sleep(checkInterval)
			synctest.Wait()
			if n := x.Indexed(); n != maxBacklog {
				t.Errorf("after a quiet second, %d entries are indexed", n)
			}
		})
	}
}

func TestRunIndexesOnlyALargeBacklog(t *testing.T) {
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	entries := fill(t, g, 0, maxBacklog)

	synctest.Test(t, func(t *testing.T) {
		s := openStore(t, g, store.Options{})
		x := openIndex(t, s, t.TempDir())
		go x.Run(t.Context())

		for part := range slices.Chunk(entries, maxBacklog/4) {
			if x.Indexed() > 0 {
				t.Errorf("%d entries have an index already", s.Held().Entries)
			}
			_, err := s.IngestRange(t.Context(), part)
			must(t, err)
			time.Sleep(2 * checkInterval)
			synctest.Wait()
		}
		if n := x.Indexed(); n != maxBacklog {
			t.Errorf("%d entries are indexed", n)
		}
	})
}
