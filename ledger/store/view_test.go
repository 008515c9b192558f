package store_test

import (
	"context"
	"sync"
	"testing"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
)

// A view that has an entry but not the disputed entry that it cites cannot be counted, and a node
// that got one stopped confirming until its next start.
func TestViewsIncludeCitedDisputedEntries(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "mallory"))
	dir := t.TempDir()
	must(t, store.CreateDir(t.Context(), dir, g))
	s, _, err := store.OpenDir(t.Context(), dir, store.DirOptions{})
	must(t, err)
	defer func() { must(t, s.Close()) }()

	ev, err := proof.Revoke(g, ledgertest.Key("mallory"), 0)
	must(t, err)
	_, err = s.AddEvidence(t.Context(), ev)
	must(t, err)

	var reading sync.WaitGroup
	defer reading.Wait()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	alice, mallory := ledgertest.Origin("alice"), ledgertest.Origin("mallory")
	reading.Go(func() {
		for ctx.Err() == nil {
			held := s.Held()
			if citing, cited := held.Undisputed(alice), len(held.Cited(mallory)); citing != uint64(cited) {
				t.Errorf("a view has %d citing entries, but %d cited ones", citing, cited)
				return
			}
		}
	})

	n := ledgertest.NewNetwork(t, g)
	for range 50 {
		_, err := s.IngestDisputed(ctx, n.Put("mallory"), n.Put("alice", "mallory"))
		must(t, err)
	}
}
