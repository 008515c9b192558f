package classify

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/model"
)

// followRelated gives a fee, a hold or a reinstated gift the fund of its payment. A reinstated gift
// becomes a new gift, since a correction of its refund could not be undone.
func (c *Classifier) followRelated(l *model.Line, d *Decision) {
	e := c.OriginalOf(l)
	if l.Kind == bank.KindReinstated && d.What == model.AsGift {
		if e == nil || !e.Simple || e.Units < 0 {
			d.What = ""
			d.Ask("a refund or chargeback came back, but its donation was not found. Import that first, or say what the line is")
			return
		}
		d.Who = cmp.Or(c.Describe(e).Who, d.Who)
		d.Account = cmp.Or(d.Account, e.Other)
	}
	if e != nil {
		// The register gives a fee no row of its own, but must book it as a plan does.
		fund := e.Fund
		if len(c.in.Answers) > 0 && !c.IsOlderCall {
			fund = e.MainFund()
		}
		d.FundImplied = d.Fund == ""
		d.Fund = cmp.Or(d.Fund, fund)
		d.fundKnown = d.Fund != ""
		d.DependOn(e)
	}
}

func isRefundable(e *model.Entry) bool { return e.Simple || (e.Parts != nil && !e.PaysDebt) }

// matchRefund finds the gift or payment that a line gives back. It proposes only refunds that the
// book accepts. The cases are:
//
//   - No entry fits. The line waits, and money in is suggested as income. Money out may be a customer's
//     payment that has bounced.
//   - The line's row has been refunded before, so its amount is a running total. The line waits.
//   - The entry is split. The line waits with a refund of each part.
//   - Otherwise the line refunds the entry. That needs a person if their IDs differ, and is an
//     assumption if the match is not certain.
//
// For example, "Ann Lee, refund, -5.00" refunds her gift of 5.00. If she made two such gifts and the
// line has no ID, the later one is assumed.
func (c *Classifier) matchRefund(l *model.Line, d *Decision) {
	m, candidates := c.findRefunded(l, d)
	switch {
	case m.Grade == model.Unrelated && l.Units > 0:
		d.Answer = model.Answer{What: model.AsIncome, Who: d.Who, Account: incomeAccount(c.Balance, model.RefundsAccount)}
		if c.ReturnedBy(l, d.Who) != nil {
			d.Ask("it has the amount of a bill that you paid. If that payment came back, call the line a refund, " +
				"which opens the bill again. Otherwise book it as income")
		}
		d.Ask("it looks like a refund, but no matching payment was found by its name or ID. " +
			"Book it as income, or say what it is")
		return
	case m.Grade == model.Unrelated:
		c.matchBounce(l, d)
		d.Ask("it looks like a refund, but the donation or payment that it gives back was not found. " +
			"Import that first, name its reference as what this line settles, or say what the line is")
		return
	}

	switch e := m.Found[0]; {
	case e.Refunded > 0 && e.IsFromRowOf(l):
		d.What = ""
		d.Ask("its column is a running total, and part of that is refunded already. " +
			"Skip the line, and refund the difference by hand")
	case e.Parts != nil:
		c.refundParts(l, e, d)
	default:
		c.refundEntry(l, m, candidates, d)
	}
}

// findRefunded returns the entry that a line most likely refunds, and the number of candidates.
func (c *Classifier) findRefunded(l *model.Line, d *Decision) (m model.Match[*model.Entry], count int) {
	related := c.Related(l)
	candidates := c.refundCandidates(l, d.Who, related)

	// An entry of another amount is certain only if it is the sole candidate, and the provider or
	// the user's own rule says that the line is a refund.
	isKnownRefund := l.Kind == bank.KindRefund || (d.rule != nil && d.rule.isSpecific())
	m = best(candidates, func(e *model.Entry) model.Grade {
		switch {
		case slices.Contains(related, e):
			return model.SameID
		case l.Related != "" && hasProviderID(e): // The line refers to another ID.
			return model.Doubtful
		case l.Kind != bank.KindRefund && e.Date.AddDays(model.RefundDays) < l.Date:
			return model.Likely
		case e.Units == -l.Units, len(candidates) == 1 && isKnownRefund:
			return model.Exact
		}
		return model.Likely
	})

	if m.Grade == model.SameID && l.Related != "" { // A gift and its reinstatement are interchangeable.
		m.Tied = slices.ContainsFunc(candidates, func(e *model.Entry) bool {
			return e.Fund != m.Found[0].Fund || c.Describe(e).Who != c.Describe(m.Found[0]).Who
		})
	}
	if l.Distinct && !m.Certain() {
		m.Grade = model.Unrelated
	}
	return m, len(candidates)
}

