package model

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/node/apps/books"
)

// WithSettledDetails fills in the cells that follow from what an answer settles. A debt decides the kind,
// the account and the fund. An approval or a promise fills only empty cells.
func (v *View) WithSettledDetails(l *Line, a Answer) Answer {
	if !a.IsSplit() {
		v.fillFromSettled(l, &a)
		return a
	}
	parts := a.Parts()
	for i := range parts {
		v.fillFromSettled(l, &parts[i])
	}
	return parts[0].And(parts[1:]...)
}

func (v *View) fillFromSettled(l *Line, a *Answer) {
	if a.Settles == "" || a.Settles == None {
		return
	}
	if a.What == AsRefund && books.LineOf(a.Settles) != "" { // An undo gives a line's next entry a new reference.
		a.Settles = v.PostingRef(a.Settles)
	}
	if !slices.Contains([]string{"", AsOwed, AsPayment, AsGift, AsIncome}, a.What) {
		return
	}

	approved := v.ApprovedNamed(a.Settles)
	promise := v.PromiseNamed(a.Settles)
	debt := v.Debts.Named(Answer{What: AsOwed, Account: a.Account, Fund: a.Fund, Settles: a.Settles})
	switch {
	case approved != nil && a.What != AsOwed:
		a.What = cmp.Or(a.What, AsPayment)
		a.Account = cmp.Or(a.Account, approved.Moves[0].To)
		a.Fund = cmp.Or(a.Fund, approved.Moves[0].Fund)
		a.Category = cmp.Or(a.Category, approved.Category)
	case promise != nil && a.What != AsOwed:
		a.What = cmp.Or(a.What, kindByDirection(l))
		a.Fund = cmp.Or(a.Fund, promise.Fund)
	case debt != nil && (a.What == AsOwed || debt.Incoming == (l.Units > 0)):
		a.What = AsOwed
		a.Account = debt.Account
		a.Fund = debt.Fund
		a.Category = ""
	}
}

func kindByDirection(l *Line) string {
	if l.Units > 0 {
		return AsGift
	}
	return AsPayment
}

// PromiseNamed returns the open pledge or commitment whose ID starts with prefix, or nil.
func (v *View) PromiseNamed(prefix string) *books.OpenPromise {
	for i := range v.Balance.Promises {
		if p := &v.Balance.Promises[i]; prefix != "" && books.Names(prefix, p.ID, "") {
			return p
		}
	}
	return nil
}

// SeveralFit starts the reason for waiting of a line that has several possible accounts or funds.
const SeveralFit = "several fit, so say which: "

// AccountsFor returns the labels of the accounts that suit an answer's kind. It returns none for a kind whose
// account must be named.
func (v *View) AccountsFor(l *Line, a *Answer) []string {
	switch {
	case a.What == AsGift:
		return v.giftAccounts()
	case a.What == AsIncome:
		return v.Income(book.Earnings...)
	case a.What == AsPayment, a.What == AsFee:
		return v.Accounts(book.Spending)
	case a.What != AsOwed || a.Settles != None:
		return nil
	case l.Units > 0:
		return v.Accounts(book.Receivable)
	}
	return v.Accounts(book.Liability)
}

// FeeCategory returns the category under which a fund's terms allow a fee. It returns "" if the fund
// needs none, or has none. The fund may be nil.
func FeeCategory(f *books.BookFund) string {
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
