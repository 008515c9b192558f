package treasury

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/node/apps/books"
)

// An empty cell of a row means "what the book implies". This file fills in those cells. A cell that the
// book leaves open makes the row wait.

// withSettledDetails fills in the cells that follow from what an answer settles. A debt decides the kind,
// the account and the fund. An approval or a promise fills only empty cells. Without any of these, money
// out that has a category is a payment.
func (v *accountView) withSettledDetails(l *line, a Answer) Answer {
	if !a.isSplit() {
		v.fillFromSettled(l, &a)
		return a
	}
	parts := a.parts()
	for i := range parts {
		v.fillFromSettled(l, &parts[i])
	}
	return parts[0].And(parts[1:]...)
}

func (v *accountView) fillFromSettled(l *line, a *Answer) {
	if a.Settles == "" {
		if a.What == "" && a.Category != "" && l.Units < 0 {
			a.What = AsPayment
		}
		return
	}
	if a.What == AsRefund && lineRef.MatchString(a.Settles) { // An undo gives a line's next entry a new reference.
		a.Settles = v.postingRef(a.Settles)
	}
	if !slices.Contains([]string{"", AsOwed, AsPayment, AsGift, AsIncome}, a.What) {
		return
	}

	approved := v.approvedNamed(a.Settles)
	promise := v.promiseNamed(a.Settles)
	debt := v.debts.named(Answer{What: AsOwed, Account: a.Account, Fund: a.Fund, Settles: a.Settles})
	switch {
	case approved != nil && a.What != AsOwed:
		a.What = cmp.Or(a.What, AsPayment)
		a.Account = cmp.Or(a.Account, approved.Moves[0].To)
		a.Fund = cmp.Or(a.Fund, approved.Moves[0].Fund)
		a.Category = cmp.Or(a.Category, approved.Category)
	case promise != nil && a.What != AsOwed:
		a.What = cmp.Or(a.What, kindByDirection(l))
		a.Fund = cmp.Or(a.Fund, promise.Fund)
	case debt != nil && (a.What == AsOwed || debt.incoming == (l.Units > 0)):
		a.What = AsOwed
		a.Account = debt.Account
		a.Fund = debt.Fund
		a.Category = ""
	case a.What == "":
		a.What = AsOwed
	}
}

func kindByDirection(l *line) string {
	if l.Units > 0 {
		return AsGift
	}
	return AsPayment
}

// promiseNamed returns the open pledge or commitment whose ID starts with prefix, or nil.
func (v *accountView) promiseNamed(prefix string) *books.OpenPromise {
	for i := range v.balance.Promises {
		if p := &v.balance.Promises[i]; prefix != "" && books.Names(prefix, p.ID, "") {
			return p
		}
	}
	return nil
}

// fillEmptyCells fills in the remaining cells of a row.
func (b *booker) fillEmptyCells(l *line, d *outcome) {
	b.checkReturn(l, d)
	if !d.isSplit() {
		b.fillFromOriginal(l, d)
		b.fillFromPayeesDebts(l, d)
		b.fillTransferFunds(l, d)
	}

	parts := d.parts()
	for i := range parts {
		b.fillOnlyChoices(l, &parts[i], d)
	}
	d.Answer = parts[0].And(parts[1:]...)
}

// impliesFund reports whether an answer with an empty fund follows its original, a provider's balances or
// what is owed on a card.
func (v *accountView) impliesFund(l *line, a Answer) bool {
	if l.followsPayment() && v.originalOf(l) != nil {
		return true
	}
	if a.What != AsTransfer {
		return false
	}
	source, _, _ := v.transferShares(l, &outcome{Answer: a})
	return source != nil && (source.Class == book.Payable || v.isPayoutOf(source, l))
}

// fillFromOriginal gives a fee, a hold or a refund the fund of its original, and makes it follow that line.
func (b *booker) fillFromOriginal(l *line, d *outcome) {
	switch {
	case d.What == AsRefund:
		if e, _ := b.entryByRef(d.Settles); e != nil {
			d.dependOn(e)
		}
	case l.followsPayment() && d.needsFund() && d.Fund == "":
		if e := b.originalOf(l); e != nil {
			d.Fund = e.fund
			d.dependOn(e)
		}
	}
}

// fillOnlyChoices fills in a part's account and fund if the book has only one that fits. Otherwise it
// makes the row wait.
func (b *booker) fillOnlyChoices(l *line, part *Answer, d *outcome) {
	choose := func(cell *string, all []string) {
		if len(all) == 1 {
			*cell = all[0]
		} else if len(all) > 1 {
			d.ask(severalFit + strings.Join(all, ", "))
		}
	}
	if part.Account == "" {
		choose(&part.Account, b.accountsFor(l, part))
	}
	if part.Fund == "" && (part.needsFund() || part.Settles == books.NoDebt) {
		choose(&part.Fund, labelsOf(b.funds))
	}
	if part.What == AsFee && part.Category == "" {
		part.Category = feeCategory(b.fund(part.Fund))
	}
}

const severalFit = "several fit, so say which: "

// accountsFor returns the labels of the accounts that suit an answer's kind. It returns none for a kind whose
// account must be named.
func (v *accountView) accountsFor(l *line, a *Answer) []string {
	switch {
	case a.What == AsGift:
		return v.giftAccounts()
	case a.What == AsIncome:
		return v.income(book.Earnings...)
	case a.What == AsPayment, a.What == AsFee:
		return v.accounts(book.Spending)
	case a.What != AsOwed || a.Settles != books.NoDebt:
		return nil
	case l.Units > 0:
		return v.accounts(book.Receivable)
	}
	return v.accounts(book.Liability)
}

// feeCategory returns the category under which a fund's terms allow a fee. It returns "" if the fund
// needs none, or has none. The fund may be nil.
func feeCategory(f *books.BookFund) string {
	if f == nil || f.Terms == nil || len(f.Terms.Categories) == 0 {
		return ""
	}
	for _, category := range f.Terms.Categories {
		if strings.EqualFold(category, report.FeeCategory) {
			return category
		}
	}
	return f.Terms.Administration
}
