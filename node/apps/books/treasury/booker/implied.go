package booker

import (
	"strings"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/model"
)

// An empty cell of a row means "what the book implies". This file fills in those cells. A cell that the
// book leaves open makes the row wait.

// fillEmptyCells fills in the remaining cells of a row.
func (b *Booker) fillEmptyCells(l *model.Line, r Row, d *model.Outcome) {
	b.checkReturn(l, d)
	if !d.Answer.IsSplit() {
		b.fillFromOriginal(l, r, d)
		b.fillFromPayeesDebts(l, r, d)
		b.fillTransferFunds(l, d)
	}

	parts := d.Answer.Parts()
	for i := range parts {
		b.fillOnlyChoices(l, &parts[i], d)
	}
	d.Answer = parts[0].And(parts[1:]...)
}

// fillFromOriginal gives a fee, a hold or a refund the fund of its original, and makes it follow that line.
func (b *Booker) fillFromOriginal(l *model.Line, r Row, d *model.Outcome) {
	switch {
	case d.What == model.AsRefund:
		if e, _ := b.EntryByRef(d.Settles); e != nil {
			d.DependOn(e)
		}
	case l.FollowsPayment() && d.Answer.NeedsFund() && d.Fund == "":
		if e := b.OriginalOf(l); e != nil {
			d.Fund = e.Fund
			if r.Seen.IsListed() { // Older calls keep the fund that earlier releases gave them.
				d.Fund = e.MainFund()
			}
			d.DependOn(e)
		}
	}
}

// fillOnlyChoices fills in a part's account and fund if the book has only one that fits. Otherwise it
// makes the row wait.
func (b *Booker) fillOnlyChoices(l *model.Line, part *model.Answer, d *model.Outcome) {
	choose := func(cell *string, all []string) {
		if len(all) == 1 {
			*cell = all[0]
		} else if len(all) > 1 {
			d.Ask(model.SeveralFit + strings.Join(all, ", "))
		}
	}
	if part.Account == "" {
		choose(&part.Account, b.AccountsFor(l, part))
	}
	if part.Fund == "" && (part.NeedsFund() || part.Settles == books.NoDebt) {
		choose(&part.Fund, model.LabelsOf(b.Funds))
	}
	if part.What == model.AsFee && part.Category == "" {
		part.Category = model.FeeCategory(b.Fund(part.Fund))
	}
}
