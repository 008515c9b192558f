package treasury

import (
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/books"
	"pyvnode/node/books/bank"
	"pyvnode/node/text/sheet"
)

// exchangeWords are the phrases with which banks describe a currency exchange.
var exchangeWords = newPhraseSet([]string{"converted", "exchanged to", "exchanged from", "currency exchange"})

var otherAmount = sheet.Pattern(`(\d[\d.,]*) ?([A-Z]{3})\b`)

// exchange classifies a line as a currency exchange if its text gives the other amount and the book
// has exactly one account in that currency. If the line only looks like an exchange, why asks the
// user to decide.
func (s *statement) exchange(l *bank.Line) (a Answer, why string) {
	if !exchangeWords.in(l) || s.account.Class != book.Holding {
		return a, ""
	}
	for _, m := range otherAmount().FindAllStringSubmatch(l.Text, -1) {
		var fit []books.BookAccount
		for _, other := range s.balance.Accounts {
			if other.Class == book.Holding && !other.Retired && other.Asset.Name() == m[2] && other.Asset != s.account.Asset {
				fit = append(fit, other)
			}
		}
		if len(fit) != 1 {
			continue
		}
		if units, err := fit[0].Asset.Units(m[1]); err == nil {
			return Answer{What: AsExchange, Account: fit[0].Label, Settles: fit[0].Asset.Text(units)}, ""
		}
	}
	return a, "it looks like money that was changed into another currency. If both accounts are in the book it is an exchange: name the other one, and the amount there as what it settles"
}

// exchanged fills in the type and amounts of a currency exchange.
func exchanged(t *books.NewTransaction, units int64, other string, asset book.Asset) {
	t.Type, t.Gets = string(book.Exchange), other
	if units > 0 {
		t.Units, t.Amount, t.Gets = 0, other, asset.Text(units)
	}
}

// crosses reports whether a transaction involves another of the party's own accounts, whose bank
// may date it differently.
func (s *statement) crosses(l *books.BookLine) bool {
	return s.between[l.Ref] || slices.Contains([]book.Type{book.Transfer, book.Exchange}, l.Type)
}
