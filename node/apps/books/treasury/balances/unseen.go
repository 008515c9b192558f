package balances

import (
	"math/bits"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/treasury/bankfeed"
)

// The ledger records that an entry matched a statement's line only if their dates differ. Other
// matches are only in the vault, and a restored vault may lack their statement. So a typed entry may
// have cleared even though it has no match, if no imported file covers its day.

// maxSubsets bounds the search for the entries that are still outstanding.
const maxSubsets = 1 << 14

// isCovered reports whether the files would list a movement on a day.
func (c *Check) isCovered(day book.Date) bool {
	for n, f := range c.files {
		betweenSuccessiveFiles := c.continued[n] && f.Last <= day && day <= c.files[n+1].First
		if f.CoversWhole(day) || betweenSuccessiveFiles {
			return true
		}
	}
	return false
}

// presumeCleared considers the unmatched entries on days that no imported file covers. It searches
// for a set of them that would explain the statement's balance if they had cleared, and marks those
// as cleared. It reports whether it found such a set.
func (r *Result) presumeCleared(sums balanceSums) bool {
	var candidates []*balanceItem
	for i := range slices.Backward(r.check.items) { // the newest are the likeliest to be outstanding
		item := &r.check.items[i]
		if r.mayBeOutstanding(item) && item.date <= r.Statement.First && !r.check.isCovered(item.date) {
			candidates = append(candidates, item)
			sums.unseen -= item.units
		}
	}

	for subset := 0; subset < maxSubsets && subset>>len(candidates) == 0; subset++ {
		tried := sums
		for i := range bits.Len(uint(subset)) {
			tried.unseen += int64(subset>>i&1) * candidates[i].units
		}
		if tried.explain(r.Statement.Balance) == OffBefore {
			continue
		}

		for i, item := range candidates {
			item.unseen = subset>>i&1 == 1
			item.entry.Presumed = !item.unseen
		}
		return true
	}
	return false
}

// mayBeOutstanding reports whether an item is a typed entry that is recent enough not to have cleared.
func (r *Result) mayBeOutstanding(item *balanceItem) bool {
	if !item.unseen || item.date < r.since {
		return false
	}
	age := r.Statement.Day.Sub(item.date)
	return age <= bankfeed.DaysToSend || (item.units < 0 && age <= daysToClear)
}

// daysToClear is the maximum number of days between a cheque and its line. A cheque is valid for six months.
const daysToClear = 190
