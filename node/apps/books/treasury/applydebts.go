package treasury

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/core/records"
)

// fillFromPayeesDebts chooses the debt for a row that pays one without naming it. That is its payee's debt of
// the same amount, or else the oldest larger one, or else those that add up to it.
func (b *booker) fillFromPayeesDebts(l *line, d *outcome) {
	if d.What != AsOwed || d.Settles != "" || d.isUnlinked() {
		return
	}
	debts := b.payeesDebts(l, d.Answer)
	chosen := debtsAddingUpTo(debts, l.size())
	larger := slices.IndexFunc(debts, func(o *openDebt) bool { return o.Units > l.size() })
	if len(chosen) != 1 && larger >= 0 {
		chosen = debts[larger : larger+1]
	}
	if len(chosen) == 0 {
		return
	}

	var shares []OpenDebt
	for _, o := range chosen {
		shares = append(shares, o.OpenDebt)
		o.Units -= min(o.Units, l.size())
	}
	d.Answer = settling(shares, l.Units, b.account.Asset, d.Who)
}

// payeesDebts returns the debts in an answer's account and fund that its payee can have paid with a line.
// It returns none if the name fits several payees.
func (b *booker) payeesDebts(l *line, a Answer) []*openDebt {
	payer := l
	if a.Who != "" && a.Who != l.Party() {
		payer = l.paidTo(a.Who)
	}
	fitsCell := func(cell, label string) bool { return cell == "" || strings.EqualFold(b.label(cell), label) }
	debts := slices.DeleteFunc(b.debts.ofPayee(payer, a.Who), func(o *openDebt) bool {
		return !o.isDueBy(l) || !fitsCell(a.Account, o.Account) || !fitsCell(a.Fund, o.Fund)
	})

	if slices.ContainsFunc(debts, func(o *openDebt) bool { return books.DifferentPayees(o.Who, debts[0].Who) }) {
		return nil
	}
	return debts
}

// warnOfDebtsFund warns if a row has another fund than the debt that it names, which decides the fund.
func (b *booker) warnOfDebtsFund(r row, d *outcome) {
	booked := d.parts()
	for i, written := range r.parts() {
		namesFundAndDebt := written.Fund != "" && written.Settles != "" && booked[i].What == AsOwed
		if namesFundAndDebt && b.label(written.Fund) != b.label(booked[i].Fund) {
			d.warn("it has the fund of the debt that it settles, " + booked[i].Fund + ", and not the one in its row")
		}
	}
}

// settlesOwed sets the debt operation for a line: repay or collect if it reduces a debt, and
// otherwise borrow or lend. A line that borrows or lends may name a credit that it pays back.
func (b *booker) settlesOwed(t *books.NewTransaction, date book.Date, units int64, a *Answer) {
	t.Debt = b.debtOperation(a.Account, units)
	reduces := t.Debt == books.DebtCollect || t.Debt == books.DebtRepay
	debt := b.debts.named(*a)
	switch {
	case a.isUnlinked():
	case reduces && a.Settles == "":
		t.Settles = b.debts.choose(*a, date, t.Units)
	case reduces, debt != nil && debt.isCredit:
		t.Settles = a.Settles
	}
}