// refundCandidates returns the related entries that a line can refund. If no related entry is a gift
// or a payment, it looks among the entries with the name who instead, newest first.
func (c *Classifier) refundCandidates(l *model.Line, who string, related []*model.Entry) []*model.Entry {
	candidates := slices.DeleteFunc(slices.Clone(related), func(e *model.Entry) bool { return !c.canRefund(l, e) })
	if slices.ContainsFunc(related, isRefundable) || l.Distinct {
		return candidates
	}

	for _, e := range slices.Backward(c.EntriesNamed(who)) {
		if c.canRefund(l, e) {
			candidates = append(candidates, e)
		}
	}
	return candidates
}

// matchBounce asks whether a line returns its payee's latest payment of that amount for an invoice.
func (c *Classifier) matchBounce(l *model.Line, d *Decision) {
	e := c.ReturnedBy(l, d.Who)
	if e == nil || l.Distinct {
		return
	}

	d.Answer = model.Answer{What: model.AsRefund, Who: d.Who, Settles: e.Ref}
	if e.Parts != nil {
		d.Answer = c.RefundOfParts(e, d.Who)
	}
	d.Ask("it seems to return the payment of an invoice. Confirm that to open the invoice again")
	d.DoubtAbout(model.DoubtSettles, e.Ref, c.Summary(c.Account, e))
}

// isApprovedBounce reports whether a line seems to return the payment of an invoice, and has an approval for that.
func (c *Classifier) isApprovedBounce(l *model.Line, d *Decision) bool {
	isApproved := slices.ContainsFunc(c.Expected[l.Units], (*model.ExpectedItem).MayApproveReturn)
	return d.What == model.AsRefund && isApproved && c.ReturnedBy(l, d.Who) != nil
}

// canRefund reports whether the book would accept a line as a refund of an entry.
func (c *Classifier) canRefund(l *model.Line, e *model.Entry) bool {
	if !isRefundable(e) || c.IsCard() {
		return false
	}
	goesBack := (e.Units < 0) != (l.Units < 0)
	enoughRemains := max(e.Units, -e.Units)-e.Refunded >= l.Size()
	if !goesBack || !enoughRemains || e.Date > l.Date.AddDays(bankfeed.DaysApart) {
		return false
	}
	return e.Fund == "" || c.Fund(e.Fund) != nil // The fund must not be retired.
}

// hasProviderID reports whether the entry, or the line of this run that books it, has an ID.
func hasProviderID(e *model.Entry) bool { return e.ID.ID != "" || (e.From != nil && e.From.ID != "") }

// refundEntry makes a line a refund of the entry in m, which is the best of some candidates.
func (c *Classifier) refundEntry(l *model.Line, m model.Match[*model.Entry], candidates int, d *Decision) {
	e := m.Found[0]
	d.Answer = model.Answer{What: model.AsRefund, Who: d.Who, Settles: e.Ref}
	d.By = model.ByMatch

	switch {
	case m.Grade == model.Doubtful:
		d.Ask("it refunds a payment with an unknown ID, but there is one with the same name")
	case m.Certain():
	case candidates == 1:
		c.assume(d, "only its name and a word suggest that it refunds an earlier entry")
	default:
		c.assume(d, "it could refund several entries with this name, of which the latest is taken")
	}
	d.DoubtAbout(model.DoubtSettles, e.Ref, c.Summary(c.Account, e))
	if m.Grade > model.Doubtful {
		e.Refunded += l.Size()
	}
	d.DependOn(e)
}

// refundParts suggests refunding each part of a split entry. Only a person can divide a partial refund.
func (c *Classifier) refundParts(l *model.Line, e *model.Entry, d *Decision) {
	var choices []string
	rest := l.Units
	for _, p := range e.Parts {
		choices = append(choices, p.Ref+" ("+p.Fund+")")
		rest += p.Units
	}
	if rest == 0 && e.Refunded == 0 {
		d.Answer = c.RefundOfParts(e, d.Who)
		d.Ask("it seems to refund a split entry, so confirm its parts")
		e.Refunded = l.Size()
	} else {
		d.Ask("it seems to refund part of a split entry, so say which part it settles: " + strings.Join(choices, ", "))
	}
	d.DoubtAbout(model.DoubtSettles, e.Ref, c.Summary(c.Account, e))
}
