package treasury

import (
	"context"
	"maps"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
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

// missingClearings returns the notes that matched lines call for, and the lines that must be stored
// first. It compares the vault with the ledger, so it also completes an interrupted import, and the
// matches that earlier releases made.
func (ix *bookIndex) missingClearings() (notes []books.BookAct, changed []*line) {
	for _, a := range ix.own {
		for _, e := range a.entries {
			date := a.statementDate(e)
			if date == e.cleared {
				continue
			}
			notes = append(notes, a.clearingNotes(e, date)...)

			if e.link.ClearedBefore == nil {
				e.link.ClearedBefore = map[string]book.Date{}
			}
			if _, known := e.link.ClearedBefore[e.key]; !known {
				e.link.ClearedBefore[e.key] = e.cleared
				changed = append(changed, e.link)
			}
		}
	}
	return notes, changed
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
