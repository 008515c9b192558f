package treasury

import (
	"cmp"
	"slices"
)

// takeAnswer completes a person's answer. An incomplete row of a plan that nobody edited does not
// count as an answer. Its line is decided again, with the rules learned from the edited rows.
func (c *classifier) takeAnswer(l *line, a Answer) decision {
	if a.followsOthers(l) {
		if d, ok := c.acceptAfresh(l, a); ok {
			return d
		}
	}
	lacksFund := a.more == nil && a.needsFund() && cmp.Or(a.Fund, c.in.Fund) == ""
	if a.isUnchanged() && lacksFund {
		return c.decide(l, c.taught)
	}

	d := decision{Answer: c.withDebtDetails(c.inferKind(l, a)), by: ByPerson}
	if p := c.approvedNamed(a.Settles); p != nil {
		d.Account = cmp.Or(d.Account, p.Moves[0].To)
		d.Fund = cmp.Or(d.Fund, p.Moves[0].Fund)
		d.Category = cmp.Or(d.Category, p.Category)
	} else if d.What == AsTransfer && d.more == nil {
		c.checkCardBillAnswer(l, &d)
	}
	if d.more == nil && d.needsFund() && d.Fund == "" {
		if mentions := c.mentions(l); mentions.restricted() {
			d.askFund(mentions)
		} else if d.What == AsTransfer {
			funded := d
			c.transferFunds(l, &funded)
			d.Answer = funded.Answer
		}
	}
	c.completeAll(l, &d)
	if a.replaced {
		d.warning = optionsReplaceGuess
	}

	isUneditedRow := a.isUnchanged() && a.more == nil
	if isUneditedRow && (d.why != "" || d.check(l.Units) != "") {
		return c.decide(l, c.taught)
	}
	return d
}

// acceptAfresh recomputes a suggestion that a person has accepted, because the answers to other
// lines may have changed its funds. It reports false if the new suggestion is incomplete, or has
// another kind or account.
func (c *classifier) acceptAfresh(l *line, a Answer) (d decision, ok bool) {
	d = c.decideLikeRow(l, a)
	isSame := d.What == a.What && d.Account == cmp.Or(a.Account, d.Account)
	switch {
	case d.doubt == DoubtFollows, d.doubt == DoubtDuplicate:
		return d, true
	case !isSame || !d.isComplete(l.Units):
		return d, false
	}

	d.why = ""
	d.doubt = ""
	// A fee does not count as a person's answer, so writer.judge still checks its fund's terms.
	if d.What != AsFee {
		d.by = ByPerson
	}
	if d.What == AsTransfer && d.more == nil {
		c.checkCardBillAnswer(l, &d)
	}
	if c.in.ForPlan && d.What == AsTransfer && !l.isPayout() && d.changesFundsOf(a) {
		d.warning = "its funds differ from those in the plan, because of this command's fund or the other rows"
	}
	return d, true
}

// decideLikeRow decides a line again, with its accepted row as the import's defaults. The command that
// books a plan need not repeat the options with which the plan was written. A line in the inbox has
// kept its import's options.
func (c *classifier) decideLikeRow(l *line, row Answer) decision {
	if !c.in.ForPlan {
		return c.decide(l, c.taught)
	}

	source, transferWith := l.Source, l.TransferWith
	defer func() { l.Source, l.TransferWith = source, transferWith }()

	l.Source = new(*source)
	if row.more == nil {
		l.Source.Fund = cmp.Or(row.Fund, source.Fund)
	}
	if row.What == AsTransfer {
		l.TransferWith = cmp.Or(row.Account, transferWith)
	} else {
		l.Source.To = cmp.Or(row.Account, source.To)
	}
	return c.decide(l, c.taught)
}

// changesFundsOf reports whether a decision has other funds than a row that showed some.
func (d *decision) changesFundsOf(row Answer) bool {
	if row.Fund == "" {
		return row.replaced
	}
	return !slices.EqualFunc(d.parts(), row.parts(), func(a, b Answer) bool { return a.Fund == b.Fund })
}

// withDebtDetails gives each part of an answer the account and fund of the debt that it names.
func (c *classifier) withDebtDetails(a Answer) Answer {
	parts := a.parts()
	for i := range parts {
		if o := c.debts.named(parts[i]); o != nil {
			parts[i].Account = o.Account
			parts[i].Fund = o.Fund
		}
	}
	return parts[0].And(parts[1:]...)
}
