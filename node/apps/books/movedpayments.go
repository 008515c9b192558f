package books

import (
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/base/problem"
)

// debtMove returns the account and fund that hold a debt before and after its correction. It reports
// false unless the correction moves the debt.
func (v *bookView) debtMove(debt, replacement *book.Transaction) (from, to book.Cell, ok bool) {
	if replacement == nil {
		return from, to, false
	}
	before, after := v.debtCells(debt, 1), v.debtCells(replacement, 1)
	if len(before) != 1 || len(after) != 1 || before[0] == after[0] {
		return from, to, false
	}
	sameSide := SignOf(v.Account(before[0].Account).Class) == SignOf(v.Account(after[0].Account).Class)
	return before[0], after[0], sameSide
}

// movePayments adds a debt's payments to a correction that moves the debt to another fund or account.
// Left behind, they would make the old fund overpaid, and the new one owe the whole debt.
func (v *bookView) movePayments(c *correction) error {
	from, to, ok := v.debtMove(c.of.Transaction, c.replacement)
	if !ok {
		return nil
	}
	debt, _ := v.FindID(c.of.ID)
	for _, i := range v.paymentsOf(debt) {
		payment := v.Transaction(i)
		if !slices.Contains(v.debtCells(payment.Transaction, -1), from) {
			continue
		}
		if len(payment.Moves) != 1 || len(v.clearing().LinkOf(i, endOfDays).Debts) != 1 {
			return problem.Refuse(problem.ClassFailure, "shared-payment", "cancel that payment, and enter one for each debt",
				"entry %s cannot move, because entry %s pays it together with something else", c.of.Ref, payment.Ref)
		}

		change := &NewCorrection{Fund: to.Fund.String()}
		if payment.Moves[0].To == from.Account {
			change.To = to.Account.String()
		} else {
			change.From = to.Account.String()
		}
		reversal := v.reversalOf(&payment, c.reversal.Purpose)
		replacement, err := v.replacement(&payment, change, reversal.Date)
		if err != nil {
			return err
		}
		c.moved = append(c.moved, reversal, replacement)
		c.movedRefs = append(c.movedRefs, payment.Ref)
	}
	return nil
}
