package records

import (
	"cmp"
	"context"
	"slices"

	"pyvnode/ledger"
	"pyvnode/node/health"
	"pyvnode/node/problem"
)

// Kinds returns statistics for up to limit kinds, largest first, and the total number of kinds.
// Witness entries are excluded.
func (r *Reader) Kinds(ctx context.Context, limit int) (some []health.KindInfo, all int, err error) {
	for _, kind := range (Listing{}).kinds(ctx, r) {
		some = append(some, health.KindInfo{Kind: kind, Records: Count(ctx, r, kind)})
	}
	all = len(some)
	slices.SortStableFunc(some, func(a, b health.KindInfo) int { return cmp.Compare(b.Records, a.Records) })
	some = some[:min(all, limit)]
	for i := range some {
		k := &some[i]
		newest, err := r.arrivals(ctx, k.Kind, k.Records-1, k.Records)
		if err != nil {
			return nil, 0, err
		}
		for _, e := range newest {
			k.Newest = problem.Moment{Time: ledger.EntryTime(&e.Header)}
		}
	}
	return some, all, nil
}

// Count returns the number of entries of a kind in all networks.
func Count(ctx context.Context, r *Reader, kind string) (n uint64) {
	for _, l := range Ledgers(ctx, r) {
		n += l.s.Count(kind)
	}
	return n
}
