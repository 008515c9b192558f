package model

import (
	"cmp"

	"pyvnode/ledger/book"
)

// MayApproveReturn reports whether the item is an unused approval that could move a returned payment
// back to a debt's account.
func (item *ExpectedItem) MayApproveReturn() bool {
	return !item.Taken && item.InDebtAccount && item.Debt == nil
}

// AnswerSettling returns the answer that pays some debts, the oldest first, with one part for each. If the line has
// more money than they need, a further part becomes the payee's credit.
func AnswerSettling(debts []*Debt, units int64, asset book.Asset, who string) Answer {
	debts = distinctDebts(debts)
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
		credit.Settles = None
		credit.Amount = asset.Text(sign * rest)
		parts = append(parts, credit)
	}
	return parts[0].And(parts[1:]...)
}
