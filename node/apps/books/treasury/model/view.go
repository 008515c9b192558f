package model

import (
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
)

// View is the book as one run over an account's statement lines sees it. It includes the
// effects of the lines that the run has handled so far. The classifier and the booker share it.
type View struct {
	*Index
	Account *Account   // the account whose lines the run handles
	Others  []*Account // the accounts with which it can exchange money
	Funds   []FundName // the funds that are not retired
	Lines   []*Line    // the lines of the run

	// open caches the entries that have no statement line, by the latest reconciliation before a line.
	open map[book.Date]*openEntries
	// Reconciled has the days to which the account was reconciled, in order.
	Reconciled []book.Date

	Expected  map[int64][]*ExpectedItem // by amount; see [View.SetExpected]
	Debts     *DebtIndex                // the debts that the lines can settle
	approved  []Approval
	Originals Originals // the entries to which refunds and fees can belong

	// waiting holds the account's lines that this run has left waiting, or does not handle.
	waiting []*Line

	// Pending holds the changes that this run's lines will make to the funds' balances.
	Pending FundChanges
}

// NewView returns the view of an account for one run, without any lines yet.
func (ix *Index) NewView(a *Account) *View {
	v := &View{
		Index:     ix,
		Account:   a,
		Funds:     FundNames(ix.Balance.Funds),
		Originals: Originals{all: slices.Clip(a.Entries)},
		Pending:   FundChanges{},
		open:      map[book.Date]*openEntries{},
	}
	v.Others = v.otherAccounts()
	return v
}

// Begin prepares the run over [View.Lines]. The answers may be for the lines of any account.
func (v *View) Begin(answers map[string]Answer) {
	for _, a := range v.Others {
		for _, l := range a.Waiting {
			l.HasTransferRow = answers[l.Ref].What == AsTransfer
		}
	}
	if len(v.Account.Waiting) == 0 {
		return
	}
	handled := make(map[string]bool, len(v.Lines))
	for _, l := range v.Lines {
		handled[l.Ref] = true
	}
	for _, l := range v.Account.Waiting {
		if !handled[l.Ref] {
			l.waitsToMove = v.OtherAccount(l.TransferWith)
			v.addWaiting(l)
		}
	}
}

// Remember makes the final decision about a line available to later lines. ref is the line's
// reference in the book.
func (v *View) Remember(l *Line, d *Outcome, ref string) {
	switch {
	case d.Why != "":
		l.waitsToMove = v.OtherAccount(v.Label(d.Account))
		v.addWaiting(l)
	case d.Same != nil:
		v.addMatched(l, d.Same)
	case d.What != AsSkipped:
		v.trackFunds(l, d)
		v.addOriginal(l, d, ref)
	}
}

// giftAccounts returns the labels of the accounts that a gift can come from.
func (v *View) giftAccounts() []string {
	if gifts := v.Income(""); len(gifts) > 0 {
		return gifts
	}
	return v.Accounts(book.Income)
}

// IsCard reports whether the account is a debt account, such as a credit card.
func (v *View) IsCard() bool { return books.SignOf(v.Account.Class) < 0 }

// Income returns the labels of the active income accounts of the given types. The type "" means
// gifts.
func (v *View) Income(sorts ...book.Earning) (labels []string) {
	for _, a := range v.Balance.Accounts {
		if a.Class == book.Income && slices.Contains(sorts, a.Income) && a.Asset == v.Account.Asset && !a.Retired {
			labels = append(labels, a.Label)
		}
	}
	return labels
}

// Accounts returns the labels of the other active accounts of the given classes, in the statement's
// currency.
func (v *View) Accounts(classes ...book.Class) (labels []string) {
	for _, a := range v.Balance.Accounts {
		if slices.Contains(classes, a.Class) && a.Asset == v.Account.Asset && a.ID != v.Account.ID && !a.Retired {
			labels = append(labels, a.Label)
		}
	}
	return labels
}

// Label resolves the ID of an account or a fund to its label. Other names are returned unchanged,
// for the book to validate.
func (v *View) Label(name string) string {
	for _, a := range v.Balance.Accounts {
		if a.ID.String() == name {
			return a.Label
		}
	}
	for _, f := range v.Balance.Funds {
		if f.ID.String() == name || strings.EqualFold(f.Label, name) {
			return f.Label
		}
	}
	return name
}

// MissingAccount reports whether an answer names a starter account that the book lacks.
func (v *View) MissingAccount(a Answer) bool {
	_, starter := StarterAccounts[a.Account]
	return starter && !slices.ContainsFunc(v.Balance.Accounts, func(b books.BookAccount) bool {
		return strings.EqualFold(b.Label, a.Account) && b.Asset == v.Account.Asset
	})
}

// Fund returns the active fund with a label, or nil.
func (v *View) Fund(label string) *books.BookFund {
	for _, f := range v.Funds {
		if strings.EqualFold(f.Label, label) {
			return f.BookFund
		}
	}
	return nil
}

// otherAccounts returns the accounts with which this one can exchange money.
func (v *View) otherAccounts() (others []*Account) {
	for _, a := range v.OwnAccounts {
		if a != v.Account && a.Asset == v.Account.Asset && IsOwn(a.BookAccount) {
			others = append(others, a)
		}
	}
	return others
}

// OtherAccount returns the account in [View.Others] that has a label, or nil.
func (v *View) OtherAccount(label string) *Account {
	for _, a := range v.Others {
		if strings.EqualFold(a.Label, label) {
			return a
		}
	}
	return nil
}
