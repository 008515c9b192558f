package treasury

import (
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/banktext"
)

// otherEnd is a line or an entry of another account that may be the other end of a transfer.
type otherEnd struct {
	account *ownAccount
	line    *line  // waiting
	entry   *entry // or booked as a gift or payment
}

func (end otherEnd) ref() string {
	if end.line != nil {
		return end.line.ref
	}
	return end.entry.ref
}

// otherEnds returns the candidates with the opposite amount, waiting lines first.
func (v *accountView) otherEnds(l *line, booked bool) (ends []otherEnd) {
	first, last := l.Date.AddDays(-bankfeed.DaysApart), l.Date.AddDays(bankfeed.DaysToSend)
	if l.Units > 0 {
		first, last = l.Date.AddDays(-bankfeed.DaysToSend), l.Date.AddDays(bankfeed.DaysApart)
	}
	for _, a := range v.others {
		for _, other := range a.pairable[-l.Units] {
			mayBeTransfer := other.Kind == bank.KindPayment || other.Kind == bank.KindTransfer
			if first <= other.Date && other.Date <= last && mayBeTransfer {
				ends = append(ends, otherEnd{account: a, line: other})
			}
		}
	}
	for _, a := range v.others {
		for _, e := range within(a.byAmount[-l.Units], first, last) {
			if booked && e.simple && e.refunded == 0 {
				ends = append(ends, otherEnd{account: a, entry: e})
			}
		}
	}
	return ends
}

// reserveEnds sets aside a waiting end for each line that looks like a transfer, so that an earlier
// gift or payment of the same amount does not take it.
func (c *classifier) reserveEnds(lines []*line) {
	c.reserved = map[string]bool{}
	for _, l := range lines {
		ends := c.otherEnds(l, false)
		if len(ends) == 0 || l.twin.grade != unrelated {
			continue
		}
		ruled := c.applyRules(c.ruleSet, l)
		for _, end := range ends {
			if !c.reserved[end.ref()] && ruled.suggestsTransferWith(l, end.account.Label) {
				c.reserved[end.ref()] = true
				break
			}
		}
	}
}

// suggestsTransferWith reports whether a line looks like a transfer with the account that has a
// label. Either its rule says so, or it names that account and has no rule of its own.
func (d *decision) suggestsTransferWith(l *line, label string) bool {
	if d.What == AsTransfer && (d.Account == "" || strings.EqualFold(d.Account, label)) {
		return true
	}
	unruled := d.rule == nil || d.rule.catchesAll()
	return unruled && names(l.said, l.Party(), label)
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
func (c *classifier) matchOtherEnd(l *line, d *decision) {
	isTransfer := d.What == AsTransfer
	unruled := d.by == ByFallback || (d.rule != nil && d.rule.catchesAll())
	mayBeTransfer := isTransfer || unruled
	if len(c.others) == 0 || !mayBeTransfer {
		return
	}

	looksLikeTransfer := isTransfer || slices.ContainsFunc(movingWords, l.said.Has)
	m := best(c.otherEnds(l, looksLikeTransfer), func(end otherEnd) grade {
		if !c.mayPair(l, d, end) {
			return unrelated
		}
		return c.gradeEnd(l, d, end, looksLikeTransfer)
	})
	isCardPurchase := c.isCard() && l.Units < 0
	if m.grade == unrelated || isCardPurchase {
		return
	}

	end := m.found[0]
	c.paired[end.ref()] = true
	if !d.isDecidedTransfer() || end.line == nil {
		isTopUp := d.mayBeOrdinary
		c.suggestTransfer(l, d, end, m.grade)
		d.mayBeOrdinary = m.grade < exact && (isTopUp || !looksLikeTransfer)
	} else if d.learned { // Both ends are suggested, and accepting both must book one transfer.
		d.Settles = end.ref()
	}
}

// isDecidedTransfer reports whether the line is a transfer that does not wait for an answer.
func (d *decision) isDecidedTransfer() bool { return d.What == AsTransfer && d.why == "" }

// mayPair reports whether an end is still free, and is in an account that the line's money can have
// come from or gone to.
func (c *classifier) mayPair(l *line, d *decision, end otherEnd) bool {
	switch {
	case c.paired[end.ref()]:
		return false
	case d.isDecidedTransfer() && !strings.EqualFold(d.Account, end.account.Label):
		return false
	case end.account.Class == book.Payable && l.Units > 0: // That end is a purchase on a card.
		return false
	}
	return true
}

// gradeEnd grades the evidence that a line and an end are one transfer. looksLikeTransfer says that
// a rule or the line's own words suggest a transfer.
func (c *classifier) gradeEnd(l *line, d *decision, end otherEnd, looksLikeTransfer bool) grade {
	isTransfer := d.What == AsTransfer
	party, said := c.endText(end)
	switch {
	case !isTransfer && c.reserved[end.ref()]:
		return unrelated
	case names(said, party, c.account.Label), end.line != nil && end.line.Kind == bank.KindTransfer:
		return exact
	case end.line != nil && end.line.Distinct:
		return unrelated
	case isTransfer && (d.Account == "" || d.Account == end.account.Label):
		if party != "" && !slices.ContainsFunc(movingWords, said.Has) {
			return doubtful
		}
		return likely
	case party != "" && banktext.PhraseOf(party) != banktext.PhraseOf(l.Party()): // The end names somebody else.
		return unrelated
	case looksLikeTransfer:
		return doubtful
	case c.in.Review && (party != "" || l.Party() == ""): // Both have the same name, or neither has one.
		return doubtful
	}
	return unrelated
}

// suggestTransfer replaces a decision with the question whether a line and an end are one transfer.
func (c *classifier) suggestTransfer(l *line, d *decision, end otherEnd, g grade) {
	other := end.account.Label
	*d = newDecision(Answer{What: AsTransfer, Who: d.Who, Account: other, Settles: end.ref()}, "")

	// Lines are grouped by their question, so the caution also separates these from the clear cases.
	var caution string
	if g < exact {
		caution = ". That end does not name this account, so check it first"
	}
	if end.line != nil {
		d.ask("a waiting line of " + other + " has the opposite amount, so the two may be one transfer" + caution)
		evidence := describeLine(end.line.subject(), end.line.Date, c.account.Asset, l.Units)
		d.doubtAbout(DoubtTransfer, end.ref(), evidence)
		return
	}

	if l.Units > 0 { // The money has left that fund already.
		d.Fund = end.entry.fund
		d.fundKnown = true
	}
	d.ask("its other end seems to be booked as a " + string(end.entry.kind) + " in " + other +
		". Confirm the transfer to correct that transaction" + caution)
	d.doubtAbout(DoubtTransfer, end.ref(), c.summary(c.account, end.entry))
}

func (c *classifier) endText(end otherEnd) (party string, said banktext.Phrase) {
	if end.line != nil {
		return end.line.Party(), end.line.said
	}
	return c.describe(end.entry).Who, c.entryText(end.entry)
}
