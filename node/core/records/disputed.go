package records

import (
	"context"

	"pyvnode/ledger/store"
)

// splitByBacking separates the disputed entries that no quorum has backed from all others, keeping
// their order. Callers that can return only one entry need this, so that the losing branch of a fork
// does not hide a confirmed record with the same header or position.
func (r *Reader) splitByBacking(ctx context.Context, entries []*store.Stored) (counted, unbacked []*store.Stored, err error) {
	for _, e := range entries {
		in := r.holder(ctx, e.Entry)
		if len(entries) == 1 || !in.s.Disputed(e.Ref()) {
			counted = append(counted, e)
			continue
		}

		standings, err := in.Standings(ctx, []Place{PlaceOf(e.Entry)})
		if err != nil {
			return nil, nil, err
		}
		if s := standings[0]; s != nil && s.State.AtLeast(Backed) {
			counted = append(counted, e)
		} else {
			unbacked = append(unbacked, e)
		}
	}
	return counted, unbacked, nil
}
