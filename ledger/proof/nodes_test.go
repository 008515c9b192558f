package proof_test

import (
	"crypto/sha256"
	"fmt"
	"iter"
	"math/rand/v2"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
)

// TestRestoredNodes checks proofs and roots from a tree of which only the upper levels were saved.
func TestRestoredNodes(t *testing.T) {
	const size = 12_000
	leaf := func(i uint64) ledger.Hash { return sha256.Sum256(fmt.Append(nil, i)) }
	read := 0
	leaves := func(from, to uint64) iter.Seq2[ledger.Hash, error] {
		return func(yield func(ledger.Hash, error) bool) {
			for i := from; i < to && yield(leaf(i), nil); i++ {
				read++
			}
		}
	}

	var saved proof.Nodes
	var whole ledger.Tree
	var roots []ledger.Hash
	for i := range uint64(size) {
		saved.Offer(i+1, ledger.Hash{}) // out of turn
		saved.Offer(i, leaf(i))
		whole.Append(leaf(i))
		roots = append(roots, whole.Root())
	}

	nodes := proof.RestoreNodes(saved.BlockRoots(size))
	r := rand.New(rand.NewPCG(1, 0))
	for range 300 {
		last := r.Uint64N(size)
		index := r.Uint64N(last + 1)
		read = 0

		path, err := nodes.Inclusion(index, last+1, leaves)
		if err == nil {
			err = (&proof.Inclusion{Leaf: leaf(index), Path: path}).Verify(index, last+1, roots[last])
		}
		if err != nil || read > 3*256 {
			t.Fatalf("leaf %d of %d: read %d leaves, error %v", index, last+1, read, err)
		}
		if tree, err := nodes.Tree(last+1, leaves); err != nil || tree.Root() != roots[last] {
			t.Fatalf("wrong root over %d leaves, error %v", last+1, err)
		}
	}
}
