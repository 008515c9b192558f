package model

import (
	"cmp"
	"fmt"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
)

// PublicText describes an entry by its date, amount and category, which need no vault.
func (a *Account) PublicText(e *Entry) string {
	return fmt.Sprintf("%v, %s %s, %s", e.Date, a.Asset.Text(e.Units), a.Asset.Name(), cmp.Or(e.Category, string(e.Kind)))
}

// StatementDate returns the day on which an entry cleared. A matched line decides that, unless it only
// repeats the line from which the entry was booked.
func (a *Account) StatementDate(e *Entry) book.Date {
	if e.Link != nil && !a.Imported(e) {
		return e.Link.Date
	}
	return e.Cleared
}

// IsOpening reports whether an entry is an opening balance. An opening entry that is matched with a
// statement line counts as a deposit instead.
func (a *Account) IsOpening(e *Entry) bool { return e.Kind == book.Opening && e.Link == nil }

// The accounts that starter rules need. A person's answer creates one that the book lacks.
const (
	HeldAccount     = "Held money"
	RefundsAccount  = "Refunds received"
	InterestAccount = "Interest earned"
)

// StarterAccounts holds the records that create the accounts of the starter rules, by label.
var StarterAccounts = map[string]books.NewAccount{
	HeldAccount:     {Label: HeldAccount, Class: string(book.Holding)},
	RefundsAccount:  {Label: RefundsAccount, Class: string(book.Income), Income: string(book.Refunds)},
	InterestAccount: {Label: InterestAccount, Class: string(book.Income), Income: string(book.Interest)},
}

// IsOwn reports whether an account can have statements.
func IsOwn(a *books.BookAccount) bool {
	return (a.Class == book.Holding || a.Class == book.Payable) && !a.Retired
}
