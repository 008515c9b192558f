package books

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
)

// Findings returns the reasons to doubt a book, as pairs of label and text, with the alarms first.
// Everything that shows or verifies a book takes its warnings from here.
func (c *BookCheck) Findings() (all [][2]string) {
	for _, f := range c.findings() {
		all = append(all, [2]string{f.label, f.text + c.details(f.refs...)})
	}
	return all
}

// finding is one reason to doubt a book.
type finding struct {
	label, text string
	refs        []string // the entries that it names
}

func (c *BookCheck) findings() (all []finding) {
	add := func(label, format string, args ...any) *finding {
		all = append(all, finding{label: label, text: fmt.Sprintf(format, args...)})
		return &all[len(all)-1]
	}
	for _, origin := range c.Frozen {
		add("ALARM", "there is evidence against %s, whose log is frozen", c.Parties.Of(origin))
	}
	if len(c.Successors) > 1 {
		add("ALARM", "its trustees agreed to more than one successor")
	}
	for _, id := range c.Successors {
		add("continued by", "%s", id)
	}
	for _, text := range c.Opening {
		add("opening", "%s", text)
	}
	for _, o := range c.RepeatedOpenings {
		add("opened twice", "%s has %d opening balances for %s, which are added together. Keep only one of %s",
			o.Account, len(o.Refs), o.Fund, listRefs(o.Refs)).refs = o.Refs
	}
	for _, o := range c.OpeningCorrections {
		add("opening balance", "%s", o.Text)
	}
	for _, s := range c.Stated {
		if s.Booked != "" {
			add("opening balance", "%s", describeContradiction(s))
		}
	}
	for _, e := range c.Misdated {
		add("wrong year", "%s", DescribeMisdated(e)).refs = []string{e.Ref}
	}
	for _, p := range c.DebtPayments {
		if p.Doubt != "" {
			add("debt", "%s", DescribeDebtPayment(p)).refs = append([]string{p.Ref}, p.Debts...)
		}
	}
	for _, text := range c.Statements {
		add("statement", "%s", text)
	}
	for _, a := range c.Assertions {
		if a.Unexplained() {
			add("asserted", "%s", a.Describe()).refs = *cmp.Or(a.ChangedBy, new([]string))
		}
	}
	for _, o := range c.Overdue {
		add("overdue", "%s %s in %s, the oldest of it due by %v", o.Amount, o.Asset.Name(), o.Fund, o.Due)
	}
	for _, s := range c.Shortfalls {
		if !s.Verified {
			add("shortfall", "%s", s.Text).refs = []string{s.CoveredBy}
		}
	}
	for _, e := range c.Stale {
		add("uncleared", "entry %s in %s has still not cleared", e.Ref, e.Account).refs = []string{e.Ref}
	}
	for _, b := range ReportedBreaches(c) {
		add("breach", "%s", strings.TrimPrefix(b.Ref+": "+b.Text, ": ")).refs = []string{b.Ref}
	}
	for _, ref := range c.Doubtful {
		add("doubtful", "%s: the payment that it accepted was corrected since, or is disputed", ref).refs = []string{ref}
	}
	for _, text := range c.NearLimit {
		add("near limit", "%s", text)
	}
	return all
}

// ReportedBreaches returns the breaches that are findings.
func ReportedBreaches(c *BookCheck) []BookBreach {
	return slices.DeleteFunc(slices.Clone(c.Breaches), func(b BookBreach) bool { return b.ByEntryOrder || b.Corrected })
}

// describeBreachingEntry adds the date of a breach's entry, and whether it was corrected.
func (v *bookView) describeBreachingEntry(b *BookBreach) {
	i, ok := v.Find(b.Ref)
	if !ok {
		return
	}
	entry := v.Transaction(i)
	b.Date = entry.Date
	if entry.Reversed {
		b.Corrected = true
		b.Text += "; it was corrected since"
	}
}

// LimitToPeriod removes the findings of other periods from a check. It keeps those without a date, such
// as alarms, and earlier ones that last into the period, such as a cheque that has still not cleared.
func LimitToPeriod(c *BookCheck, period Days) {
	period.Until = cmp.Or(period.Until, endOfDays)
	c.Breaches = slices.DeleteFunc(c.Breaches, func(b BookBreach) bool { return b.Date != 0 && !period.contains(b.Date) })
	c.Assertions = slices.DeleteFunc(c.Assertions, func(a BookAssertion) bool { return !period.contains(a.Date) })
	c.DebtPayments = slices.DeleteFunc(c.DebtPayments, func(p DebtPayment) bool { return !period.contains(p.Date) })
	c.Misdated = slices.DeleteFunc(c.Misdated, func(e MisdatedEntry) bool { return !period.contains(e.Date) && !period.contains(e.Cleared) })
	c.Overdue = slices.DeleteFunc(c.Overdue, func(o OverdueMoney) bool { return o.Due > period.Until })
	c.Stale = slices.DeleteFunc(c.Stale, func(e UnclearedEntry) bool { return e.Date > period.Until })
	c.Shortfalls = slices.DeleteFunc(c.Shortfalls, func(s Shortfall) bool {
		return s.Since > period.Until || s.Until != 0 && s.Until < period.Since
	})
}

// details describes the entries with the given references, in brackets, up to [maxRefsListed] of
// them. It returns "" if none has a description.
func (c *BookCheck) details(refs ...string) string {
	var known []string
	for _, ref := range refs[:min(len(refs), maxRefsListed)] {
		if text := c.Entries[ref]; text != "" {
			known = append(known, text)
		}
	}
	if known == nil {
		return ""
	}
	return " (" + strings.Join(known, "; ") + ")"
}

// describeEntries fills in [BookCheck.Entries].
func (k *Local) describeEntries(ctx context.Context, q BookQuestion, c *BookCheck) error {
	var refs []string
	for _, f := range c.findings() {
		refs = append(refs, f.refs...)
	}
	refs = slices.DeleteFunc(refs, func(ref string) bool { return ref == "" })
	if len(refs) == 0 {
		return nil
	}

	c.Entries = map[string]string{}
	return k.unjoinedIf(q.Unjoined).view(ctx, q.Book, nil, func(v *bookView) error {
		for _, ref := range refs {
			c.Entries[ref] = v.describeEntry(ref)
		}
		for i := range c.Breaches {
			if b := &c.Breaches[i]; b.Date == 0 { // a breach of a motion is found outside the book's view
				v.describeBreachingEntry(b)
			}
		}
		return nil
	})
}

// describeEntry returns an entry's date, amount and public text, or "" if the book has no such entry.
func (v *bookView) describeEntry(ref string) string {
	i, ok := v.Find(ref)
	if !ok {
		return ""
	}
	t := v.Transaction(i)
	moves := v.postings(&t)
	if len(moves) == 0 {
		return ""
	}

	asset := v.asset(moves[0].From)
	var units int64
	for _, m := range moves {
		// The second move of a fund change passes the same money on.
		if v.asset(m.From) == asset && m.From != moves[0].To {
			units += m.Units
		}
	}
	text := cmp.Or(t.Purpose, t.Category, string(t.Type))
	return fmt.Sprintf("%s, %s, %s", v.words.Day(cmp.Or(t.Happened, t.Date)), v.money(asset, units), text)
}
