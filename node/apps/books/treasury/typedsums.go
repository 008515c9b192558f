package treasury

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/model"
)

// Several typed entries may add up to one booked line, as cheques do that were banked together. They are
// typed one after another, so only the last one can be checked, together with the book's newest entries.

// newestTyped returns the newest typed gifts and payments that have not cleared, newest first.
func (t *Treasury) newestTyped(ctx context.Context, q books.BookQuestion) (all []*books.BookTransaction, err error) {
	const maxRead = 50
	err = t.Books.Transactions(ctx, books.TransactionsQuestion{BookQuestion: q, Newest: maxRead}, nil, func(one *books.BookTransaction) error {
		isPlain := len(one.Moves) == 1 && (one.Type == book.Donation || one.Type == book.Payment)
		hasCleared := slices.ContainsFunc(slices.Collect(maps.Values(one.Cleared)), func(day book.Date) bool { return day != 0 })
		if isPlain && !hasCleared && !one.Reversed && !report.IsImported(one.Ref) {
			all = append(all, one)
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("reading the newest entries: %w", err)
	}
	slices.Reverse(all)
	return all, nil
}

// sumsWith returns the totals that an entry makes with some of the others in its account, and the references
// of those others. The totals have the bank's sign.
func sumsWith(e *model.TypedEntry, others []*books.BookTransaction) map[int64][]string {
	const maxCombined = 8 // The number of totals doubles with each entry.

	sums := map[int64][]string{e.Units: nil}
	combined := 0
	for _, other := range others {
		m := other.Moves[0]
		account, units := m.To, m.Units
		if e.Units < 0 {
			account, units = m.From, -m.Units
		}
		if account != e.Account || m.Asset != e.Asset || combined == maxCombined {
			continue
		}

		combined++
		for total, refs := range maps.Clone(sums) {
			if _, known := sums[total+units]; !known {
				sums[total+units] = append(slices.Clone(refs), other.Ref)
			}
		}
	}
	delete(sums, e.Units)
	return sums
}
