package booker

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/core/records"
)

// noFittingDebt is the reason for waiting of a row that pays a debt, but leaves open which.
const noFittingDebt = "no open debt fits its payee and its amount. Name the debt as what it settles, " +
	"or for a new loan or deposit, name the account that holds the debt"

// fillFromPayeesDebts chooses the debt for a row that pays one without naming it. It prefers the debts in the
// row's fund. That fund may be only the prefilled default, so a debt in another fund counts too, except for
// an older call.
func (b *Booker) fillFromPayeesDebts(l *model.Line, r Row, d *model.Outcome) {
	if d.What != model.AsOwed || d.Settles != "" || d.Answer.Unlinked {
		return
	}
	chosen := chooseDebts(b.payeesDebts(l, d.Answer), l.Size())
	if len(chosen) == 0 && r.Seen.IsListed() {
		inAnyFund := d.Answer
		inAnyFund.Fund = ""
		chosen = chooseDebts(b.payeesDebts(l, inAnyFund), l.Size())
	}
	if len(chosen) == 0 {
		if d.Account == "" && r.Seen.IsListed() {
			d.Ask(noFittingDebt)
		}
		return
	}

	var shares []model.OpenDebt
	for _, o := range chosen {
		shares = append(shares, o.OpenDebt)
		o.Units -= min(o.Units, l.Size())
	}
	d.Answer = model.AnswerSettling(shares, l.Units, b.Account.Asset, d.Who)
}

// chooseDebts returns the debt of a payment's amount, or else the oldest larger one, or else those that add
// up to it.
func chooseDebts(debts []*model.Debt, units int64) []*model.Debt {
	chosen := model.DebtsAddingUpTo(debts, units)
	larger := slices.IndexFunc(debts, func(o *model.Debt) bool { return o.Units > units })
	if len(chosen) != 1 && larger >= 0 {
		return debts[larger : larger+1]
	}
	return chosen
}

// payeesDebts returns the debts in an answer's account and fund that its payee can have paid with a line.
// It returns none if the name fits several payees.
func (b *Booker) payeesDebts(l *model.Line, a model.Answer) []*model.Debt {
	payer := l
	if a.Who != "" && a.Who != l.Party() {
		payer = l.PaidTo(a.Who)
	}
	fitsCell := func(cell, label string) bool { return cell == "" || strings.EqualFold(b.Label(cell), label) }
	debts := slices.DeleteFunc(b.Debts.OfPayee(payer, a.Who), func(o *model.Debt) bool {
		return !o.IsDueBy(l) || !fitsCell(a.Account, o.Account) || !fitsCell(a.Fund, o.Fund)
	})

	if slices.ContainsFunc(debts, func(o *model.Debt) bool { return books.DifferentPayees(o.Who, debts[0].Who) }) {
		return nil
	}
	return debts
}

// warnOfDebtsFund warns if a row has another fund than a debt that it settles, which decides the fund.
func (b *Booker) warnOfDebtsFund(r Row, d *model.Outcome) {
	written := r.Answer.Parts()
	for i, booked := range d.Answer.Parts() {
		fund := written[min(i, len(written)-1)].Fund // One row can settle several debts.
		settlesDebt := booked.What == model.AsOwed && booked.Settles != ""
		if settlesDebt && fund != "" && b.Label(fund) != b.Label(booked.Fund) {
			d.Warn("it has the fund of the debt that it settles, " + booked.Fund + ", and not the one in its row")
		}
	}
}

