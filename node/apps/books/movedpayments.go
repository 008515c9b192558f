package books

import (
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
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
		reversal, replacement, err := v.moveWith(c, &payment, change)
		if err != nil {
			return err
		}
		c.moved = append(c.moved, reversal, replacement)
	}
	return nil
}

// moveWith returns the correction of another entry that follows c's, and notes that entry's reference in c.
func (v *bookView) moveWith(c *correction, other *book.Posted, change *NewCorrection) (reversal, replacement *book.Transaction, err error) {
	reversal = v.reversalOf(other, c.reversal.Purpose)
	replacement, err = v.replacement(other, change, reversal.Date)
	c.movedRefs = append(c.movedRefs, other.Ref)
	return reversal, replacement, err
}

// feesFirst moves the reversals of the fees from the end of a correction's acts to the start. A fee must not be
// in a fund without its gift, even between two records, because that would be reported as a shortfall.
func (c *correction) feesFirst(acts []BookAct) []BookAct {
	others := len(acts) - len(c.feeReversals)
	return slices.Concat(acts[others:], acts[:others])
}

// NoFees is the value of [NewCorrection.Fees] that moves no fee.
const NoFees = "none"

// moveFees adds the fees with some references to a correction that moves a gift or a payment to another
// fund. Left behind, they would make both funds wrong.
func (v *bookView) moveFees(c *correction, refs []string) error {
	canHaveFee := c.of.Type == book.Donation || c.of.Type == book.Payment
	if !canHaveFee || c.of.Reversed || slices.Equal(refs, []string{NoFees}) {
		return nil
	}
	fund := c.replacement.Moves[0].Fund
	if fund == c.of.Moves[0].Fund {
		return nil
	}
	if len(refs) == 0 {
		return v.refuseUnknownFees(c.of.Transaction)
	}

	for _, ref := range refs {
		fee, err := v.findTransaction(ref)
		if err != nil {
			return err
		}
		if fee.Type != book.Fee {
			return problem.Refuse(problem.ClassUsage, "usage", "correct it by itself", "entry %s is not a fee", fee.Ref)
		}
		reversal, replacement, err := v.moveWith(c, &fee, &NewCorrection{Fund: fund.String()})
		if err != nil {
			return err
		}
		c.feeReversals = append(c.feeReversals, reversal)
		c.moved = append(c.moved, replacement)
	}
	return nil
}

// ReasonUnknownFee is the reason for refusing to move an entry whose fee is not known.
const ReasonUnknownFee = "ambiguous"

// refuseUnknownFees refuses to move an entry whose day, account and fund have imported fees. The ledger
// does not say which entry a fee belongs to.
func (v *bookView) refuseUnknownFees(t *book.Transaction) error {
	m := t.Moves[0]
	var refs []string
	for i := range v.Transactions() {
		fee := v.Body(i)
		if fee.Type != book.Fee || dayOf(fee) != dayOf(t) || !report.IsImported(fee.Ref) || v.Transaction(i).Reversed {
			continue
		}
		if paid := fee.Moves[0]; paid.Fund == m.Fund && (paid.From == m.To || paid.From == m.From) {
			refs = append(refs, fee.Ref)
		}
	}
	if refs == nil {
		return nil
	}
	return problem.Refuse(problem.ClassFailure, ReasonUnknownFee, `open the vault, which knows its fee; or name that fee, or "none"`,
		"the fee of entry %s must move with it, and may be %s", t.Ref, listRefs(refs)).Try(problem.GiveOption, "fee", "REFERENCE")
}
