package books

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// NoDebt takes the place of a debt's reference for a payment on account, such as a deposit. Such a
// payment is its payee's credit, and reports do not match it with other payees' debts.
const NoDebt = "none"

// NewAllocation confirms or changes the debts that a stored payment settles.
type NewAllocation struct {
	Ref string `json:"ref"` // the payment's reference
	// Debts has the references of the debts, or only [NoDebt]. If it is empty, the debts that the
	// reports assume now are confirmed.
	Debts []string `json:"debts,omitempty"`
}

// isNoDebt reports whether a reference means [NoDebt], rather than an entry of that name.
func (v *bookView) isNoDebt(ref string) bool { return strings.EqualFold(ref, NoDebt) && !v.hasRef(ref) }

// allocation builds the note that says which debts a payment settles.
func (v *bookView) allocation(plan *BookActed, n *NewAllocation) (*book.Allocation, error) {
	payment, err := v.findTransaction(n.Ref)
	if err != nil {
		return nil, err
	}
	if payment.Reversed {
		return nil, problem.Refuse(problem.ClassFailure, string(book.ReasonAlreadyReversed),
			"use the entry that replaces it", "entry %s was corrected", payment.Ref)
	}
	paid := v.debtCells(payment.Transaction, -1)
	if len(paid) == 0 {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "first correct its account to the one that holds the debt",
			"entry %s pays no debt", payment.Ref)
	}

	refs := n.Debts
	if len(refs) == 0 {
		refs = v.assumedDebts(payment.Ref)
	} else if len(refs) == 1 && v.isNoDebt(refs[0]) {
		refs = nil
	}
	if len(refs) > book.MaxAllocated {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "", "a payment can name at most %d debts", book.MaxAllocated)
	}

	note := &book.Allocation{Of: payment.ID}
	for _, ref := range refs {
		debt, err := v.debtFor(plan, paid[0], ref)
		if err != nil {
			return nil, err
		}
		note.Debts = append(note.Debts, debt)
	}

	if excess := v.excessOver(&payment, note.Debts); excess > 0 {
		plan.Warnings = append(plan.Warnings, fmt.Sprintf("less is owed for %s than entry %s pays, so %s will be listed as an overpayment",
			listRefs(refs), payment.Ref, v.money(v.asset(paid[0].Account), excess)))
	}

	plan.Ref = payment.Ref
	plan.What = "entry " + payment.Ref + " settles no debt, and stays its payee's credit"
	if refs != nil {
		plan.What = "entry " + payment.Ref + " settles " + listRefs(refs)
	}
	if payment.Date <= v.Sealed() {
		plan.Warnings = append(plan.Warnings,
			fmt.Sprintf("the book is closed until %s, so reports that end by then do not change", v.words.Day(v.Sealed())))
	}
	return note, nil
}

// excessOver returns the amount by which a payment exceeds what other payments have left of some debts.
func (v *bookView) excessOver(payment *book.Posted, debts []record.ContentID) (excess int64) {
	if len(debts) == 0 {
		return 0
	}
	payments := slices.DeleteFunc(report.Payments(v.Book, endOfDays), func(p report.Payment) bool {
		return v.Body(p.Transaction).Ref == payment.Ref
	})
	unpaid := v.unpaidByLinks(payments)

	excess = -v.debtChange(payment.Transaction)
	for _, id := range debts {
		debt, _ := v.FindID(id)
		rest, isMatched := unpaid[debt]
		if !isMatched {
			rest = v.debtChange(v.Body(debt))
		}
		excess -= rest
	}
	return excess
}

// debtFor returns the ID of the debt with a reference, if a payment in some account and fund can settle it.
func (v *bookView) debtFor(plan *BookActed, paid book.Cell, ref string) (record.ContentID, error) {
	debt, err := v.findTransaction(ref)
	if err != nil {
		return debt.ID, err
	}

	own := v.Account(paid.Account)
	cells := slices.DeleteFunc(v.debtCells(debt.Transaction, 1), func(at book.Cell) bool {
		other := v.Account(at.Account)
		return other.Asset != own.Asset || SignOf(other.Class) != SignOf(own.Class)
	})
	if len(cells) == 0 {
		return debt.ID, problem.Refuse(problem.ClassFailure, "nothing-owed", "see what is owed",
			"entry %s is no debt that this payment can settle", debt.Ref).Try(problem.ShowOwed, v.Short())
	}
	if !slices.Contains(cells, paid) {
		plan.Warnings = append(plan.Warnings, fmt.Sprintf("entry %s is owed in the account %s and the fund %s. Correct the payment to use them too",
			debt.Ref, v.Label(cells[0].Account), v.Label(cells[0].Fund)))
	}
	return debt.ID, nil
}

// debtCells returns the debt accounts and funds that a transaction increases if sign is 1, or
// reduces if it is -1.
func (v *bookView) debtCells(t *book.Transaction, sign int64) (cells []book.Cell) {
	for _, m := range t.Moves {
		if to := v.Account(m.To).Class; to.Owed() && SignOf(to) == sign {
			cells = append(cells, book.Cell{Account: m.To, Fund: m.Fund})
		}
		if from := v.Account(m.From).Class; from.Owed() && SignOf(from) == -sign {
			cells = append(cells, book.Cell{Account: m.From, Fund: m.Fund})
		}
	}
	return cells
}

