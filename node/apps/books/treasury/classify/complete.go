package classify

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/model"
)

// complete fills in the empty cells of an answer with what the file and the book imply. A cell that they
// leave open makes the line wait.
func (c *Classifier) complete(l *model.Line, d *Decision) {
	d.NamesFund = d.Fund != ""
	switch {
	case d.IsSplit():
	case d.What == model.AsRefund:
		c.completeRefund(l, d)
	case d.What == model.AsExchange && d.Settles == "":
		c.findExchange(l, d)
	case l.FollowsPayment():
		c.followOriginal(l, d)
	case d.What == model.AsTransfer:
		c.completeTransfer(l, d)
	}

	parts := d.Parts()
	for i := range parts {
		c.completePart(l, d, &parts[i])
	}
	d.Answer = parts[0].And(parts[1:]...)
	c.askAboutLeftFee(l, d)
}

// askAboutLeftFee makes a cancelled line wait if its new answer would leave its fee in the earlier fund.
func (c *Classifier) askAboutLeftFee(l *model.Line, d *Decision) {
	if c.Cancelled[l.Ref] == nil || d.Why != "" || l.FollowsPayment() {
		return
	}
	fees, _ := c.FeesOf(c.Account, &model.Entry{Key: l.Ref})
	for _, fee := range fees {
		hasFund := func(part model.Answer) bool { return part.Fund == "" || c.Label(part.Fund) == fee.Fund }
		if !slices.ContainsFunc(d.Parts(), hasFund) {
			d.AskAbout(model.DoubtFund, "its fee, entry "+fee.Ref+", is still booked in the fund "+fee.Fund+
				". Answer with that fund, and then amend the entry's fund, which moves the fee too")
			return
		}
	}
}

// completePart fills in one part's account, fund and category.
func (c *Classifier) completePart(l *model.Line, d *Decision, part *model.Answer) {
	if d.Why != "" {
		return
	}
	switch part.What {
	case model.AsGift:
		part.Account = cmp.Or(part.Account, l.Source.From)
	case model.AsIncome:
		part.Account = c.inCurrency(part.Account)
	case model.AsPayment:
		part.Account = cmp.Or(part.Account, l.Source.To)
		if part.Settles == "" {
			part.Category = cmp.Or(part.Category, l.Source.Category)
		}
	case model.AsFee:
		part.Account = cmp.Or(part.Account, l.Source.To)
	case model.AsOwed:
		c.completeDebt(l, d, part)
	}

	if part.Account == "" {
		switch all := c.AccountsFor(l, part); {
		case len(all) == 1:
			part.Account = all[0]
		case len(all) > 1:
			d.Ask(model.SeveralFit + strings.Join(all, ", "))
		}
	}
	if part.Fund == "" && part.NeedsFund() && !d.Splits {
		c.fillFund(l, d, part)
	}
	if part.What == model.AsFee && part.Category == "" {
		part.Category = model.FeeCategory(c.Fund(part.Fund))
	}
}

// followOriginal gives a fee, a hold or a reinstated gift the fund of its payment. A reinstated gift
// becomes a new gift, since a correction of its refund could not be undone.
func (c *Classifier) followOriginal(l *model.Line, d *Decision) {
	e := c.OriginalOf(l)
	if l.Kind == bank.KindReinstated && d.By != model.ByPerson {
		if e == nil || !e.Simple || e.Units < 0 {
			d.Shown = model.Answer{Who: d.Who}
			d.Ask("a refund or chargeback came back, but its donation was not found. Import that first, or say what the line is")
			return
		}
		d.Who = cmp.Or(c.Describe(e).Who, d.Who)
		d.Account = cmp.Or(d.Account, e.Other)
	}
	if e != nil && d.Fund == "" {
		d.Fund = e.MainFund()
		d.DependOn(e)
	}
}

// completeTransfer decides whether a transfer moves one fund, or is split among all.
func (c *Classifier) completeTransfer(l *model.Line, d *Decision) {
	other := c.OtherAccount(c.Label(d.Account))
	saysAll := strings.EqualFold(d.Fund, model.AllFunds) && c.Fund(d.Fund) == nil
	if saysAll {
		d.Fund = ""
	}

	switch {
	case d.Account == "":
		d.Ask("it is a transfer, so name your other account")
	case other == nil, len(c.Funds) < 2: // The book explains an unknown account.
	case saysAll, c.AlwaysSplits(l, other):
		d.Splits = true
		if d.By != model.ByPerson { // Only a person may name the fund that pays what the account lacks.
			d.Fund = ""
		}
	case d.Fund == "":
		d.AskAbout(model.DoubtFund, "it is a transfer, so say which fund it moves, or "+model.AllFunds)
	}
}

// completeDebt handles the payment of a debt that names none. That can open a debt, or pay the only one in
// its account if that has no name, as an opening balance has not.
func (c *Classifier) completeDebt(l *model.Line, d *Decision, part *model.Answer) {
	if part.Settles != "" {
		return
	}
	open := slices.DeleteFunc(slices.Clone(c.Debts.All), func(o *model.Debt) bool {
		return !o.IsOpenFor(l) || o.Guessed || o.IsCredit || !strings.EqualFold(o.Account, c.Label(part.Account))
	})
	switch {
	case part.Account != "" && len(open) == 0 && (d.By == model.ByPerson || c.opensDebt(l, part.Account)):
	case len(open) == 1 && open[0].Who == "" && !d.IsSplit():
		*part = open[0].Answer(part.Who)
		c.Debts.Reduce(open[0], l.Size())
	default:
		d.Ask("name the debt that it settles. For a new loan or a deposit, name the account, and settle none")
	}
}

// opensDebt reports whether a line adds to the debts in an account, as a new loan or a deposit does.
func (c *Classifier) opensDebt(l *model.Line, account string) bool {
	a := c.ByLabel[model.AccountKey{Label: c.Label(account), Asset: c.Account.Asset}]
	return a == nil || (a.Class == book.Receivable) == (l.Units < 0) // The book explains an unknown account.
}

// inCurrency returns the income account to use in the statement's currency. If label names one in
// another currency, it returns an account of the same type, or "" if there is none.
func (c *Classifier) inCurrency(label string) string {
	at := slices.IndexFunc(c.Balance.Accounts, func(a books.BookAccount) bool { return a.Label == label && a.Income != "" })
	if at < 0 {
		return label
	}
	switch same := c.Income(c.Balance.Accounts[at].Income); {
	case slices.Contains(same, label), model.StarterAccounts[label].Label != "":
		return label
	case len(same) > 0:
		return same[0]
	}
	return ""
}
