package treasury

import (
	"context"
	"maps"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/balances"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
)

// clearingNotes returns the notes that give an entry a clearing date, which is 0 if it has not cleared.
func clearingNotes(a *model.Account, e *model.Entry, date book.Date) (notes []books.BookAct) {
	if e.Cleared == date {
		return nil
	}
	for _, ref := range e.Refs() {
		notes = append(notes, books.BookAct{Clear: &books.NewClearing{Account: a.ID.String(), Of: ref, Date: date.String()}})
	}
	return notes
}

// missingClearings returns the notes that the statements call for, and the lines that must be stored
// first. It compares the vault with the ledger, so it also completes an interrupted import, and the
// matches that earlier releases made.
func (ix *bookIndex) missingClearings(ctx context.Context) (notes []books.BookAct, changed []*model.Line, err error) {
	for _, a := range ix.OwnAccounts {
		done, err := ix.reconciliations(ctx, a)
		if err != nil {
			return nil, nil, err
		}
		dateOf := a.StatementDate
		if len(done) > 0 {
			check := balances.NewCheck(ix.Index, a, nil)
			dates := check.ClearingDates(check.CompareAll(done), done)
			dateOf = func(e *model.Entry) book.Date { return dates[e] }
		}

		for _, e := range a.Entries {
			date := dateOf(e)
			if date == e.Cleared {
				continue
			}
			notes = append(notes, clearingNotes(a, e, date)...)
			if e.Link == nil {
				continue
			}

			if e.Link.ClearedBefore == nil {
				e.Link.ClearedBefore = map[string]book.Date{}
			}
			if _, known := e.Link.ClearedBefore[e.Key]; !known {
				e.Link.ClearedBefore[e.Key] = e.Cleared
				changed = append(changed, e.Link)
			}
		}
	}
	return notes, changed, nil
}

// restoredClearings returns the notes that undo a line's effect on clearing dates.
func restoredClearings(a *model.Account, l *model.Line) (notes []books.BookAct) {
	for _, key := range slices.Sorted(maps.Keys(l.ClearedBefore)) {
		if e := a.ByKey[key]; e != nil {
			notes = append(notes, clearingNotes(a, e, l.ClearedBefore[key])...)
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
