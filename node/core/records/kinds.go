package records

import (
	"cmp"
	"context"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
)

// Kinds returns statistics for up to limit kinds, largest first, and the total number of kinds.
// Witness entries are excluded.
func (r *Reader) Kinds(ctx context.Context, limit int) (some []health.KindInfo, all int, err error) {
	kinds, err := Listing{}.kinds(ctx, r)
	if err != nil {
		return nil, 0, err
	}
	for _, kind := range kinds {
		n, err := Count(ctx, r, kind)
		if err != nil {
			return nil, 0, err
		}
		some = append(some, health.KindInfo{Kind: kind, Records: n})
	}

	all = len(some)
	slices.SortStableFunc(some, func(a, b health.KindInfo) int { return cmp.Compare(b.Records, a.Records) })
	some = some[:min(all, limit)]
	for i := range some {
		k := &some[i]
		entries, err := r.sequenceOf(ctx, k.Kind)
		if err != nil {
			return nil, 0, err
		}
		newest, err := entries.between(ctx, k.Records-1, k.Records)
		if err != nil {
			return nil, 0, err
		}
		for _, e := range newest {
			k.Newest = problem.Moment{Time: ledger.EntryTime(&e.Header)}
		}
	}
	return some, all, nil
}

// Count returns the number of entries of the given kinds in all networks.
func Count(ctx context.Context, r *Reader, kinds ...string) (n uint64, err error) {
	for _, l := range r.Ledgers(ctx) {
		c, err := store.CatalogOf(ctx, l.s)
		if err != nil {
			return 0, err
		}
		for _, kind := range kinds {
			n += c.Count(kind)
		}
	}
	return n, nil
}

// IsProtocolKind reports whether nodes write entries of a kind only to confirm others or to change the
// parties.
func IsProtocolKind(kind string) bool { return kind == ledger.KindWitness || kind == handover.Kind }
