package datadir

import (
	"context"
	"errors"
	"fmt"
	"math"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

// originProof computes the proof of work for a new log. It returns nil if the log has entries.
func originProof(ctx context.Context, o Options, g *ledger.Genesis, own ledger.Origin, progress func(uint64, float64)) (*ledger.OriginProof, error) {
	l, err := OpenForReading(ctx, o)
	if err != nil {
		return nil, err
	}
	_, err = l.Store().Get(ctx, store.Ref{Origin: own})
	if closing := l.Close(); closing != nil {
		return nil, closing
	}
	if !errors.Is(err, store.ErrNotFound) {
		return nil, err
	}
	proof, err := findOriginProof(ctx, g, own, progress)
	if err != nil {
		return nil, err
	}
	return &proof, nil
}

// findOriginProof computes, on all cores, the proof of work that a network requires of a new
// origin.
func findOriginProof(ctx context.Context, g *ledger.Genesis, own ledger.Origin, progress func(done uint64, expected float64)) (ledger.OriginProof, error) {
	const claim = 1 << 14 // hashes per batch: a few milliseconds
	expected := math.Pow(2, float64(g.OriginBits))
	var next atomic.Uint64
	var wg sync.WaitGroup
	found := make(chan ledger.OriginProof, 1)
	search, stop := context.WithCancel(ctx)
	defer wg.Wait()
	defer stop()
	for range runtime.GOMAXPROCS(0) {
		wg.Go(func() {
			for search.Err() == nil {
				from := (next.Add(1) - 1) * claim
				if proof, ok := ledger.FindOriginProof(g.Network(), own, g.OriginBits, from, claim); ok {
					select {
					case found <- proof:
					default: // another core was first
					}
					return
				}
			}
		})
	}
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		select {
		case proof := <-found:
			return proof, nil
		case <-ctx.Done():
			return ledger.OriginProof{}, fmt.Errorf("computing the proof of work for a new log: %w", context.Cause(ctx))
		case <-tick.C:
			if progress != nil {
				progress(next.Load()*claim, expected)
			}
		}
	}
}
