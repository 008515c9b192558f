package store_test

import (
	"context"
	"iter"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/store/storetest"
)

// rowCounter counts the rows that scans yield.
type rowCounter struct {
	store.Datastore
	rows atomic.Int64
}

func (d *rowCounter) Scan(ctx context.Context, lower, upper string) iter.Seq2[store.Pair, error] {
	return func(yield func(store.Pair, error) bool) {
		for pair, err := range d.Datastore.Scan(ctx, lower, upper) {
			d.rows.Add(1)
			if !yield(pair, err) {
				return
			}
		}
	}
}

// openCached opens a store with a cache, and adds entries to it.
func openCached(t *testing.T, d store.Datastore, g *ledger.Genesis, cache string, entries ...*ledger.Entry) *store.Store {
	t.Helper()
	s, _, err := store.Open(t.Context(), d, g, store.Options{CachePath: cache})
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })

	if len(entries) > 0 {
		_, err = s.IngestRange(t.Context(), entries)
		must(t, err)
	}
	return s
}

// TestOpeningRereadsLittle has an old fork and a first inclusion proof in a long log.
func TestOpeningRereadsLittle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size = 1300
		ctx := t.Context()
		alice := ledgertest.Origin("alice")
		g := ledgertest.Genesis(t, ledgertest.Doc("alice", "mallory"))
		n := ledgertest.NewNetwork(t, g)
		disputed := n.Put("mallory")
		n.Put("alice", "mallory")
		for range size - 1 {
			n.Put("alice")
		}
		fork, err := proof.Fork(g, disputed, ledgertest.Sign(t, g, "mallory", &ledger.Log{Origin: disputed.Header.Origin}, 9999))
		must(t, err)

		checkRoot := func(s *store.Store) {
			t.Helper()
			tree, err := store.TreeOf(s, alice).Tree(size, store.LeavesOf(ctx, s, alice))
			must(t, err)
			if root, err := s.Root(ctx, alice, size); err != nil || root != tree.Root() {
				t.Errorf("the cached tree has a wrong root; error %v", err)
			}
		}

		cache := t.TempDir()
		d := &rowCounter{Datastore: storetest.NewMemory()}
		s := openCached(t, d, g, cache, n.Entries...)
		_, err = s.AddEvidence(ctx, fork)
		must(t, err)
		digest := s.Held().Digest
		synctest.Wait()
		must(t, s.Close())

		d.rows.Store(0)
		s = openCached(t, d, g, cache)
		checkRoot(s)
		if rows := d.rows.Load(); rows > size/4 || s.Held().Digest != digest {
			t.Errorf("reopening scanned %d rows, and gave the digest %v; want few, and %v", rows, s.Held().Digest, digest)
		}
		must(t, s.Close())

		// The same files must not be trusted for another history.
		other := ledgertest.NewNetwork(t, g)
		for range size {
			other.Put("alice")
		}
		replaced := storetest.NewMemory()
		s = openCached(t, replaced, g, "", other.Entries...)
		_, err = s.AddEvidence(ctx, fork)
		must(t, err)
		must(t, s.Close())

		s = openCached(t, replaced, g, cache)
		checkRoot(s)
		if cited := s.Held().Cited(disputed.Header.Origin); len(cited) > 0 {
			t.Errorf("another ledger's cache made %v reachable", cited)
		}
	})
}

func TestIdleMark(t *testing.T) {
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	n := ledgertest.NewNetwork(t, g)
	first := n.Put("alice")
	kind := first.Header.Kind
	cache := t.TempDir()
	s := openCached(t, storetest.NewMemory(), g, cache, first)

	expect := func(when string, s *store.Store, want bool) {
		t.Helper()
		if got := store.NewIdleMark(s, "task", kind).Idle(); got != want {
			t.Errorf("%s: idle is %v", when, got)
		}
	}
	expect("at first", s, false)

	mark := store.NewIdleMark(s, "task", kind)
	mark.Set(mark.Inputs(), true)
	_, err := s.Ingest(t.Context(), n.PutDraft("alice", ledgertest.Draft(t, g, "other", 99)))
	must(t, err)
	expect("after a record of another kind", s, true)

	second := n.Put("bob")
	expect("in another ledger with as many records", openCached(t, storetest.NewMemory(), g, cache, second), false)

	_, err = s.Ingest(t.Context(), second)
	must(t, err)
	expect("after a record of the kind", s, false)
}

func TestReleaseWriteLogs(t *testing.T) {
	n := ledgertest.Vouching(t, 200)
	data := t.TempDir()
	must(t, store.CreateDir(t.Context(), data, n.Genesis))
	d, _, err := store.OpenDir(t.Context(), data, store.DirOptions{})
	must(t, err)
	_, err = d.Ingest(t.Context(), n.Entries...)
	must(t, err)
	digest := d.Held().Digest

	database := filepath.Join(data, store.LedgerDir)
	if pebbledb.ReleaseWriteLogs(database) == nil {
		t.Fatal("the logs of an open database were released")
	}
	must(t, d.Close())
	must(t, pebbledb.ReleaseWriteLogs(database))

	logs, err := filepath.Glob(filepath.Join(database, "*.log"))
	must(t, err)
	for _, log := range logs {
		if info, err := os.Stat(log); err != nil || info.Size() > 1024 {
			t.Errorf("%s is still large; error %v", log, err)
		}
	}

	d, recovery, err := store.OpenDir(t.Context(), data, store.DirOptions{Options: store.Options{ReadOnly: true}})
	must(t, err)
	if d.Held().Digest != digest || len(recovery.Lacks) > 0 {
		t.Errorf("the ledger has changed: %+v", recovery)
	}
	must(t, pebbledb.ReleaseWriteLogs(database)) // needs no lock, because nothing is left to do
	must(t, d.Close())
}
