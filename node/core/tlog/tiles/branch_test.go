package tiles_test

import (
	"context"
	"errors"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/core/records"
	"pyvnode/node/core/tlog/tiles"
)

// The node receives the losing branch first, which is also the shorter one.
func TestReceiptsFollowTheCosignedBranch(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	n := ledgertest.NewNetwork(t, g)
	common := n.Put("alice")
	losing := ledgertest.Sign(t, g, "alice", n.Log("alice"), 100)
	winning := []*ledger.Entry{common, n.Put("alice"), n.Put("alice")}
	n.Put("bob", "alice")
	head := proof.Checkpoint{Origin: alice, Size: 3, Root: n.Log("alice").Tree.Root()}

	s, _, err := store.Open(ctx, storetest.NewMemory(), g, store.Options{})
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })
	_, refusal := s.Ingest(ctx, common, losing, winning[1])
	_, err = s.AddEvidence(ctx, storetest.Evidence(t, s, refusal))
	must(t, err)
	_, err = s.IngestDisputed(ctx, n.Entries...)
	must(t, err)

	signed := func(context.Context, ledger.Origin, uint64) (*proof.Signed, error) {
		return proof.SignCheckpoint(g, ledgertest.Key("alice"), head)
	}
	logs := tiles.New(s, signed, nil)
	for _, e := range winning {
		raw, err := logs.Receipt(ctx, store.Ref{Origin: alice, Seq: e.Header.Seq})
		must(t, err)
		if r, err := records.CheckReceipt(g, raw); err != nil || r.Place.Hash != e.Hash {
			t.Errorf("entry %d: the receipt proves %+v, %v", e.Header.Seq, r, err)
		}
	}

	outline, err := logs.Outline(ctx, g.Network().String(), alice, false)
	must(t, err)
	if !slices.Equal(outline.Leaves, slices.Concat(winning[0].Hash[:], winning[1].Hash[:], winning[2].Hash[:])) {
		t.Error("the outline does not show the cosigned branch")
	}

	if _, err := logs.Checkpoint(ctx, alice); !errors.Is(err, store.ErrNotFound) {
		t.Errorf("a checkpoint that contradicts the tiles: got %v, want not found", err)
	}
	if err := tiles.CheckHeld(ctx, s, proof.Checkpoint{Origin: alice, Size: 3}); !errors.Is(err, store.ErrNotFound) {
		t.Errorf("a checkpoint of no branch: got %v, want not found", err)
	}
}
