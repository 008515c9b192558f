package report

import (
	"bytes"
	"cmp"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
)

// Open is an open item: the part of a transaction's debt that is outstanding at the end of a day.
type Open struct {
	Account, Fund record.ContentID
	Transaction   int        // number of the transaction that created the debt
	Units         int64      // negative if overpaid
	Class         book.Class // of the account
}

// place identifies a move within a transaction.
type place struct{ transaction, move int }

// debtPosting is a posting to a debt account. Positive units increase the debt.
type debtPosting struct {
	place
	date  book.Date
	at    book.Cell
	other record.ContentID // the contra account
	units int64
}

// settlement is the part of a debt that one move pays off.
type settlement struct {
	other record.ContentID // the debt's contra account, such as the expense
	by    int              // number of the transaction that created the debt
	units int64
}

// account holds the open items of one account and fund. All of them have the same sign.
type account struct {
	items []debtPosting    // the oldest first
	first int              // index of the first item that may be open
	of    map[int][]int    // item indexes by originating transaction
	who   map[string][]int // item indexes by the counterparty's public name
}

// offset matches a move against the open items: first the transaction that it says it settles, then
// items with the same public counterparty, then the oldest. Any remainder becomes an open item
// itself.
func (a *account) offset(v *book.Book, by *debtPosting, each func(of *debtPosting, units int64)) {
	t := v.Body(by.transaction)
	pay := func(i int) {
		o := &a.items[i]
		if o.units == 0 || by.units == 0 || (o.units < 0) == (by.units < 0) {
			return
		}
		part := min(max(o.units, -o.units), max(by.units, -by.units))
		each(o, part)
		if o.units < 0 {
			part = -part
		}
		o.units -= part
		by.units += part
	}
	if t.Settles != nil {
		if of, ok := v.FindID(*t.Settles); ok {
			for _, i := range a.of[of] {
				pay(i)
			}
		}
	}
	for all := a.who[t.Recipient]; t.Recipient != "" && len(all) > 0 && by.units != 0; all = a.who[t.Recipient] {
		if pay(all[0]); a.items[all[0]].units != 0 {
			break // an overpayment, not a debt
		}
		a.who[t.Recipient] = all[1:]
	}
	for ; a.first < len(a.items); a.first++ {
		if pay(a.first); a.items[a.first].units != 0 {
			break
		}
	}
	if by.units != 0 {
		at := len(a.items)
		a.items, a.of[by.transaction] = append(a.items, *by), append(a.of[by.transaction], at)
		if t.Recipient != "" {
			a.who[t.Recipient] = append(a.who[t.Recipient], at)
		}
	}
}

// debts computes the open items and settlements up to the end of a day. Transactions corrected by
// then are excluded, along with their corrections.
func debts(v *book.Book, on book.Date) (open map[book.Cell]*account, paid map[place][]settlement) {
	var all []debtPosting
	undone := map[int]bool{}
	for i := range v.Transactions() {
		t := v.Body(i)
		if t.Type == book.Correction && t.Date <= on {
			of, _ := v.FindID(*t.Target) // an accepted correction's target exists
			undone[of] = true
		}
		for j, m := range t.Moves {
			for _, end := range []debtPosting{{at: book.Cell{Account: m.To, Fund: m.Fund}, other: m.From, units: m.Units}, {at: book.Cell{Account: m.From, Fund: m.Fund}, other: m.To, units: -m.Units}} {
				class := v.Account(end.at.Account).Class
				if !class.Owed() || t.Date > on {
					continue
				}
				if class != book.Receivable {
					end.units = -end.units
				}
				end.place, end.date = place{i, j}, t.Date
				all = append(all, end)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b debtPosting) int { return cmp.Compare(a.date, b.date) })
	open, paid = map[book.Cell]*account{}, map[place][]settlement{}
	for _, by := range all {
		if undone[by.transaction] {
			continue
		}
		if open[by.at] == nil {
			open[by.at] = &account{of: map[int][]int{}, who: map[string][]int{}}
		}
		open[by.at].offset(v, &by, func(of *debtPosting, units int64) {
			paid[by.place] = append(paid[by.place], settlement{of.other, of.transaction, units})
		})
	}
	return open, paid
}

// Owing returns the open items at the end of a day, by account and fund, oldest first. A payment
// settles the transaction it refers to, then debts with the same public counterparty, then the
// oldest debts.
func Owing(v *book.Book, on book.Date) (all []Open) {
	open, _ := debts(v, on)
	for at, a := range open {
		first := len(all)
		for _, o := range a.items {
			if o.units == 0 {
				continue
			}
			if last := len(all) - 1; last >= first && all[last].Transaction == o.transaction {
				all[last].Units += o.units
				continue
			}
			all = append(all, Open{at.Account, at.Fund, o.transaction, o.units, v.Account(at.Account).Class})
		}
	}
	slices.SortStableFunc(all, func(a, b Open) int {
		return cmp.Or(bytes.Compare(a.Account[:], b.Account[:]), bytes.Compare(a.Fund[:], b.Fund[:]), cmp.Compare(v.Body(a.Transaction).Date, v.Body(b.Transaction).Date),
			cmp.Compare(a.Transaction, b.Transaction))
	})
	return all
}
