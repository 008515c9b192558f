package livecount

import (
	"context"
	"errors"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

// validity reports for each entry whether it has a valid signature and breaks no rule. The store has
// already checked everything but the signature of an undisputed entry, and only the admission rules
// for a disputed one.
func validity(ctx context.Context, soundness *store.Soundness, entries []store.HeldEntry) ([]bool, error) {
	valid := make([]bool, len(entries))
	var unsure []*ledger.Entry
	var at []int
	for i, e := range entries {
		switch {
		case e.Verified:
			valid[i] = true
		case e.Disputed:
			err := soundness.Check(ctx, e.Entry)
			var unsound *ledger.InvalidError
			if err != nil && !errors.As(err, &unsound) {
				return nil, err
			}
			valid[i] = err == nil
		default:
			unsure, at = append(unsure, e.Entry), append(at, i)
		}
	}
	bad := ledger.CheckSignatures(unsure) // nil if all are good
	for i, n := range at {
		valid[n] = bad == nil || bad[i] == nil
	}
	return valid, nil
}