// assumedDebts returns the references of the debts that reports match a payment with.
func (v *bookView) assumedDebts(ref string) []string {
	for _, p := range report.Payments(v.Book, endOfDays) {
		if v.Body(p.Transaction).Ref == ref {
			return v.refsOf(p.Settled)
		}
	}
	return nil
}

func (v *bookView) refsOf(transactions []int) (refs []string) {
	for _, i := range transactions {
		refs = append(refs, v.Body(i).Ref)
	}
	return refs
}

// shouldNameDebt reports whether a transaction pays a debt, and is expected to say which.
func (v *bookView) shouldNameDebt(t *book.Transaction) bool {
	if t.Target != nil || t.Type == book.Opening {
		return false
	}
	namesPayee := t.Recipient != "" && !report.IsImported(t.Ref)
	return slices.ContainsFunc(v.debtCells(t, -1), func(at book.Cell) bool {
		return v.Account(at.Account).Class != book.Payable || (namesPayee && v.holdsBills(at.Account))
	})
}

// holdsBills reports whether a payable account seems to hold suppliers' bills, and not a card,
// whose bill is paid as a whole. The account holds bills if the book has no liability account for
// them, or if a payment into the account has named its debt.
func (v *bookView) holdsBills(payable record.ContentID) bool {
	if len(v.accounts("", book.Liability)) == 0 {
		return true
	}
	paysInto := func(m book.Move) bool { return m.To == payable }
	for i := range v.Transactions() {
		if t := v.Body(i); t.Settles != nil && slices.ContainsFunc(t.Moves, paysInto) {
			return true
		}
	}
	return false
}

// nameDebt links a payment that names no debt to the only one that fits. It warns if the payment still
// settles none.
func (v *bookView) nameDebt(plan *BookActed, t *book.Transaction) {
	if !v.shouldNameDebt(t) {
		return
	}
	// A repeated request must stay a duplicate, although the first one has paid its debt.
	if i, repeated := v.Find(t.Ref); repeated {
		t.Settles = cmp.Or(t.Settles, v.Body(i).Settles)
		return
	}

	// Choosing a debt reads the whole book, which is too slow for a batch.
	if t.Settles == nil && len(t.Moves) == 1 && !v.inBatch {
		at := v.debtCells(t, -1)[0]
		debts := slices.DeleteFunc(v.owedLines(endOfDays), func(o ReportLine) bool {
			return o.FundID != at.Fund || o.Of != v.Label(at.Account) || o.Asset != v.asset(at.Account)
		})
		v.linkToDebt(t, ChooseDebt(debts, v.Account(at.Account).Class, t.Recipient, t.Date, t.Moves[0].Units))
	}
	v.warnOfDebt(plan, t)
}

// warnOfDebt warns if the check of the book will ask about a new payment's debt.
func (v *bookView) warnOfDebt(plan *BookActed, t *book.Transaction) {
	const advice = `. Confirm or change that under "To do", or amend the entry to name its debt`
	do := problem.Do(problem.GiveOption, "settles")
	switch {
	case t.Settles == nil:
		plan.warnWith("it names no debt, so reports will guess which one it settles"+advice, do)
	case *t.Settles == record.ContentID{}:
		plan.warnWith("it settles no debt, so it is listed as its payee's credit"+advice, do)
	default:
		i, _ := v.FindID(*t.Settles)
		payment := report.Payment{Link: report.Link{Debts: []int{i}}, Settled: []int{i}}
		if doubt := v.doubtAbout(t, &payment); doubt != "" {
			text := (DebtPayment{Ref: t.Ref, Debts: v.refsOf(payment.Debts), Doubt: doubt}).Describe()
			plan.warnWith(text+advice, do)
		}
	}
}

// ChooseDebt returns the reference of the only open item that fits a payment, or "" if the payment
// needs a person's choice. It returns [NoDebt] if all debts belong to other payees, except in
// a payable account, where the payee may be a card's issuer.
//
// A debt fits if it is the payee's, has exactly the payment's amount, and is not dated after the payment.
// Withheld tax names no creditor, so it fits any payee. No debt fits a payment without a payee.
func ChooseDebt(open []ReportLine, class book.Class, payee string, day book.Date, units int64) string {
	open = slices.DeleteFunc(slices.Clone(open), func(o ReportLine) bool { return o.Units < 0 })
	for i := range open {
		open[i].Who = Creditor(&open[i])
	}
	mayBePayees := func(o ReportLine) bool { return !DifferentPayees(o.Who, payee) || ShareWord(o.Who, payee) }
	if class != book.Payable && len(PayeeWords(payee)) > 0 && !slices.ContainsFunc(open, mayBePayees) {
		return NoDebt
	}

	open = slices.DeleteFunc(open, func(o ReportLine) bool {
		return !isOwedTo(&o, payee) || o.Since > day || o.Units != units
	})
	if len(open) != 1 {
		return ""
	}
	return open[0].Ref
}

// isOwedTo reports whether a payment to a payee can settle an open item, judging by the names alone.
func isOwedTo(item *ReportLine, payee string) bool {
	if payee == "" {
		return false
	}
	return item.Withheld || item.Who == payee || samePayee(item.Who, payee)
}
