package classify

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/node/apps/books/treasury/model"
)

// completeRefund connects a refund with the gift or the payment that it gives back. Only a person's answer
// or an ID in the file names that original.
func (c *Classifier) completeRefund(l *model.Line, d *Decision) {
	e, _ := c.EntryByRef(d.Settles)
	if d.Settles == "" {
		e = c.refundedByID(l, d)
	}
	if e == nil {
		return
	}
	if d.DependOn(e); d.Why != "" {
		return
	}

	// Refunding an invoice or a bill would undo the sale or the purchase, and leave it paid.
	isBounce := func(one model.Candidate) bool { return one.Kind == model.MayBeRefunded && one.Entry.PaysDebt }
	isOwn := e.From != nil || c.Account.ByKey[e.Key] == e
	if at := slices.IndexFunc(d.Candidates, isBounce); at >= 0 && !isOwn && !e.Simple {
		d.Ask("if the payment has bounced, refund entry " + d.Candidates[at].Ref + " instead. " +
			"Otherwise record a credit note, and then let the line settle that")
		return
	}

	givesAllBack := e.Units == -l.Units && e.Refunded == 0
	switch {
	case e.Parts != nil && givesAllBack:
		d.Answer = c.RefundOfParts(e, d.Who)
	case e.Parts != nil && d.Settles == "":
		var choices []string
		for _, p := range e.Parts {
			choices = append(choices, p.Ref+" ("+p.Fund+")")
		}
		d.Ask("it refunds part of a split entry, so say which part it settles: " + strings.Join(choices, ", "))
		return
	default:
		d.Settles = cmp.Or(d.Settles, e.Ref)
	}
	e.Refunded += l.Size()
}

// refundedByID returns the entry whose ID a refund has. If there is not exactly one, it makes the line
// wait, and returns nil.
func (c *Classifier) refundedByID(l *model.Line, d *Decision) *model.Entry {
	found := slices.DeleteFunc(c.Related(l), func(e *model.Entry) bool { return !c.CanRefund(l, e) })

	// A gift and its reinstatement are interchangeable.
	differs := func(e *model.Entry) bool {
		return e.Fund != found[0].Fund || c.Describe(e).Who != c.Describe(found[0]).Who
	}
	switch {
	case len(found) == 0, slices.ContainsFunc(found, differs):
		d.Ask("it is a refund, but no ID shows what it gives back. Import that first, name it as what this line settles, " +
			"or say what else the line is")
	case found[0].Refunded > 0 && found[0].IsFromRowOf(l):
		d.Ask("its column is a running total, and part of that is refunded already. " +
			"Skip the line, and refund the difference by hand")
	default:
		return found[0]
	}
	return nil
}
