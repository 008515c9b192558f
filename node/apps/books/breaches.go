package books

import (
	"slices"

	"pyvnode/ledger/book"
)

// ReportedBreaches returns the breaches that are findings, whether or not they have been explained.
func (c *BookCheck) ReportedBreaches() []BookBreach {
	return slices.DeleteFunc(slices.Clone(c.Breaches), func(b BookBreach) bool { return breachFinding(b).settled })
}

// breaches returns the breaches that a check finds within the book. It omits the breaches of
// motions, which cannot be found without the ballots.
func (v *bookView) breaches() []BookBreach {
	all := []BookBreach{}
	for b := range v.Breaches() {
		told := v.toBreach(&b)
		t := v.Transaction(b.Transaction)
		told.Ref = t.Ref
		// A reversal cannot be reversed. Its breach counts as corrected once its replacement or a
		// later entry brings the book back within the limit.
		if t.Type == book.Correction && v.WithinLimit(b) {
			told.Corrected = true
			told.Text += "; it is within its limit again"
		}
		all = append(all, told)
	}
	all = append(all, v.notAsApproved()...)
	all = append(all, v.falseAdjustments()...)

	for i := range all {
		v.describeBreachingEntry(&all[i])
	}
	return all
}

// describeBreachingEntry adds the date of a breach's entry, and whether the entry was undone.
func (v *bookView) describeBreachingEntry(b *BookBreach) {
	i, ok := v.Find(b.Ref)
	if !ok {
		return
	}
	t := v.Transaction(i)
	b.Date = t.Date

	switch {
	case t.Reversed:
		b.Corrected = true
		b.Text += "; it was corrected since"
	case b.Kind != book.Overdrawn && v.isRefundedInFull(&t): // a refund does not undo the days of an overdraft
		b.Corrected = true
		b.Text += "; it was refunded since"
	}
}

// isRefundedInFull reports whether all that a payment spent has come back.
func (v *bookView) isRefundedInFull(t *book.Posted) bool {
	if t.Type != book.Payment || len(t.Refunded) == 0 {
		return false
	}
	spent := map[book.Asset]int64{}
	for _, m := range t.Moves {
		if to := v.Account(m.To); to.Class == book.Spending {
			spent[to.Asset] += m.Units
		}
	}
	for _, back := range t.Refunded {
		if spent[back.Asset] == back.Units {
			delete(spent, back.Asset)
		}
	}
	return len(spent) == 0
}
