package treasury

import (
	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/text/sheet"
)

var otherAmount = sheet.Pattern(`(\d[\d.,]*) ?([A-Z]{3})\b`)

// findExchange completes a currency exchange if its text gives the other amount and the book has exactly
// one account in that currency.
func (c *classifier) findExchange(l *line, d *decision) {
	for _, m := range otherAmount().FindAllStringSubmatch(l.Text, -1) {
		var fit []books.BookAccount
		for _, other := range c.balance.Accounts {
			if other.Class == book.Holding && !other.Retired && other.Asset.Name() == m[2] && other.Asset != c.account.Asset {
				fit = append(fit, other)
			}
		}
		if len(fit) != 1 || c.isCard() {
			continue
		}
		if units, err := fit[0].Asset.Units(m[1]); err == nil {
			d.Account = fit[0].Label
			d.Settles = fit[0].Asset.Text(units)
			return
		}
	}
	d.ask("it looks like money that was changed into another currency. If both accounts are in the book it is an exchange: name the other one, and the amount there as what it settles")
}

// exchanged fills in the type and amounts of a currency exchange.
func exchanged(t *books.NewTransaction, units int64, other string, asset book.Asset) {
	t.Type, t.Gets = string(book.Exchange), other
	if units > 0 {
		t.Units, t.Amount, t.Gets = 0, other, asset.Text(units)
	}
}
