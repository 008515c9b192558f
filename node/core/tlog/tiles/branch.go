package tiles

import (
	"context"
	"errors"
	"fmt"
	"iter"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
)

// branch is one history of a log. After a fork, the cosigned history need not be the one that this
// node received first, which the store keeps as its main branch.
type branch struct {
	store  *store.Store
	origin ledger.Origin
	shared uint64        // number of entries that it shares with the main branch
	side   []ledger.Hash // the entries after those
	nodes  *proof.Nodes
}

func mainBranch(s *store.Store, o ledger.Origin) *branch {
	return &branch{store: s, origin: o, shared: ledger.MaxSeq, nodes: store.TreeOf(s, o)}
}

// CheckHeld returns [store.ErrNotFound] unless s has all entries of a checkpoint, on any branch.
func CheckHeld(ctx context.Context, s *store.Store, c proof.Checkpoint) error {
	if ok, err := onMainBranch(ctx, s, c); ok || err != nil {
		return err
	}
	_, err := findSideBranch(ctx, s, c)
	return err
}

func onMainBranch(ctx context.Context, s *store.Store, c proof.Checkpoint) (bool, error) {
	root, err := s.Root(ctx, c.Origin, c.Size)
	if errors.Is(err, store.ErrNotFound) {
		return false, nil
	}
	return root == c.Root, err
}

// findSideBranch returns the branch with a checkpoint's root. Cosigners cite the entries that they
// sign for, so its last entry is among the cited ones.
func findSideBranch(ctx context.Context, s *store.Store, c proof.Checkpoint) (*branch, error) {
	held := s.Held()
	for _, tip := range held.Cited(c.Origin) {
		if tip.Seq+1 != c.Size {
			continue
		}
		b, err := branchTo(ctx, s, tip, held.Undisputed(c.Origin))
		if err != nil {
			return nil, err
		}
		path, err := b.nodes.Inclusion(tip.Seq, c.Size, b.leaves(ctx))
		if err != nil {
			return nil, err
		}
		if p := (proof.Inclusion{Leaf: tip.Hash, Path: path}); p.Verify(tip.Seq, c.Size, c.Root) == nil {
			return b, nil
		}
	}
	return nil, fmt.Errorf("%d entries of %v with the root %s: %w", c.Size, c.Origin, c.Root.Short(), store.ErrNotFound)
}

// branchTo follows the hash links from a disputed entry back to the undisputed ones.
func branchTo(ctx context.Context, s *store.Store, tip ledger.Citation, undisputed uint64) (*branch, error) {
	side := make([]ledger.Hash, tip.Seq+1-undisputed)
	hash := tip.Hash
	for i := len(side) - 1; i >= 0; i-- {
		e, err := s.Exact(ctx, store.Ref{Origin: tip.Origin, Seq: undisputed + uint64(i)}, hash)
		if err != nil {
			return nil, err
		}
		side[i] = hash
		hash = e.Header.Prev
	}

	nodes := proof.RestoreNodes(store.TreeOf(s, tip.Origin).BlockRoots(undisputed))
	return &branch{store: s, origin: tip.Origin, shared: undisputed, side: side, nodes: nodes}, nil
}

func (b *branch) entry(ctx context.Context, seq uint64) (*ledger.Entry, error) {
	at := store.Ref{Origin: b.origin, Seq: seq}
	if seq >= b.shared {
		return b.store.Exact(ctx, at, b.side[seq-b.shared])
	}
	e, err := b.store.Get(ctx, at)
	if err != nil {
		return nil, err
	}
	return e.Entry, nil
}

func (b *branch) leaves(ctx context.Context) proof.Leaves {
	return func(from, to uint64) iter.Seq2[ledger.Hash, error] {
		return func(yield func(ledger.Hash, error) bool) {
			for leaf, err := range store.LeavesOf(ctx, b.store, b.origin)(min(from, b.shared), min(to, b.shared)) {
				if !yield(leaf, err) || err != nil {
					return
				}
			}
			for seq := max(from, b.shared); seq < to; seq++ {
				if !yield(b.side[seq-b.shared], nil) {
					return
				}
			}
		}
	}
}
