package treasury

import (
	"context"
	"maps"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/base/problem"
)

// clearingNotes returns the notes that give an entry a clearing date, which is 0 if it has not cleared.
func (a *ownAccount) clearingNotes(e *entry, date book.Date) (notes []books.BookAct) {
	if e.cleared == date {
		return nil
	}
	for _, ref := range append([]string{e.ref}, e.partRefs...) {
		notes = append(notes, books.BookAct{Clear: &books.NewClearing{Account: a.ID.String(), Of: ref, Date: date.String()}})
	}
	return notes
}

// statementDate returns the day on which an entry cleared. A matched line decides that, unless it only
// repeats the line from which the entry was booked.
func (a *ownAccount) statementDate(e *entry) book.Date {
	if e.link != nil && !a.imported(e) {
		return e.link.Date
	}
	return e.cleared
}

// clearingDates returns the day on which each entry cleared. A reconciliation in the ledger covers a
// whole day, but its statement may lack that day's afternoon, or a late card payment. Entries that
// the statement lacks count as cleared on the next day.
func (c *balanceCheck) clearingDates(results []*balanceResult, done []reconciliation) map[*entry]book.Date {
	dates := make(map[*entry]book.Date, len(c.account.entries))
	for _, e := range c.account.entries {
		dates[e] = c.account.statementDate(e)
	}

	for _, one := range done {
		r := one.statementOf(results)
		if r == nil || one.fitsDates(dates, r) {
			continue
		}
		for i := range c.items {
			item := &c.items[i]
			switch e := item.entry; {
			case e == nil || item.place == nil:
			case r.includes(item):
				if !e.amended {
					dates[e] = min(dates[e], one.date)
				}
			case item.place.date <= r.Date || bankfeed.MayBeLate(item.place.date, item.units, one.date):
				dates[e] = max(dates[e], one.date.AddDays(1))
			}
		}
	}
	return dates
}

// fitsDates reports whether a reconciliation of the statement in r needs no change to the clearing
// dates. They must add up to its balance, and it must agree or be dated after the statement.
func (one reconciliation) fitsDates(dates map[*entry]book.Date, r *balanceResult) bool {
	addsUp := clearedBy(dates, one.date) == one.units
	return addsUp && (one.agrees || one.date > r.Date)
}

// clearedBy returns the sum of the entries that had cleared by a day.
func clearedBy(dates map[*entry]book.Date, day book.Date) (units int64) {
	for e, date := range dates {
		if date != 0 && date <= day {
			units += e.units
		}
	}
	return units
}

// missingClearings returns the notes that the statements call for, and the lines that must be stored
// first. It compares the vault with the ledger, so it also completes an interrupted import, and the
// matches that earlier releases made.
func (ix *bookIndex) missingClearings(ctx context.Context) (notes []books.BookAct, changed []*line, err error) {
	for _, a := range ix.own {
		done, err := ix.reconciliations(ctx, a)
		if err != nil {
			return nil, nil, err
		}
		dateOf := a.statementDate
		if len(done) > 0 {
			check := newBalanceCheck(ix.index, a, nil)
			dates := check.clearingDates(check.compareAll(done), done)
			dateOf = func(e *entry) book.Date { return dates[e] }
		}

		for _, e := range a.entries {
			date := dateOf(e)
			if date == e.cleared {
				continue
			}
			notes = append(notes, a.clearingNotes(e, date)...)
			if e.link == nil {
				continue
			}

			if e.link.ClearedBefore == nil {
				e.link.ClearedBefore = map[string]book.Date{}
			}
			if _, known := e.link.ClearedBefore[e.key]; !known {
				e.link.ClearedBefore[e.key] = e.cleared
				changed = append(changed, e.link)
			}
		}
	}
	return notes, changed, nil
}

// restoredClearings returns the notes that undo a line's effect on clearing dates.
func (a *ownAccount) restoredClearings(l *line) (notes []books.BookAct) {
	for _, key := range slices.Sorted(maps.Keys(l.ClearedBefore)) {
		if e := a.byKey[key]; e != nil {
			notes = append(notes, a.clearingNotes(e, l.ClearedBefore[key])...)
		}
	}
	return notes
}

// writeRecords writes some records to a book, in order.
func (t *Treasury) writeRecords(ctx context.Context, b *books.BookBalance, records []books.BookAct, p problem.Progress) error {
	for done := 0; done < len(records); done += linesPerWrite {
		part := books.BookAct{Book: b.ID.String(), Batch: records[done:min(done+linesPerWrite, len(records))]}
		if _, err := t.Books.Act(ctx, part, partProgress(p, done, len(records))); err != nil {
			return err
		}
	}
	return nil
}