// settlesOwed sets the debt operation for a line: repay or collect if it reduces a debt, and
// otherwise borrow or lend. A line that borrows or lends may name a credit that it pays back.
func (b *Booker) settlesOwed(t *books.NewTransaction, date book.Date, units int64, a *model.Answer) {
	t.Debt = b.debtOperation(a.Account, units)
	reduces := t.Debt == books.DebtCollect || t.Debt == books.DebtRepay
	debt := b.Debts.Named(*a)
	switch {
	case a.Unlinked:
	case reduces && a.Settles == "":
		t.Settles = b.Debts.Choose(*a, date, t.Units)
	case reduces, debt != nil && debt.IsCredit:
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

// noteDebt handles a part that the book's check would question. The check stays silent if a person has
// said that the part is a deposit, or has chosen a debt that was shown. ref is the part's reference.
func (b *Booker) noteDebt(act *Act, r Row, d *model.Outcome, part model.Answer, ref string) {
	l := act.Line
	isChosen := part.What == model.AsOwed && part.Settles == books.NoDebt

	if debt := b.Debts.Named(part); debt != nil && !debt.IsCredit {
		isOthers := model.NamesOtherPayee(debt.Who, &books.PrivateDetails{Who: part.Who, Text: l.Text})
		if isOthers && r.Confirmed {
			d.Warn("it settles a debt that has another name")
		}
		isChosen = (isOthers || debt.Date > l.Date) && r.Seen.List.Has(model.SeenDebt, debt.Ref)
	}

	if isChosen && r.Confirmed {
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

// checkCreditNote returns why a payment that [Booker.payDebtAsApproved] has booked cannot be refunded yet, or "".
// Its credit note would stay, and an undo of the refund could not bring that back if it were cancelled here.
func (b *Booker) checkCreditNote(payment *model.Entry) (why string) {
	for _, label := range b.Accounts(book.Liability) {
		account := b.ByLabel[model.AccountKey{Label: label, Asset: b.Account.Asset}]
		if note := account.ByKey[payment.Key]; note != nil && note.Kind == book.Refund {
			return "the payment that it returns was booked with a credit note on its bill. Cancel entry " + note.Ref +
				" to open the bill again, and then answer this line again"
		}
	}
	return ""
}

// checkReturn handles a refund whose payee has recently paid a debt with the same amount. If the refund names
// nothing, it returns that payment. If it names an invoice or a bill instead, it gets a warning.
func (b *Booker) checkReturn(l *model.Line, d *model.Outcome) {
	if d.What != model.AsRefund || d.Answer.IsSplit() {
		return
	}
	named, _ := b.EntryByRef(d.Settles)
	isOwnEntry := named != nil && (named.From != nil || b.Account.ByKey[named.Key] == named)
	if isOwnEntry {
		return
	}

	switch payment := b.ReturnedBy(l, cmp.Or(d.Who, l.Party())); {
	case payment == nil:
	case d.Settles == "" && payment.Parts == nil:
		d.Settles = payment.Ref
	case d.Settles == "":
		d.Answer = b.RefundOfParts(payment, d.Who)
	default:
		d.Warn("it refunds " + d.Settles + ", which stays paid. If the payment has bounced, cancel this entry, and refund " + payment.Ref + " instead")
	}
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
	if answer.IsSplit() || debt == nil || debt.Incoming || debt.IsCredit || act.usesApproval() {
		return false
	}
	bill, _ := b.EntryByRef(debt.Ref)
	if bill == nil || bill.Kind != book.Payment || bill.SeveralMoves {
		return false
	}

	spending := linePart{units: act.Line.Units}
	spending.Answer = model.Answer{What: model.AsPayment, Who: answer.Who, Account: bill.Other, Fund: debt.Fund, Category: bill.Category}
	p := b.takeApprovalOfWhole(act.Line, answer.Who, debt, func(p *model.Approval) bool { return b.agrees(p, spending) })
	if p == nil {
		return false
	}

	act.Posts, act.notes, act.Entries, act.units = nil, nil, nil, 0
	isResumed := b.ByLabel[model.AccountKey{Label: debt.Account, Asset: b.Account.Asset}].ByKey[act.Line.Ref] != nil
	if !isResumed {
		act.Posts = append(act.Posts, &books.NewTransaction{
			Type:    string(book.Refund),
			Ref:     b.partRef(act.ref),
			Date:    act.Line.Date.String(),
			Units:   act.Line.Size(),
			Target:  debt.Ref,
			Purpose: "paid by the approved payment " + model.ShortProposalID(p),
		})
	}
	spending.Settles = model.ShortProposalID(p)
	return b.addPart(act, spending, act.ref) == ""
}

// settledBy returns the short reference of the debt or promise that a transaction settles.
func settledBy(t *books.NewTransaction) string {
	if t.Settles != "" {
		return t.Settles
	}
	return t.Promise[:min(len(t.Promise), records.ShortBallot)]
}
