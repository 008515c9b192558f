package store_test

import (
	"errors"
	"sync/atomic"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
)

// TestSpace fills the disk under a store and empties it: below the least room neither records nor
// entries of others are taken, what is held is read, and a tenth more must be free before it goes on.
func TestSpace(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	var free atomic.Uint64
	s, _, err := store.Open(t.Context(), storetest.NewMemory(), g, store.Options{Key: ledgertest.Key("alice"), MinFree: 100 << 20,
		Free: func() (uint64, error) { return free.Load() << 20, nil }})
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })
	bobs, stored := &ledger.Log{Origin: ledgertest.Origin("bob")}, 0
	for n, c := range []struct {
		free  uint64 // MiB
		least uint64 // that is asked for
		takes bool
	}{{1000, 100, true}, {100, 100, true}, {99, 110, false}, {105, 110, false}, {110, 100, true}, {100, 100, true}, {0, 110, false}, {200, 100, true}} {
		free.Store(c.free)
		var full *store.SpaceError
		_, err := s.Append(t.Context(), ledgertest.Draft(t, g, "vote", n))
		if (err == nil) != c.takes || (!c.takes && (!errors.As(err, &full) || full.Space != store.Space{Free: c.free << 20, Least: c.least << 20})) {
			t.Errorf("step %d, %d MiB free: %v", n, c.free, err)
		}
		if space := s.Space(); space.Least != c.least<<20 || space.Short() == c.takes || (s.Taking() == nil) != c.takes {
			t.Errorf("step %d, %d MiB free: %+v, %v", n, c.free, space, s.Taking())
		}
		if c.takes {
			stored++
		}
	}
	e, err := bobs.Sign(g, ledgertest.Key("bob"), ledgertest.Draft(t, g, "vote", 100), nil, 1, nil)
	must(t, err)
	free.Store(1)
	if _, err := s.Ingest(t.Context(), e); !errors.As(err, new(*store.SpaceError)) {
		t.Errorf("an entry of another party: %v", err)
	}
	must(t, s.VerifySignatures(t.Context(), nil))
	for n := range stored {
		if _, err := s.Get(t.Context(), store.Ref{Origin: ledgertest.Origin("alice"), Seq: uint64(n)}); err != nil {
			t.Errorf("what is held cannot be read: %v", err)
		}
	}
	free.Store(1000)
	if _, err := s.Ingest(t.Context(), e); err != nil {
		t.Error(err)
	}
}
