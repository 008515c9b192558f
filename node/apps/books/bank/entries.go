package bank

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
)

// entries returns a part's movements and balances under a reading. A row becomes:
//
//   - nothing, if it is pending, a total, or in another account or currency;
//   - a movement, if it has an amount, as in "2026-06-13,gift,5.00";
//   - the opening balance, if it is an undated footer such as ",Opening balance,10.00";
//   - the closing balance, if it is from a later day, as in ",Balance as of 2026-06-30,99.00";
//   - an entry without Units, if it is any other balance.
//
// An opening or closing balance from outside the table takes precedence over one in a row.
func (r *parser) entries(part int, how *reading) (opening *entry, entries []entry, closing *entry) {
	rows := r.rowsOf(part)
	last := lastMovement(rows)
	opening = r.beside(r.parts[part].opening)
	closing = r.closingEntry(&r.parts[part], last)

	for i := range rows {
		of := &rows[i]
		switch s := stateUnder(rows, i, how); {
		case of.other, s == unmoved, s == summary && heldWord(of.label) == 0:
			continue
		case s == summary:
			e := r.labelledEntry(of, how)

			// Some banks put the opening balance in the footer, whatever the order of the rows.
			isFooter := of.date == 0 && i == len(rows)-1
			if e.hasBalance && isFooter && opening == nil && heldWord(of.label) == opens {
				opening = new(e)
				continue
			}

			e.asOf, e.later = r.laterDayIn(of, last)
			if e.later && e.hasBalance {
				closing = cmp.Or(closing, new(e))
				continue
			}
			entries = append(entries, e)
		case of.hasAmount():
			entries = append(entries, r.movementEntry(of, how))
		case of.hasBalance: // A change in the balance would reveal a missing amount.
			entries = append(entries, of.balanceEntry())
		}
	}

	dropConstantBalance(entries)
	if how.owed {
		negateBalances(opening, entries, closing)
	}
	if how.daily {
		keepDailyBalances(entries)
	}
	return opening, entries, checkLaterBalance(opening, entries, closing)
}

// closingEntry returns the closing balance that a part states outside its rows, or nil. The date of
// the part's newest movement is last.
func (r *parser) closingEntry(p *part, last book.Date) *entry {
	closing := r.beside(p.closing)
	if closing == nil {
		return nil
	}

	if p.closingDay != 0 {
		closing.asOf, closing.later = p.closingDay, true
	} else {
		closing.asOf, closing.later = r.laterDay(p.closingLabel, 0, last)
	}
	return closing
}

// balanceEntry returns an entry that has only the row's cell in the balance column.
func (of *row) balanceEntry() entry {
	return entry{Line: of.line, balance: of.balance, hasBalance: of.hasBalance}
}

// movementEntry returns the entry of a row with an amount.
func (r *parser) movementEntry(of *row, how *reading) entry {
	e := of.balanceEntry()
	e.Date = of.date
	e.Units = of.total(how)
	e.gap = of.badAmount != "" || of.date == 0
	if r.typed().LateFees {
		e.late = of.charged(how)
	}
	return e
}

// labelledEntry returns the entry of a row with a label such as "Opening balance".
func (r *parser) labelledEntry(of *row, how *reading) entry {
	e := of.balanceEntry()
	if !e.hasBalance {
		e.balance, e.hasBalance = r.statedBalance(of, how)
	}
	return e
}

// statedBalance returns the balance that a labelled row gives outside the balance column.
func (r *parser) statedBalance(of *row, how *reading) (int64, bool) {
	if of.hasAmount() {
		return of.moved(&direction{column: how.direction.column, words: how.direction.words}), of.badAmount == ""
	}
	if i := slices.IndexFunc(of.cells, func(cell string) bool { return heldWord(shown(cell)) != 0 }); i >= 0 && of.date == 0 {
		if e := r.beside(&rawBalance{of.line, stored(of.at(i + 1))}); e != nil {
			return e.balance, true
		}
	}
	return 0, false
}

// laterDayIn is like [parser.laterDay], for a label in any of a row's cells.
func (r *parser) laterDayIn(of *row, last book.Date) (day book.Date, later bool) {
	for _, cell := range of.cells {
		if day, later = r.laterDay(shown(cell), of.date, last); later {
			break
		}
	}
	return day, later
}

// dropConstantBalance removes the balances if every line shows the same one. That is the balance on
// the day of the download, not a running balance.
func dropConstantBalance(entries []entry) {
	if !heldAll(entries) {
		return
	}
	for i := range entries {
		entries[i].hasBalance = false
	}
}

// negateBalances turns balances that show a debt into negative ones.
func negateBalances(opening *entry, entries []entry, closing *entry) {
	for i := range entries {
		entries[i].balance = -entries[i].balance
	}
	for _, e := range []*entry{opening, closing} {
		if e != nil {
			e.balance = -e.balance
		}
	}
}

// checkLaterBalance compares a closing balance from a later day with the running balances, if there
// are any. If they agree, it becomes an ordinary closing balance. Otherwise money has moved since the
// last row, and the result is nil.
func checkLaterBalance(opening *entry, entries []entry, closing *entry) *entry {
	isRunning := func(e entry) bool { return e.hasBalance && e.Date != 0 }
	if closing == nil || !closing.later || !slices.ContainsFunc(entries, isRunning) {
		return closing
	}

	closing.later = false
	if findContradiction(opening, entries, closing, false) != 0 {
		return nil
	}
	return closing
}
