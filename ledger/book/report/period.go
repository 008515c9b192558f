package report

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
)

// Way classifies a flow into or out of a fund's holding accounts. Each is a section of a statement.
type Way string

// The sections, in statement order. The opening balance plus all flows equals the closing balance.
const (
	Opened   Way = "opening"
	Received Way = "received" // gifts, less refunds
	Earned   Way = "earned"   // sales, fees, interest and other income besides gifts
	Brought  Way = "brought"  // opening entries against equity
	Moved    Way = "moved"    // from or to another fund or asset
	Debts    Way = "debts"    // borrowing, lending and repayments
	Paid     Way = "paid"     // spending and payments of bills, less refunds
	Closed   Way = "closing"

	// Sections that follow the closing balance if there are debts.
	Owes Way = "we owe"      // owed to others; negative
	Owed Way = "owed to us"  // owed by others
	Net  Way = "after debts" // the balance if all debts were settled
)

var ways = []Way{Opened, Received, Earned, Brought, Moved, Debts, Paid, Closed, Owes, Owed, Net}

// Sum is one line of a statement for a period.
type Sum struct {
	Fund  record.ContentID
	Asset book.Asset
	Way   Way
	Of    record.ContentID // the contra account; zero for balances and for Moved
	Units int64            // negative for outflows
}

// Receipts returns each fund's receipts and payments from since to until, inclusive, on a cash
// basis. Paying a bill is attributed to the original expense, and collecting an invoice to the
// original income. The debts at the end of the period follow the closing balance.
func Receipts(v *book.Book, since, until book.Date) []Sum {
	s := flows(v, since, until, func(c book.Class) bool { return c == book.Holding })
	if !hasDebts(v) {
		return s.sorted()
	}
	s.payDebts(v, since, until)
	for at, units := range owed(v, until) {
		way := Owes
		if v.Account(at.Of).Class == book.Receivable {
			way = Owed
		}
		s.add(at, way, units)
		at.Of = record.ContentID{}
		s.add(at, Net, units)
	}
	for at, units := range s {
		if net := (Sum{Fund: at.Fund, Asset: at.Asset, Way: Net}); at.Way == Closed && s.has(net) {
			s[net] += units
		}
	}
	return s.sorted()
}

// hasDebts reports whether the book has an account for debts.
func hasDebts(v *book.Book) bool {
	for _, a := range v.Accounts() {
		if a.Class.Owed() {
			return true
		}
	}
	return false
}

// payDebts reclassifies the cash of bills, invoices and earned grants from Debts to the expense or
// income.
func (s sums) payDebts(v *book.Book, since, until book.Date) {
	for part, units := range settlements(v, since, until) {
		debt, origin := part.debt, part.origin
		if debt.Way != Debts {
			continue
		}
		if part.earned {
			origin.Way = Earned
		}
		asset := v.Account(debt.Account).Asset
		s.add(Sum{Fund: debt.Fund, Asset: asset, Of: debt.Account}, Debts, -units)
		s.add(Sum{Fund: debt.Fund, Asset: asset, Of: origin.Account}, origin.Way, units)
	}
}

// Activity returns each fund's income and expenses from since to until, inclusive, on an accrual
// basis. A fund's balance is its holdings plus its receivables minus its liabilities.
func Activity(v *book.Book, since, until book.Date) []Sum {
	return flows(v, since, until, func(c book.Class) bool { return c == book.Holding || c.Owed() }).sorted()
}

// owed returns the balances of the debt accounts at the end of a day. Amounts owed to others are
// negative.
func owed(v *book.Book, until book.Date) map[Sum]int64 {
	all := map[Sum]int64{}
	add := func(fund, account record.ContentID, units int64) {
		if a := v.Account(account); a.Class.Owed() {
			all[Sum{Fund: fund, Asset: a.Asset, Of: account}] += units
		}
	}
	each(v, until, func(_ *datedTransaction, m *book.Move, units int64) {
		add(m.Fund, m.From, -units)
		add(m.Fund, m.To, units)
	})
	maps.DeleteFunc(all, func(_ Sum, units int64) bool { return units == 0 })
	return all
}

