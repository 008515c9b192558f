package disclosure

import (
	"context"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/core/records"
)

// booksBacked reports whether the newest book records are backed. The service must not go idle before
// they are, because a proposal can appear in a book when its record becomes backed, without any new
// book record.
func (s *Service) booksBacked(ctx context.Context) (bool, error) {
	held := s.Ledger.Store()
	end := held.Count(book.Kind)
	refs, err := held.Arrivals(ctx, book.Kind, end-min(end, records.MaxPlaces), end)
	if err != nil {
		return false, err
	}
	entries, err := held.GetAll(ctx, slices.DeleteFunc(refs, held.Disputed))
	if err != nil {
		return false, err
	}

	places := make([]records.Place, len(entries))
	for i, e := range entries {
		places[i] = records.PlaceOf(e.Entry)
	}
	standings, err := s.Ledger.Standings(ctx, places)
	if err != nil {
		return false, err
	}

	unbacked := func(s *records.Standing) bool { return s != nil && !s.State.AtLeast(records.Backed) }
	return !slices.ContainsFunc(standings, unbacked), nil
}
