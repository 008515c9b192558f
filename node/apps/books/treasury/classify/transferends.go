package classify

import (
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/model"
)

// reserveEnds sets aside a waiting end for each line that looks like a transfer, so that an earlier
// gift or payment of the same amount does not take it.
func (c *Classifier) reserveEnds(lines []*model.Line) {
	c.reserved = map[string]bool{}
	for _, l := range lines {
		ends := c.OtherEnds(l, false)
		if len(ends) == 0 || l.Twin.Grade != model.Unrelated {
			continue
		}
		ruled := c.applyRules(c.ruleSet, l)
		for _, end := range ends {
			if !c.reserved[end.Ref()] && ruled.suggestsTransferWith(l, end.Account.Label) {
				c.reserved[end.Ref()] = true
				break
			}
		}
	}
}

// suggestsTransferWith reports whether a line looks like a transfer with the account that has a
// label. Either its rule says so, or it names that account and has no rule of its own.
func (d *Decision) suggestsTransferWith(l *model.Line, label string) bool {
	if d.What == model.AsTransfer && (d.Account == "" || strings.EqualFold(d.Account, label)) {
		return true
	}
	unruled := d.rule == nil || d.rule.catchesAll()
	return unruled && names(l.Said, l.Party(), label)
}

// matchOtherEnd looks in the other own accounts for the opposite end of a line. The cases are:
//
//   - A specific rule says that the line is no transfer, or no end fits. Nothing changes.
//   - The line is a decided transfer, and its end waits. Nothing changes, because the end finds the
//     transfer once that is booked.
//   - The end is a waiting line. The line waits with the suggestion that the two are one transfer.
//   - The end is booked as a gift or a payment. The line waits with the offer to correct that entry.
//
// For example, 5.00 comes into Bank and matches no rule, while "to Bank, -5.00" waits in Savings. The
// line then waits as a transfer from Savings, instead of being booked as a gift.
func (c *Classifier) matchOtherEnd(l *model.Line, d *Decision) {
	isTransfer := d.What == model.AsTransfer
	unruled := d.By == model.ByFallback || (d.rule != nil && d.rule.catchesAll())
	mayBeTransfer := isTransfer || unruled
	if len(c.Others) == 0 || !mayBeTransfer {
		return
	}

	looksLikeTransfer := isTransfer || slices.ContainsFunc(movingWords, l.Said.Has)
	m := best(c.OtherEnds(l, looksLikeTransfer), func(end model.OtherEnd) model.Grade {
		if !c.mayPair(l, d, end) {
			return model.Unrelated
		}
		return c.gradeEnd(l, d, end, looksLikeTransfer)
	})
	isCardPurchase := c.IsCard() && l.Units < 0
	if m.Grade == model.Unrelated || isCardPurchase {
		return
	}

	end := m.Found[0]
	c.paired[end.Ref()] = true
	if !d.isDecidedTransfer() || end.Line == nil {
		isTopUp := d.mayBeOrdinary
		c.suggestTransfer(l, d, end, m.Grade)
		d.mayBeOrdinary = m.Grade < model.Exact && (isTopUp || !looksLikeTransfer)
	} else if d.learned { // Both ends are suggested, and accepting both must book one transfer.
		d.Settles = end.Ref()
	}
}

// isDecidedTransfer reports whether the line is a transfer that does not wait for an answer.
func (d *Decision) isDecidedTransfer() bool { return d.What == model.AsTransfer && d.Why == "" }

// mayPair reports whether an end is still free, and is in an account that the line's money can have
// come from or gone to.
func (c *Classifier) mayPair(l *model.Line, d *Decision, end model.OtherEnd) bool {
	switch {
	case c.paired[end.Ref()]:
		return false
	case d.isDecidedTransfer() && !strings.EqualFold(d.Account, end.Account.Label):
		return false
	case end.Account.Class == book.Payable && l.Units > 0: // That end is a purchase on a card.
		return false
	}
	return true
}

// gradeEnd grades the evidence that a line and an end are one transfer. looksLikeTransfer says that
// a rule or the line's own words suggest a transfer.
func (c *Classifier) gradeEnd(l *model.Line, d *Decision, end model.OtherEnd, looksLikeTransfer bool) model.Grade {
	isTransfer := d.What == model.AsTransfer
	party, said := c.endText(end)
	switch {
	case !isTransfer && c.reserved[end.Ref()]:
		return model.Unrelated
	case names(said, party, c.Account.Label), end.Line != nil && end.Line.Kind == bank.KindTransfer:
		return model.Exact
	case end.Line != nil && end.Line.Distinct:
		return model.Unrelated
	case isTransfer && (d.Account == "" || d.Account == end.Account.Label):
		if party != "" && !slices.ContainsFunc(movingWords, said.Has) {
			return model.Doubtful
		}
		return model.Likely
	case party != "" && banktext.PhraseOf(party) != banktext.PhraseOf(l.Party()): // The end names somebody else.
		return model.Unrelated
	case looksLikeTransfer:
		return model.Doubtful
	case c.in.Review && (party != "" || l.Party() == ""): // Both have the same name, or neither has one.
		return model.Doubtful
	}
	return model.Unrelated
}

// suggestTransfer replaces a decision with the question whether a line and an end are one transfer.
func (c *Classifier) suggestTransfer(l *model.Line, d *Decision, end model.OtherEnd, g model.Grade) {
	other := end.Account.Label
	*d = NewDecision(model.Answer{What: model.AsTransfer, Who: d.Who, Account: other, Settles: end.Ref()}, "")

	// Lines are grouped by their question, so the caution also separates these from the clear cases.
	var caution string
	if g < model.Exact {
		caution = ". That end does not name this account, so check it first"
	}
	if end.Line != nil {
		d.Ask("a waiting line of " + other + " has the opposite amount, so the two may be one transfer" + caution)
		evidence := model.DescribeLine(end.Line.Subject(), end.Line.Date, c.Account.Asset, l.Units)
		d.DoubtAbout(model.DoubtTransfer, end.Ref(), evidence)
		return
	}

	if l.Units > 0 { // The money has left that fund already.
		d.Fund = end.Entry.Fund
		d.fundKnown = true
	}
	d.Ask("its other end seems to be booked as a " + string(end.Entry.Kind) + " in " + other +
		". Confirm the transfer to correct that transaction" + caution)
	d.DoubtAbout(model.DoubtTransfer, end.Ref(), c.Summary(c.Account, end.Entry))
}

func (c *Classifier) endText(end model.OtherEnd) (party string, said banktext.Phrase) {
	if end.Line != nil {
		return end.Line.Party(), end.Line.Said
	}
	return c.Describe(end.Entry).Who, c.entryText(end.Entry)
}
