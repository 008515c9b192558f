package classify

import (
	"cmp"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/model"
)

// suggestParts suggests splitting a line as the file does. Outside a review, the line is booked
// whole if no part has its own fund or another kind.
func (c *Classifier) suggestParts(l *model.Line, d *Decision) {
	var parts []model.Answer
	contradicts := false
	for _, p := range *l.Parts {
		part := model.Answer{What: model.AsPayment, Who: d.Who, Amount: c.Account.Asset.Text(p.Units)}
		if f := c.Fund(cmp.Or(p.Fund, p.Category)); f != nil {
			part.Fund = f.Label
		}
		switch {
		case p.Units == 0:
			continue
		case p.Kind == bank.KindTransfer:
			part.What = model.AsTransfer
			if other := c.OtherAccount(p.Account); other != nil {
				part.Account = other.Label
			}
		case p.Units > 0:
			part.What = model.AsGift
		case len(p.Category) <= book.MaxName:
			part.Category = p.Category
		}
		contradicts = contradicts || part.What != d.What || part.Fund != ""
		parts = append(parts, part)
	}
	if len(parts) == 0 || (!contradicts && !c.in.Review) {
		d.Warning = "the file splits it, but it is booked whole"
		return
	}
	*d = NewDecision(parts[0].And(parts[1:]...), "")
	d.Ask("the file splits it, so confirm its parts")
	d.mayBeOrdinary = !contradicts
}
