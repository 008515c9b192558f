package cosign

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/libp2p/go-libp2p/core/network"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

// Finalize lets checkpoints of the current network cover its final ledger, as they can after the switch
// to the successor. The caller must have verified that a quorum signed that ledger.
func (s *Service) Finalize(ctx context.Context, final *store.Store) error {
	sizes := map[ledger.Origin]uint64{}
	for _, o := range s.genesis.Named() {
		size := min(final.Held().Undisputed(o), s.store.Held().Undisputed(o))
		if size == 0 {
			continue
		}

		// Checkpoints are checked against the node's own copy, which may be on another branch.
		theirs, errFinal := final.Root(ctx, o, size)
		ours, errOwn := s.store.Root(ctx, o, size)
		if err := errors.Join(errFinal, errOwn); err != nil {
			return fmt.Errorf("compare the log of %v with the final ledger: %w", o, err)
		}
		if ours == theirs {
			sizes[o] = size
		}
	}
	s.finalSizes.Store(&sizes)
	return nil
}

// isFinal reports whether checkpoints cover the network's final ledger, and not just confirmed entries.
func (n *Checkpoints) isFinal() bool { return n.ended() || n.finalSizes.Load() != nil }

// FlushAll tries once to get a checkpoint for the records of every connected party, and this node's own.
// Asking for a writer's checkpoint keeps this node available until that writer has its cosignature.
func (s *Service) FlushAll(ctx context.Context) {
	ctx = network.WithNoDial(ctx, "switching networks")
	var asking sync.WaitGroup
	for _, o := range s.genesis.Named() {
		if size := s.wanted(ctx, o); size > 0 {
			asking.Go(func() {
				if _, err := s.obtain(ctx, store.Ref{Origin: o, Seq: size - 1}, s.connectedSources(o, 1)); err != nil {
					s.o.Log.Debug("the last records of a log have no checkpoint", "origin", o, "error", err)
				}
			})
		}
	}
	asking.Wait()
}
