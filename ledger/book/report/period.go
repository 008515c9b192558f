package report

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
)

// Way says how an amount came into the holding accounts of a fund, or left them.
type Way string

// The ways, in the order of a statement. What was there in the beginning, with all that came and went,
// is what was there in the end.
const (
	Opened   Way = "opening"
	Received Way = "received" // gifts, less what was given back
	Earned   Way = "earned"   // sales, fees, interest and other income that is no gift
	Brought  Way = "brought"  // what was there before the book, or left it
	Moved    Way = "moved"    // from or to another fund or asset
	Debts    Way = "debts"    // borrowed or lent, and paid back
	Paid     Way = "paid"     // spent, or paid of what was owed, less what came back
	Closed   Way = "closing"

	// What stands below that where something is owed.
	Owes Way = "we owe"      // others, less than 0
	Owed Way = "owed to us"  // by others
	Net  Way = "after debts" // what would be there if all of it was paid
)

var ways = []Way{Opened, Received, Earned, Brought, Moved, Debts, Paid, Closed, Owes, Owed, Net}

// Sum is how much went one way in a period.
type Sum struct {
	Fund  record.ContentID
	Asset book.Asset
	Way   Way
	Of    record.ContentID // the other account; zero for what was there, or was moved
	Units int64            // less than 0 for what left
}

// Receipts returns what came into the holding accounts of each fund from one day to another, both
// included, and what left them. Money counts when it moves: what is paid of a bill is for what was bought, and what comes in
// for an invoice is from where that was earned. What is owed in the end stands below.
func Receipts(v *book.Book, since, until book.Date) []Sum {
	s := flows(v, since, until, func(c book.Class) bool { return c == book.Holding })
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

// payDebts takes what pays a bill or an invoice from the debts to what it was for.
func (s sums) payDebts(v *book.Book, since, until book.Date) {
	_, paid := debts(v, until)
	for at, parts := range paid {
		t := v.Transaction(at.transaction)
		m := t.Moves[at.move]
		from, to := v.Account(m.From), v.Account(m.To)
		account, sign := m.From, int64(1)
		if from.Class == book.Holding {
			account, sign = m.To, -1
		}
		if t.Date < since || (from.Class == book.Holding) == (to.Class == book.Holding) || wayOf(t.Type, v.Account(account).Class) != Debts {
			continue
		}
		for _, part := range parts {
			if way := wayOf(t.Type, v.Account(part.other).Class); way == Received || way == Paid {
				if way == Received && v.EarnedBy(part.by, part.other) != "" {
					way = Earned
				}
				s.add(Sum{Fund: m.Fund, Asset: from.Asset, Of: account}, Debts, -sign*part.units)
				s.add(Sum{Fund: m.Fund, Asset: from.Asset, Of: part.other}, way, sign*part.units)
			}
		}
	}
}

// Activity returns what each fund earned and spent from one day to another, both included. It counts when it is owed,
// whenever it is paid: a fund has what its holding accounts have, and what it is owed, less what it owes.
func Activity(v *book.Book, since, until book.Date) []Sum {
	return flows(v, since, until, func(c book.Class) bool { return c == book.Holding || c.Owed() }).sorted()
}

// owed returns the balances of accounts that say what is owed at the end of a day: less than 0 if others get it.
func owed(v *book.Book, until book.Date) map[Sum]int64 {
	all := map[Sum]int64{}
	add := func(fund, account record.ContentID, units int64) {
		if a := v.Account(account); a.Class.Owed() {
			all[Sum{Fund: fund, Asset: a.Asset, Of: account}] += units
		}
	}
	each(v, until, func(_ *booked, m *book.Move, units int64) {
		add(m.Fund, m.From, -units)
		add(m.Fund, m.To, units)
	})
	maps.DeleteFunc(all, func(_ Sum, units int64) bool { return units == 0 })
	return all
}

// flows sums up what came into accounts of some classes, and what left them.
func flows(v *book.Book, since, until book.Date, within func(book.Class) bool) sums {
	s := sums{}
	each(v, until, func(t *booked, m *book.Move, units int64) {
		from, to := v.Account(m.From), v.Account(m.To)
		of, other := m.From, from
		switch {
		case within(from.Class) == within(to.Class):
			return
		case within(from.Class):
			of, other, units = m.To, to, -units
		}
		at := Sum{Fund: m.Fund, Asset: from.Asset}
		s.add(at, Closed, units)
		if t.date < since {
			s.add(at, Opened, units)
			return
		}
		s.add(at, Opened, 0)
		way := wayOf(t.of.Type, other.Class)
		if way == Received && v.EarnedBy(t.number, of) != "" {
			way = Earned
		}
		if way != Moved {
			at.Of = of
		}
		s.add(at, way, units)
	})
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

// Spent is how much of a fund was spent on a category in a period.
type Spent struct {
	Fund     record.ContentID
	Asset    book.Asset
	Category string
	Units    int64
}

// Spending returns what was spent from one day to another, both included, by fund and category. An
// invoice is spending on its day, and its payment none.
func Spending(v *book.Book, since, until book.Date) (all []Spent) {
	spent := map[Spent]int64{}
	each(v, until, func(t *booked, m *book.Move, units int64) {
		from, to := v.Account(m.From), v.Account(m.To)
		switch {
		case t.date < since || from.Class == to.Class:
			return
		case from.Class == book.Spending:
			units = -units
		case to.Class != book.Spending:
			return
		}
		category := t.of.Category
		if t.of.Type == book.Refund { // it comes back from where it went
			of, _ := v.FindID(*t.of.Target)
			category = v.Transaction(of).Category
		}
		spent[Spent{m.Fund, from.Asset, category, 0}] += units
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

// booked is a transaction whose moves are looked at: of a correction what it reverses, on its own day.
type booked struct {
	of     book.Posted
	number int
	date   book.Date
}

// each calls do with every move up to a day. Those that a correction reverses have less than 0 units.
func each(v *book.Book, until book.Date, do func(t *booked, m *book.Move, units int64)) {
	for i := range v.Transactions() {
		t, sign := booked{of: v.Transaction(i), number: i}, int64(1)
		if t.date = t.of.Date; t.date > until {
			continue
		}
		if t.of.Type == book.Correction {
			of, _ := v.FindID(*t.of.Target) // it counts, or the correction would not
			t.of, t.number, sign = v.Transaction(of), of, -1
		}
		for j := range t.of.Moves {
			do(&t, &t.of.Moves[j], sign*t.of.Moves[j].Units)
		}
	}
}

// sums add up amounts by all else that is in a [Sum].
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
