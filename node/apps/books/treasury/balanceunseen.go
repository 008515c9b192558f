package treasury

import (
	"math/bits"
	"slices"

	"pyvnode/ledger/book"
)

// A match is in the ledger only if the bank's date differs from the entry's. A restored vault may lack
// the statement that showed the other matches, so a typed entry on a day that no file covers may have
// cleared.

// maxSubsets bounds the search for the entries that are still outstanding.
const maxSubsets = 1 << 14

// isCovered reports whether the files would list a movement on a day.
func (c *balanceCheck) isCovered(day book.Date) bool {
	for n, f := range c.files {
		if f.coversWhole(day) || c.continued[n] && f.last <= day && day <= c.files[n+1].first {
			return true
		}
	}
	return false
}

// presumeCleared searches for entries on uncovered days whose clearing explains the balance, and marks
// them as seen. It reports whether it found any.
func (r *balanceResult) presumeCleared(sums balanceSums) bool {
	var candidates []*balanceItem
	for i := range slices.Backward(r.check.items) { // the newest are the likeliest to be outstanding
		item := &r.check.items[i]
		if r.mayBeOutstanding(item) && item.date <= r.file.first && !r.check.isCovered(item.date) {
			candidates = append(candidates, item)
			sums.unseen -= item.units
		}
	}

	for subset := 0; subset < maxSubsets && subset>>len(candidates) == 0; subset++ {
		tried := sums
		for i := range bits.Len(uint(subset)) {
			tried.unseen += int64(subset>>i&1) * candidates[i].units
		}
		if tried.explain(r.file.balance) == OffBefore {
			continue
		}

		for i, item := range candidates {
			item.unseen = subset>>i&1 == 1
			item.entry.presumed = !item.unseen
		}
		return true
	}
	return false
}

// mayBeOutstanding reports whether an item is a typed entry that is recent enough not to have cleared.
func (r *balanceResult) mayBeOutstanding(item *balanceItem) bool {
	if !item.unseen || item.date < r.since {
		return false
	}
	age := r.file.day.Sub(item.date)
	return age <= daysToSend || item.units < 0 && age <= daysToClear
}
