package treasury

import (
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/core/records"
)

// fillFromPayeesDebts chooses the debt for a row that pays one without naming it. That is its payee's debt of
// the same amount, or else the oldest larger one, or else those that add up to it.
func (b *booker) fillFromPayeesDebts(l *line, d *decision) {
	if d.What != AsOwed || d.Settles != "" || d.unlinked {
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

// settlesOwed sets the debt operation for a line: repay or collect if it reduces a debt, and
// otherwise borrow or lend. A line that borrows or lends may name a credit that it pays back.
func (b *booker) settlesOwed(t *books.NewTransaction, date book.Date, units int64, a *Answer) {
	t.Debt = b.debtOperation(a.Account, units)
	reduces := t.Debt == books.DebtCollect || t.Debt == books.DebtRepay
	debt := b.debts.named(*a)
	switch {
	case a.unlinked:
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
func (b *booker) noteDebt(act *bankAct, r row, d *decision, part Answer, ref string) {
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
	if e == nil || !e.paysDebt {
		return ""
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

// payDebtAsApproved rebuilds a debt's payment that the book has refused, if the same payment is approved as
// new spending. An approval covers only its own postings. So those are booked, and a credit note takes the
// amount off the bill, which then counts once. It reports whether it has changed the act.
func (b *booker) payDebtAsApproved(act *bankAct) bool {
	answer := b.out.Lines[act.line.at].Answer
	debt := b.debts.named(answer)
	if answer.more != nil || debt == nil || debt.incoming || debt.isCredit || act.usesApproval() {
		return false
	}
	bill, _ := b.entryByRef(debt.Ref)
	if bill == nil || bill.kind != book.Payment || bill.severalMoves {
		return false
	}

	spending := linePart{units: act.line.Units}
	spending.Answer = Answer{What: AsPayment, Who: answer.Who, Account: bill.other, Fund: debt.Fund, Category: bill.category}
	p := b.takeApprovalOfWhole(act.line, answer.Who, debt, func(p *Proposal) bool { return b.agrees(p, spending) })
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
			Purpose: "paid by the approved payment " + p.shortID(),
		})
	}
	spending.Settles = p.shortID()
	return b.addPart(act, spending, act.ref) == ""
}

// settledBy returns the short reference of the debt or promise that a transaction settles.
func settledBy(t *books.NewTransaction) string {
	if t.Settles != "" {
		return t.Settles
	}
	return t.Promise[:min(len(t.Promise), records.ShortBallot)]
}
