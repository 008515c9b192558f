package booker

import (
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/core/records"
)

// settlesOwed sets the debt operation for a line: repay or collect if it reduces a debt, and
// otherwise borrow or lend. A line that borrows or lends may name a credit that it pays back.
func (b *Booker) settlesOwed(t *books.NewTransaction, units int64, a *model.Answer) {
	t.Debt = b.debtOperation(a.Account, units)
	reduces := t.Debt == books.DebtCollect || t.Debt == books.DebtRepay
	if debt := b.Debts.Named(*a); reduces || (debt != nil && debt.IsCredit) {
		t.Settles = a.Settles
	}
}

// debtOperation returns the operation that moves a line's amount to or from a debt account.
func (b *Booker) debtOperation(account string, units int64) string {
	toUs := slices.Contains(b.Accounts(book.Receivable), account)
	switch {
	case toUs && units > 0:
		return books.DebtCollect
	case toUs:
		return books.DebtLend
	case units < 0:
		return books.DebtRepay
	}
	return books.DebtBorrow
}

// noteDebt adds a note for a part that the book's check would question, but that a person has chosen: a
// deposit, or the payment of a debt with another name or a later date. ref is the part's reference.
func (b *Booker) noteDebt(act *Act, part model.Answer, ref string) {
	l := act.Line
	isChosen := part.What == model.AsOwed && part.Settles == model.None
	if isChosen {
		operation := b.debtOperation(part.Account, l.Units)
		isChosen = operation == books.DebtCollect || operation == books.DebtRepay
	}
	if debt := b.Debts.Named(part); debt != nil && !debt.IsCredit {
		isOthers := model.NamesOtherPayee(debt.Who, &books.PrivateDetails{Who: part.Who, Text: l.Text})
		isChosen = isOthers || debt.Date > l.Date
	}
	if isChosen && act.confirmed {
		act.notes = append(act.notes, &books.NewAllocation{Ref: ref, Debts: []string{part.Settles}})
	}
}

// ReturnedPayment is the purpose of a transaction that [Booker.reopenDebt] builds. An undo recognises it by that.
const ReturnedPayment = "returned payment"

// reopenDebt turns the refund of a debt's payment, such as a bounced cheque, into what the book allows. The
// payment is corrected to settle nothing, which opens its debt again, and t returns the resulting credit.
// Both movements stay in the account, as they do on the statement.
//
// reopenDebt leaves any other refund alone. It returns why the line must wait, or "".
func (b *Booker) reopenDebt(act *Act, t *books.NewTransaction, units int64) (why string) {
	e, payment := b.EntryByRef(t.Target)
	if e == nil {
		return ""
	}
	if !e.PaysDebt {
		return b.checkCreditNote(e)
	}
	if payment.Units != -units {
		return "only all of a debt's payment can be returned. For a part, first record a credit note, and then call the line owed"
	}

	act.corrections = append(act.corrections, &books.NewAllocation{Ref: payment.Ref, Debts: []string{books.NoDebt}})
	t.Type = ""
	t.Target = ""
	t.Debt = b.debtOperation(e.Other, units)
	t.Settles = payment.Ref
	t.Purpose = ReturnedPayment
	return ""
}

// checkCreditNote returns why a payment that has a credit note cannot be refunded yet, or "".
// Its credit note would stay, and an undo of the refund could not bring that back if it were cancelled here.
func (b *Booker) checkCreditNote(payment *model.Entry) (why string) {
	note := b.CreditNoteOf(payment)
	if note == nil {
		return ""
	}
	return "the payment that it returns was booked with a credit note on its bill. Cancel entry " + note.Ref +
		" to open the bill again, and then answer this line again"
}

// takeApprovalOfReturn returns an unused approval that moves a returned payment back to its debt's account, or nil.
func (b *Booker) takeApprovalOfReturn(part linePart) *model.Approval {
	e, payment := b.EntryByRef(part.Settles)
	if part.What != model.AsRefund || e == nil || !e.PaysDebt {
		return nil
	}
	for _, item := range b.Expected[part.units] {
		if item.MayApproveReturn() && item.Account == e.Other && item.Fund == payment.Fund {
			item.Taken = true
			return item.Proposal
		}
	}
	return nil
}

// payDebtAsApproved rebuilds a debt's payment that the book has refused, if the same payment is approved as
// new spending. An approval covers only its own postings. So those are booked, and a credit note takes the
// amount off the bill, which then counts once. It reports whether it has changed the act.
func (b *Booker) payDebtAsApproved(act *Act) bool {
	answer := b.report(act.Line).Answer
	debt := b.Debts.Named(answer)
	spending, ok := b.spendingOf(debt, linePart{Answer: answer, units: act.Line.Units})
	if !ok || answer.IsSplit() || act.usesApproval() {
		return false
	}
	p := b.takeApprovalOfWhole(act.Line, answer.Who, debt, func(p *model.Approval) bool { return b.agrees(p, spending) })
	if p == nil {
		return false
	}

	act.Posts, act.notes, act.Entries, act.units = nil, nil, nil, 0
	b.addCreditNote(act, debt, act.Line.Units, "paid by the approved payment "+model.ShortProposalID(p))
	spending.Settles = model.ShortProposalID(p)
	return b.addPart(act, spending, act.ref) == ""
}

// spendingOf returns a part that pays a bill as the spending which that bill has booked. It reports false
// unless the debt is a bill with a single amount. The debt may be nil.
func (b *Booker) spendingOf(debt *model.Debt, part linePart) (spending linePart, ok bool) {
	if debt == nil || debt.Incoming || debt.IsCredit {
		return part, false
	}
	bill, _ := b.EntryByRef(debt.Ref)
	if bill == nil || bill.Kind != book.Payment || bill.SeveralMoves {
		return part, false
	}
	part.Answer = model.Answer{What: model.AsPayment, Who: part.Who, Account: bill.Other, Fund: debt.Fund, Category: bill.Category}
	return part, true
}

// addCreditNote takes a payment off a bill, unless an interrupted import has done so.
func (b *Booker) addCreditNote(act *Act, debt *model.Debt, units int64, purpose string) {
	if b.ByLabel[model.AccountKey{Label: debt.Account, Asset: b.Account.Asset}].ByKey[act.Line.Ref] != nil {
		return
	}
	act.Posts = append(act.Posts, &books.NewTransaction{
		Type:    string(book.Refund),
		Ref:     b.PartRef(act.ref),
		Date:    act.Line.Date.String(),
		Units:   -units,
		Target:  debt.Ref,
		Purpose: purpose,
	})
}

// settledBy returns the short reference of the debt or promise that a transaction settles.
func settledBy(t *books.NewTransaction) string {
	if t.Settles != "" {
		return t.Settles
	}
	return t.Promise[:min(len(t.Promise), records.ShortBallot)]
}
