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
	for _, kind := range r.s.Kinds() {
		if kind != ledger.KindWitness {
			some = append(some, health.KindInfo{Kind: kind, Records: r.s.Count(kind)})
		}
	}
	all = len(some)
	slices.SortStableFunc(some, func(a, b health.KindInfo) int { return cmp.Compare(b.Records, a.Records) })
	some = some[:min(all, limit)]
	for i := range some {
		k := &some[i]
		refs, err := r.s.Arrivals(ctx, k.Kind, k.Records-1, k.Records)
		if err != nil {
			return nil, 0, err
		}
		for _, ref := range refs {
			e, err := r.s.Get(ctx, ref)
			if err != nil {
				return nil, 0, err
			}
			k.Newest = problem.Moment{Time: ledger.EntryTime(&e.Header)}
		}
	}
	return some, all, nil
}
