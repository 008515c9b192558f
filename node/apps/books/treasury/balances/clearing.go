package balances

import (
	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/model"
)

// ClearingDates returns the day on which each entry cleared. A reconciliation in the ledger covers a
// whole day, but its statement may lack that day's afternoon, or a late card payment. Entries that
// the statement lacks count as cleared on the next day.
func (c *Check) ClearingDates(results []*Result, done []Reconciliation) map[*model.Entry]book.Date {
	dates := make(map[*model.Entry]book.Date, len(c.account.Entries))
	for _, e := range c.account.Entries {
		dates[e] = c.account.StatementDate(e)
	}

	for _, one := range done {
		r := one.StatementOf(results)
		if r == nil || one.fitsDates(dates, r) {
			continue
		}
		for i := range c.items {
			item := &c.items[i]
			switch e := item.entry; {
			case e == nil || item.place == nil:
			case r.includes(item):
				if !e.Amended {
					dates[e] = min(dates[e], one.Date)
				}
			case item.place.date <= r.Date || bankfeed.MayBeLate(item.place.date, item.units, one.Date):
				dates[e] = max(dates[e], one.Date.AddDays(1))
			}
		}
	}
	return dates
}

// fitsDates reports whether a reconciliation of the statement in r needs no change to the clearing
// dates. They must add up to its balance, and it must agree or be dated after the statement.
func (one Reconciliation) fitsDates(dates map[*model.Entry]book.Date, r *Result) bool {
	addsUp := clearedBy(dates, one.Date) == one.Units
	return addsUp && (one.Agrees || one.Date > r.Date)
}

// clearedBy returns the sum of the entries that had cleared by a day.
func clearedBy(dates map[*model.Entry]book.Date, day book.Date) (units int64) {
	for e, date := range dates {
		if date != 0 && date <= day {
			units += e.Units
		}
	}
	return units
}
