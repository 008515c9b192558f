package report

import (
	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
)

// Item identifies an amount in a [Year].
type Item struct {
	Way           Way // Opened, Received, Paid, Moved, Brought or Closed
	Fund, Account record.ContentID
	Category      string // for Paid
}

// Year holds a period's accounts on an accrual basis. Opened and Closed are the balances of the
// holding and debt accounts. Received is all income. Spending is negative, so for each fund and
// asset the other items add up to those of Closed.
type Year map[Item]int64

// Annual returns the accounts from since to until, inclusive.
func Annual(v *book.Book, since, until book.Date) Year {
	y := Year{}
	each(v, until, func(t *datedTransaction, m *book.Move, units int64) {
		y.post(v, t, t.date < since, Item{Fund: m.Fund, Account: m.From}, -units)
		y.post(v, t, t.date < since, Item{Fund: m.Fund, Account: m.To}, units)
	})
	return y
}

// post adds one side of a move. Positive units are a debit.
func (y Year) post(v *book.Book, t *datedTransaction, earlier bool, at Item, units int64) {
	switch class := v.Account(at.Account).Class; {
	case class == book.Holding || class.Owed():
		if at.Way = Opened; earlier {
			y[at] += units
		}
		at.Way = Closed
		y[at] += units
	case !earlier:
		if at.Way = wayOf(t.of.Type, class); at.Way == Paid {
			at.Category = t.category(v)
		}
		y[at] -= units
	}
}
