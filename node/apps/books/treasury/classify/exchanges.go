package classify

import (
	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/text/sheet"
)

var otherAmount = sheet.Pattern(`(\d[\d.,]*) ?([A-Z]{3})\b`)

// findExchange completes a currency exchange if its text gives the other amount and the book has exactly
// one account in that currency.
func (c *Classifier) findExchange(l *model.Line, d *Decision) {
	for _, m := range otherAmount().FindAllStringSubmatch(l.Text, -1) {
		var fit []books.BookAccount
		for _, other := range c.Balance.Accounts {
			if other.Class == book.Holding && !other.Retired && other.Asset.Name() == m[2] && other.Asset != c.Account.Asset {
				fit = append(fit, other)
			}
		}
		if len(fit) != 1 || c.IsCard() {
			continue
		}
		if units, err := fit[0].Asset.Units(m[1]); err == nil {
			d.Account = fit[0].Label
			d.Settles = fit[0].Asset.Text(units)
			return
		}
	}
	d.Ask("it is money that was changed into another currency. If both accounts are in the book it is an exchange: name the other one, and the amount there as what it settles")
}