// flows sums the flows into and out of the account classes that within selects.
func flows(v *book.Book, since, until book.Date, within func(book.Class) bool) sums {
	s := sums{}
	each(v, until, func(t *datedTransaction, m *book.Move, units int64) {
		from, to := v.Account(m.From), v.Account(m.To)
		of, other := m.From, from
		switch {
		case within(from.Class) == within(to.Class):
			return
		case within(from.Class):
			of, other, units = m.To, to, -units
		}
		at := Sum{Fund: m.Fund, Asset: from.Asset}
		if t.date < since {
			s.add(at, Opened, units)
			return
		}
		way := wayOf(t.of.Type, other.Class)
		if way == Received && v.EarnedBy(t.number, of) != "" {
			way = Earned
		}
		if way != Moved {
			at.Of = of
		}
		s.add(at, way, units)
	})
	for line, units := range maps.Clone(s) {
		at := Sum{Fund: line.Fund, Asset: line.Asset}
		s.add(at, Opened, 0)
		s.add(at, Closed, units)
	}
	return s
}

func wayOf(t book.Type, other book.Class) Way {
	switch {
	case t == book.FundChange || t == book.Exchange:
		return Moved
	case other == book.Income:
		return Received
	case other == book.Equity:
		return Brought
	case other == book.Liability || other == book.Receivable:
		return Debts
	}
	return Paid
}

// Spent is a fund's spending in one category over a period.
type Spent struct {
	Fund     record.ContentID
	Asset    book.Asset
	Category string
	Units    int64
}

// Spending returns the spending from since to until, inclusive, by fund and category. A bill counts
// on its own date, not when it is paid.
func Spending(v *book.Book, since, until book.Date) (all []Spent) {
	spent := map[Spent]int64{}
	each(v, until, func(t *datedTransaction, m *book.Move, units int64) {
		from, to := v.Account(m.From), v.Account(m.To)
		switch {
		case t.date < since || from.Class == to.Class:
			return
		case from.Class == book.Spending:
			units = -units
		case to.Class != book.Spending:
			return
		}
		spent[Spent{m.Fund, from.Asset, t.category(v), 0}] += units
	})
	for of, units := range spent {
		if of.Units = units; units != 0 {
			all = append(all, of)
		}
	}
	slices.SortFunc(all, func(a, b Spent) int {
		return cmp.Or(bytes.Compare(a.Fund[:], b.Fund[:]), cmp.Compare(a.Asset, b.Asset), cmp.Compare(a.Category, b.Category))
	})
	return all
}

// datedTransaction is the transaction that a move belongs to. For a correction it is the reversed
// transaction, with the correction's date.
type datedTransaction struct {
	of     *book.Transaction
	number int
	date   book.Date
}

// category returns the transaction's spending category. A refund reduces the original's.
func (t *datedTransaction) category(v *book.Book) string {
	if t.of.Type != book.Refund {
		return t.of.Category
	}
	of, _ := v.FindID(*t.of.Target)
	return v.Body(of).Category
}

// each calls do for every move dated up to until. A correction yields the reversed moves with
// negative units.
func each(v *book.Book, until book.Date, do func(t *datedTransaction, m *book.Move, units int64)) {
	var t datedTransaction // escapes, so it is allocated once
	for i := range v.Transactions() {
		t.of, t.number = v.Body(i), i
		sign := int64(1)
		if t.date = t.of.Date; t.date > until {
			continue
		}
		if t.of.Type == book.Correction {
			of, _ := v.FindID(*t.of.Target) // an accepted correction's target exists
			t.of, t.number, sign = v.Body(of), of, -1
		}
		for j := range t.of.Moves {
			do(&t, &t.of.Moves[j], sign*t.of.Moves[j].Units)
		}
	}
}

// sums accumulates amounts, keyed by a [Sum] with zero Units.
type sums map[Sum]int64

func (s sums) add(at Sum, way Way, units int64) {
	at.Way = way
	s[at] += units
}

func (s sums) has(at Sum) bool { _, ok := s[at]; return ok }

func (s sums) sorted() []Sum {
	all := make([]Sum, 0, len(s))
	for of, units := range s {
		if of.Units = units; units != 0 || of.Way == Opened || of.Way == Closed || of.Way == Net {
			all = append(all, of)
		}
	}
	slices.SortFunc(all, func(a, b Sum) int {
		return cmp.Or(bytes.Compare(a.Fund[:], b.Fund[:]), cmp.Compare(a.Asset, b.Asset), slices.Index(ways, a.Way)-slices.Index(ways, b.Way),
			bytes.Compare(a.Of[:], b.Of[:]))
	})
	return all
}
