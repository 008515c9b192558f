package balances

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bankfeed"
)

// The balance check allows for skipped lines, so they cause no gap. But their money has moved at the
// bank. This file finds the days on which the book may lack it.

// SkippedLine is a skipped statement line whose money the book may lack for some days.
type SkippedLine struct {
	Account string     `json:"account"`
	Asset   book.Asset `json:"asset"`
	Date    book.Date  `json:"date"`
	Units   int64      `json:"units"` // with the bank's sign
	// Settled is the first day on which the book is known to have the money, or to agree with the bank
	// without it. It is zero if there is no such day.
	Settled book.Date `json:"settled,omitempty"`
	// Proven means that an imported balance shows the money to be missing, which makes it a finding.
	Proven bool `json:"proven,omitempty"`
}

// Affects reports whether the line can change the figures of a period, as [BalanceGap.Affects] does.
func (l SkippedLine) Affects(period books.Days) bool {
	return BalanceGap{Since: l.Date, ClosedOn: l.Settled}.Affects(period)
}

// SkippedLines returns the skipped lines whose money the book may lack at the end of some day,
// oldest first.
func (c *Check) SkippedLines(results []*Result, done []Reconciliation) (all []SkippedLine) {
	typed := map[int64][]book.Date{} // the clearing dates of the entries without a line, by amount
	for _, item := range c.items {
		if item.entry != nil && !item.opening && !c.account.HasLine(item.entry) {
			typed[item.units] = append(typed[item.units], item.date)
		}
	}

	for i := range c.items {
		item := &c.items[i]
		if !item.skipped {
			continue
		}
		lacked, settled := item.evidence(results)
		if lacked == 0 && c.mayNeedNoEntry(item) {
			continue
		}
		settle := func(day book.Date) { settled = min(cmp.Or(settled, day), day) }

		// A reconciliation or an entry cannot overrule an imported balance of the same or a later day.
		for _, one := range done {
			if one.Agrees && one.Date >= item.date && one.Date > lacked {
				settle(one.Date)
			}
		}
		dates := typed[item.units]
		mayBeIt := func(day book.Date) bool { return day > lacked && item.date.Sub(day) <= bankfeed.DaysToSend }
		if at := slices.IndexFunc(dates, mayBeIt); at >= 0 {
			settle(dates[at])
			typed[item.units] = slices.Delete(dates, at, at+1)
		}

		if settled == 0 || settled > item.date {
			all = append(all, SkippedLine{
				Account: c.account.Label,
				Asset:   c.account.Asset,
				Date:    item.date,
				Units:   item.units,
				Settled: settled,
				Proven:  lacked != 0,
			})
		}
	}
	return all
}

// mayNeedNoEntry reports whether a line is part of the opening balance, or the bank may never have
// posted it.
func (c *Check) mayNeedNoEntry(item *balanceItem) bool {
	if item.date <= c.opened {
		return true
	}
	p := item.place
	return p != nil && (p.posted == len(c.files) || p.isDropped(c.files))
}

// evidence returns two days for a skipped line. lacked is the last day on which a bank balance
// shows that the line's money is missing from the book. agreed is the first later day on which the
// book matches the bank without the line. Either is zero if there is no such balance.
func (item *balanceItem) evidence(results []*Result) (lacked, agreed book.Date) {
	for _, r := range results {
		switch {
		case !r.Explained() || !r.includes(item):
		case r.lacks(item):
			lacked = r.Date
		default:
			return lacked, r.Date
		}
	}
	return lacked, 0
}

// lacks reports whether a balance is explained only if the book lacks the money of a skipped line. It
// tells apart the explanations that [balanceSums.explain] accepts.
func (r *Result) lacks(item *balanceItem) bool {
	s := r.sums
	rest := r.Statement.Balance - s.booked - s.unbooked
	if s.explain(r.Statement.Balance) == OffByUncleared {
		rest += s.unseen
	}
	switch {
	case r.Off == "": // The book agrees with the bank as it is.
		return false
	case rest == -s.doubtful: // The book has the money of the doubtful lines already.
		return false
	case rest == 0: // The book lacks all unbooked lines.
		return true
	}
	return item.date > r.check.opened // The opening balance includes the earlier lines.
}
