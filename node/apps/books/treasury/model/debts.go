package model

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
)

// ReturnedBy returns a payee's latest payment of a debt that a line can give back in full, or nil.
func (v *View) ReturnedBy(l *Line, who string) *Entry {
	for _, e := range slices.Backward(v.EntriesNamed(who)) {
		isRecent := e.Date <= l.Date && l.Date <= e.Date.AddDays(RefundDays)
		if e.PaysDebt && e.Units == -l.Units && isRecent {
			return e
		}
	}
	return nil
}

// MayApproveReturn reports whether the item is an unused approval that could move a returned payment
// back to a debt's account.
func (item *ExpectedItem) MayApproveReturn() bool {
	return !item.Taken && item.InDebtAccount && item.Debt == nil
}

// MaxOffered bounds the debts that are offered for one line.
const MaxOffered = MaxParts - 1

// AnswerSettling returns the answer that pays some debts in order, with one part for each. If the line has
// more money than they need, a further part becomes the payee's credit.
func AnswerSettling(debts []OpenDebt, units int64, asset book.Asset, who string) Answer {
	rest := max(units, -units)
	sign := units / rest
	var parts []Answer
	for _, o := range debts {
		if share := min(o.Units, rest); share > 0 {
			part := o.Answer(who)
			part.Amount = asset.Text(sign * share)
			parts = append(parts, part)
			rest -= share
		}
	}

	if rest > 0 {
		last := debts[len(debts)-1]
		credit := last.Answer(cmp.Or(who, last.Who))
		credit.Settles = books.NoDebt
		credit.Amount = asset.Text(sign * rest)
		parts = append(parts, credit)
	}
	return parts[0].And(parts[1:]...)
}

// DebtsAddingUpTo returns debts whose available amounts add up to units, or nil. It prefers a single
// debt, and then the oldest ones.
func DebtsAddingUpTo(debts []*Debt, units int64) []*Debt {
	if at := slices.IndexFunc(debts, func(o *Debt) bool { return o.Available() == units }); at >= 0 {
		return debts[at : at+1]
	}

	var sum int64
	for i, o := range debts[:min(len(debts), MaxOffered)] {
		if sum += o.Available(); sum == units {
			return debts[:i+1]
		}
	}

	return SubsetAddingUpTo(debts, (*Debt).Available, units)
}