// debtOperation returns the operation that moves a line's amount to or from a debt account.
func (b *booker) debtOperation(account string, units int64) string {
	toUs := slices.Contains(b.accounts(book.Receivable), account)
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
func (b *booker) noteDebt(act *bankAct, r row, d *outcome, part Answer, ref string) {
	l := act.line
	isChosen := part.What == AsOwed && part.Settles == books.NoDebt

	if debt := b.debts.named(part); debt != nil && !debt.isCredit {
		isOthers := namesOtherPayee(debt.Who, &books.PrivateDetails{Who: part.Who, Text: l.Text})
		if isOthers && r.confirmed {
			d.warn("it settles a debt that has another name")
		}
		isChosen = (isOthers || debt.Date > l.Date) && r.seen.list.has(seenDebt, debt.Ref)
	}

	if isChosen && r.confirmed {
		act.notes = append(act.notes, &books.NewAllocation{Ref: ref, Debts: []string{part.Settles}})
	}
}

// returnedPayment is the purpose of a transaction that [booker.reopenDebt] builds. An undo recognises it by that.
const returnedPayment = "returned payment"

// reopenDebt turns the refund of a debt's payment, such as a bounced cheque, into what the book allows. The
// payment is corrected to settle nothing, which opens its debt again, and t returns the resulting credit.
// Both movements stay in the account, as they do on the statement.
//
// reopenDebt leaves any other refund alone. It returns why the line must wait, or "".
func (b *booker) reopenDebt(act *bankAct, t *books.NewTransaction, units int64) (why string) {
	e, payment := b.entryByRef(t.Target)
	if e == nil {
		return ""
	}
	if !e.paysDebt {
		return b.checkCreditNote(e)
	}
	if payment.units != -units {
		return "only all of a debt's payment can be returned. For a part, first record a credit note, and then call the line owed"
	}

	act.corrections = append(act.corrections, &books.NewAllocation{Ref: payment.ref, Debts: []string{books.NoDebt}})
	t.Type = ""
	t.Target = ""
	t.Debt = b.debtOperation(e.other, units)
	t.Settles = payment.ref
	t.Purpose = returnedPayment
	return ""
}

// checkCreditNote returns why a payment that [booker.payDebtAsApproved] has booked cannot be refunded yet, or "".
// Its credit note would stay, and an undo of the refund could not bring that back if it were cancelled here.
func (b *booker) checkCreditNote(payment *entry) (why string) {
	for _, label := range b.accounts(book.Liability) {
		if note := b.byLabel[accountKey{label, b.account.Asset}].byKey[payment.key]; note != nil && note.kind == book.Refund {
			return "the payment that it returns was booked with a credit note on its bill. Cancel entry " + note.ref +
				" to open the bill again, and then answer this line again"
		}
	}
	return ""
}

// returnedBy returns a payee's latest payment of a debt that a line can give back in full, or nil.
func (v *accountView) returnedBy(l *line, who string) *entry {
	for _, e := range slices.Backward(v.entriesNamed(who)) {
		isRecent := e.date <= l.Date && l.Date <= e.date.AddDays(refundDays)
		if e.paysDebt && e.units == -l.Units && isRecent {
			return e
		}
	}
	return nil
}

// checkReturn handles a refund whose payee has recently paid a debt with the same amount. If the refund names
// nothing, it returns that payment. If it names an invoice or a bill instead, it gets a warning.
func (b *booker) checkReturn(l *line, d *outcome) {
	if d.What != AsRefund || d.isSplit() {
		return
	}
	named, _ := b.entryByRef(d.Settles)
	isOwnEntry := named != nil && (named.from != nil || b.account.byKey[named.key] == named)
	if isOwnEntry {
		return
	}

	switch payment := b.returnedBy(l, cmp.Or(d.Who, l.Party())); {
	case payment == nil:
	case d.Settles == "" && payment.parts == nil:
		d.Settles = payment.ref
	case d.Settles == "":
		d.Answer = b.refundOfParts(payment, d.Who)
	default:
		d.warn("it refunds " + d.Settles + ", which stays paid. If the payment has bounced, cancel this entry, and refund " + payment.ref + " instead")
	}
}

// takeApprovalOfReturn returns an unused approval that moves a returned payment back to its debt's account, or nil.
func (b *booker) takeApprovalOfReturn(part linePart) *approval {
	e, payment := b.entryByRef(part.Settles)
	if part.What != AsRefund || e == nil || !e.paysDebt {
		return nil
	}
	for _, item := range b.expected[part.units] {
		if item.mayApproveReturn() && item.Account == e.other && item.Fund == payment.fund {
			item.taken = true
			return item.proposal
		}
	}
	return nil
}

func (item *expectedItem) mayApproveReturn() bool {
	return !item.taken && item.inDebtAccount && item.debt == nil
}

// payDebtAsApproved rebuilds a debt's payment that the book has refused, if the same payment is approved as
// new spending. An approval covers only its own postings. So those are booked, and a credit note takes the
// amount off the bill, which then counts once. It reports whether it has changed the act.
func (b *booker) payDebtAsApproved(act *bankAct) bool {
	answer := b.report(act.line).Answer
	debt := b.debts.named(answer)
	if answer.isSplit() || debt == nil || debt.incoming || debt.isCredit || act.usesApproval() {
		return false
	}
	bill, _ := b.entryByRef(debt.Ref)
	if bill == nil || bill.kind != book.Payment || bill.severalMoves {
		return false
	}

	spending := linePart{units: act.line.Units}
	spending.Answer = Answer{What: AsPayment, Who: answer.Who, Account: bill.other, Fund: debt.Fund, Category: bill.category}
	p := b.takeApprovalOfWhole(act.line, answer.Who, debt, func(p *approval) bool { return b.agrees(p, spending) })
	if p == nil {
		return false
	}

	act.posts, act.notes, act.entries, act.units = nil, nil, nil, 0
	isResumed := b.byLabel[accountKey{debt.Account, b.account.Asset}].byKey[act.line.ref] != nil
	if !isResumed {
		act.posts = append(act.posts, &books.NewTransaction{
			Type:    string(book.Refund),
			Ref:     b.partRef(act.ref),
			Date:    act.line.Date.String(),
			Units:   act.line.size(),
			Target:  debt.Ref,
			Purpose: "paid by the approved payment " + shortProposalID(p),
		})
	}
	spending.Settles = shortProposalID(p)
	return b.addPart(act, spending, act.ref) == ""
}

// settledBy returns the short reference of the debt or promise that a transaction settles.
func settledBy(t *books.NewTransaction) string {
	if t.Settles != "" {
		return t.Settles
	}
	return t.Promise[:min(len(t.Promise), records.ShortBallot)]
}
