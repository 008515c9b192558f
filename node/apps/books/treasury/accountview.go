package treasury

import (
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
)

// accountView is the book as one run over an account's statement lines sees it. It includes the
// effects of the lines that the run has handled so far. The [classifier] and the [booker] share it.
type accountView struct {
	*index
	account *ownAccount
	others  []*ownAccount
	funds   []fundName
	lines   []*line

	// free holds the entries that have no statement line yet, by amount.
	free map[int64][]*entry

	expected  map[int64][]*expectedItem
	debts     *debtIndex
	approved  []approval
	originals originals

	// pending holds the changes that this run's lines will make to the funds' balances.
	pending fundChanges
}

func (ix *index) newAccountView(a *ownAccount) *accountView {
	v := &accountView{
		index:     ix,
		account:   a,
		funds:     fundNames(ix.balance.Funds),
		originals: originals{all: slices.Clip(a.entries)},
		pending:   fundChanges{},
	}
	v.others = v.otherAccounts()
	return v
}

// remember makes the final decision about a line available to later lines. ref is the line's
// reference in the book.
func (v *accountView) remember(l *line, d *outcome, ref string) {
	l.waits = d.why != ""
	if d.What != AsSkipped && d.doubt != DoubtDuplicate {
		v.trackFunds(l, d)
		v.addOriginal(l, d, ref)
	}
}

// giftAccounts returns the labels of the accounts that a gift can come from.
func (v *accountView) giftAccounts() []string {
	if gifts := v.income(""); len(gifts) > 0 {
		return gifts
	}
	return v.accounts(book.Income)
}

// isDebtAccount reports whether the account with a label holds bills, invoices or loans.
func (v *accountView) isDebtAccount(label string) bool {
	a := v.byLabel[accountKey{label, v.account.Asset}]
	return a != nil && (a.Class == book.Liability || a.Class == book.Receivable)
}

// isCard reports whether the account is a debt account, such as a credit card.
func (v *accountView) isCard() bool { return books.SignOf(v.account.Class) < 0 }

// income returns the labels of the active income accounts of the given types. The type "" means
// gifts.
func (v *accountView) income(sorts ...book.Earning) (labels []string) {
	for _, a := range v.balance.Accounts {
		if a.Class == book.Income && slices.Contains(sorts, a.Income) && a.Asset == v.account.Asset && !a.Retired {
			labels = append(labels, a.Label)
		}
	}
	return labels
}

// accounts returns the labels of the other active accounts of the given classes, in the statement's
// currency.
func (v *accountView) accounts(classes ...book.Class) (labels []string) {
	for _, a := range v.balance.Accounts {
		if slices.Contains(classes, a.Class) && a.Asset == v.account.Asset && a.ID != v.account.ID && !a.Retired {
			labels = append(labels, a.Label)
		}
	}
	return labels
}

// label resolves the ID of an account or a fund to its label. Other names are returned unchanged,
// for the book to validate.
func (v *accountView) label(name string) string {
	for _, a := range v.balance.Accounts {
		if a.ID.String() == name {
			return a.Label
		}
	}
	for _, f := range v.balance.Funds {
		if f.ID.String() == name || strings.EqualFold(f.Label, name) {
			return f.Label
		}
	}
	return name
}

// missingAccount reports whether an answer names a starter account that the book lacks.
func (v *accountView) missingAccount(a Answer) bool {
	_, starter := starterAccounts[a.Account]
	return starter && !slices.ContainsFunc(v.balance.Accounts, func(b books.BookAccount) bool {
		return strings.EqualFold(b.Label, a.Account) && b.Asset == v.account.Asset
	})
}

// fund returns the active fund with a label, or nil.
func (v *accountView) fund(label string) *books.BookFund {
	for _, f := range v.funds {
		if strings.EqualFold(f.Label, label) {
			return f.BookFund
		}
	}
	return nil
}

// otherAccounts returns the accounts with which this one can exchange money.
func (v *accountView) otherAccounts() (others []*ownAccount) {
	for _, a := range v.own {
		if a != v.account && a.Asset == v.account.Asset && isOwn(a.BookAccount) {
			others = append(others, a)
		}
	}
	return others
}

func (v *accountView) otherAccount(label string) *ownAccount {
	for _, a := range v.others {
		if strings.EqualFold(a.Label, label) {
			return a
		}
	}
	return nil
}
