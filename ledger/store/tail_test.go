package store_test

import (
	"context"
	"iter"
	"strings"
	"sync/atomic"
	"testing"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/raw"
	"pyvnode/ledger/store/storetest"
)

// scanCounter counts the scans of a datastore.
type scanCounter struct {
	store.Datastore
	scans atomic.Int64
}

func (c *scanCounter) Scan(ctx context.Context, lower, upper string) iter.Seq2[store.Pair, error] {
	if strings.HasPrefix(lower, raw.PrefixEntry) {
		c.scans.Add(1)
	}
	return c.Datastore.Scan(ctx, lower, upper)
}

func TestOnlyTheNewestEntriesAreReadFromMemory(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	history := ledgertest.NewNetwork(t, g)
	for size := 0; size <= store.TailBytes; {
		size += history.Put("bob").Len()
	}
	d := &scanCounter{Datastore: storetest.NewMemory()}
	s := open(t, d, g, "alice")
	_, stop := s.Watch()
	defer stop()
	_, err := s.Ingest(t.Context(), history.Entries...)
	must(t, err)

	size := uint64(len(history.Entries))
	for from, wantScans := range map[uint64]int64{0: 1, size - 100: 0} {
		d.scans.Store(0)
		next := from
		for e, err := range s.Log(t.Context(), ledgertest.Origin("bob"), from, size) {
			must(t, err)
			if e.Hash != history.Entries[next].Hash {
				t.Fatalf("entry %d differs from the one that was stored", next)
			}
			next++
		}

		if scans := d.scans.Load(); next != size || scans != wantScans {
			t.Errorf("from %d: read up to %d of %d with %d scans, want %d scans", from, next, size, scans, wantScans)
		}
	}
}
