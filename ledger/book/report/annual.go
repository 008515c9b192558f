package report

import (
	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
)

// Item identifies an amount in a [Year].
type Item struct {
	Way           Way // Opened, Received, Paid, Moved, Brought or Closed; on a cash basis also Debts or Net
	Fund, Account record.ContentID
	Category      string // for Paid
}

// FeeCategory is the category under which a [Year] lists the fees that have none.
const FeeCategory = "Bank charges"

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
		y[t.item(v, at.Fund, at.Account)] -= units
	}
}

// item classifies a transaction's flow by its contra account.
func (t *datedTransaction) item(v *book.Book, fund, contra record.ContentID) Item {
	at := Item{Way: wayOf(t.of.Type, v.Account(contra).Class), Fund: fund, Account: contra}
	if at.Way == Paid {
		at.Category = t.category(v)
	}
	if at.Way == Paid && at.Category == "" && t.of.Type == book.Fee {
		at.Category = FeeCategory
	}
	return at
}

// AnnualCash is like [Annual] on a cash basis, as in [Receipts]. Opened and Closed cover only the
// holding accounts, and the closing balances of the debt accounts are under Net.
func AnnualCash(v *book.Book, since, until book.Date) Year {
	y := Year{}
	isCash := func(account record.ContentID) bool { return v.Account(account).Class == book.Holding }
	post := func(t *datedTransaction, fund, account, contra record.ContentID, units int64) {
		if !isCash(account) {
			return
		}
		y.post(v, t, t.date < since, Item{Fund: fund, Account: account}, units)
		if t.date >= since && !isCash(contra) {
			y[t.item(v, fund, contra)] += units
		}
	}
	each(v, until, func(t *datedTransaction, m *book.Move, units int64) {
		post(t, m.Fund, m.From, m.To, -units)
		post(t, m.Fund, m.To, m.From, units)
	})

	for part, units := range settlements(v, since, until) {
		y[part.debt] -= units
		y[part.origin] += units
	}
	for at, units := range owed(v, until) {
		y[Item{Way: Net, Fund: at.Fund, Account: at.Of}] = units
	}
	return y
}
