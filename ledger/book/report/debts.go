package report

import (
	"bytes"
	"cmp"
	"maps"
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

// Owing returns the open items at the end of a day, by account and fund, oldest first.
func Owing(v *book.Book, on book.Date) (all []Open) {
	// index finds an item in the result. Units is zero in its keys.
	index := map[Open]int{}
	for _, p := range matchDebts(v, on).postings {
		if p.open == 0 {
			continue
		}
		item := Open{
			Account:     p.at.Account,
			Fund:        p.at.Fund,
			Transaction: p.transaction,
			Class:       v.Account(p.at.Account).Class,
		}
		if _, ok := index[item]; !ok {
			index[item] = len(all)
			all = append(all, item)
		}
		all[index[item]].Units += p.open
	}

	slices.SortStableFunc(all, func(a, b Open) int {
		return cmp.Or(bytes.Compare(a.Account[:], b.Account[:]), bytes.Compare(a.Fund[:], b.Fund[:]), cmp.Compare(v.Body(a.Transaction).Date, v.Body(b.Transaction).Date),
			cmp.Compare(a.Transaction, b.Transaction))
	})
	return all
}

// settlement identifies cash that was booked against a debt account, but is income or spending.
type settlement struct {
	debt   Item // the cash flow as it was booked
	origin Item // the income or spending
	earned bool // origin is income other than gifts
}

// settlements returns the cash that became income or spending from since to until, inclusive.
// Outflows are negative.
//
// It is the difference between the totals at the two ends of the period. A later correction, or a
// grant that is earned later, therefore counts in its own period and leaves earlier ones unchanged.
func settlements(v *book.Book, since, until book.Date) map[settlement]int64 {
	all := map[settlement]int64{}
	addSettlements(all, v, until, 1)
	if since > 0 {
		addSettlements(all, v, since.AddDays(-1), -1)
	}
	maps.DeleteFunc(all, func(_ settlement, units int64) bool { return units == 0 })
	return all
}

// addSettlements adds all settlements up to the end of a day to sums, multiplied by sign. The cash
// can come second, as for a bill, or first, as for a grant in advance.
func addSettlements(sums map[settlement]int64, v *book.Book, on book.Date, sign int64) {
	for _, m := range matchDebts(v, on).matches {
		cash, origin := m.debt, m.payment
		if cash.inflow == 0 {
			cash, origin = origin, cash
		}
		class := v.Account(origin.contra).Class
		if cash.inflow == 0 || (class != book.Income && class != book.Spending) {
			continue
		}

		payment := datedTransaction{of: v.Body(cash.transaction)}
		bill := datedTransaction{of: v.Body(origin.transaction)}
		s := settlement{
			debt:   payment.item(v, cash.at.Fund, cash.at.Account),
			origin: bill.item(v, cash.at.Fund, origin.contra),
			earned: class == book.Income && v.EarnedBy(origin.transaction, origin.contra) != "",
		}
		sums[s] += sign * cash.inflow * m.units
	}
}
