package books

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
)

// Findings returns the reasons to doubt a book, as pairs of label and text, with the alarms first.
// Everything that shows or verifies a book takes its warnings from here.
func (c *BookCheck) Findings() (all [][2]string) {
	explained := explainedIDs(c)
	for _, f := range c.allFindings() {
		if !explained[f.id] {
			all = append(all, [2]string{f.label, f.text + c.details(f.refs...)})
		}
	}
	return all
}

// finding is one reason to doubt a book.
type finding struct {
	label, text string
	// refs has the references of the entries that the finding names.
	refs []string
	// days is the period whose reports show the finding. A zero date leaves that end open.
	days Days
	// id is set only if the treasurer can explain the finding; see findingID.
	id      string
	settled bool // the check lists the item, but it needs no attention
}

func oneDay(day book.Date) Days { return Days{Since: day, Until: day} }

// concerns reports whether a finding belongs in the report of a period.
func (f *finding) concerns(period Days) bool {
	return f.days.Since <= cmp.Or(period.Until, endOfDays) && period.Since <= cmp.Or(f.days.Until, endOfDays)
}

// findingList is one of the lists of a [BookCheck].
type findingList interface {
	findings() []finding
	limitTo(period Days)
}

// describedList is a list, with the function that describes its items.
type describedList[T any] struct {
	items    *[]T
	describe func(T) finding
}

func listOf[T any](items *[]T, describe func(T) finding) findingList {
	return describedList[T]{items, describe}
}

func (l describedList[T]) findings() (all []finding) {
	for _, item := range *l.items {
		if f := l.describe(item); !f.settled {
			all = append(all, f)
		}
	}
	return all
}

func (l describedList[T]) limitTo(period Days) {
	*l.items = slices.DeleteFunc(*l.items, func(item T) bool {
		f := l.describe(item)
		return !f.concerns(period)
	})
}

// lists returns the lists that hold findings, in the order in which they are shown.
// TestEveryFindingHasAPeriodAndAnEnd covers each of them.
func (c *BookCheck) lists() []findingList {
	var rivals []string
	if len(c.Successors) > 1 {
		rivals = []string{"its trustees agreed to more than one successor"}
	}

	return []findingList{
		// The following findings concern the book as a whole.
		listOf(&c.Frozen, c.frozenFinding),
		listOf(&rivals, undatedFinding("ALARM")),
		listOf(&c.Successors, undatedFinding("continued by")),
		listOf(&c.Opening, undatedFinding("opening")),

		listOf(&c.RepeatedOpenings, c.repeatedOpeningFinding),
		listOf(&c.OpeningCorrections, openingCorrectionFinding),
		listOf(&c.Stated, statedFinding),
		listOf(&c.Misdated, misdatedFinding),
		listOf(&c.DebtPayments, debtFinding),
		// The treasury has already limited the findings about statements to the period.
		listOf(&c.Statements, undatedFinding("statement")),
		listOf(&c.Assertions, assertionFinding),
		listOf(&c.Overdue, overdueFinding),
		listOf(&c.Shortfalls, shortfallFinding),
		listOf(&c.Stale, staleFinding),
		listOf(&c.Breaches, breachFinding),
		listOf(&c.Doubtful, c.doubtfulFinding),
		listOf(&c.NearLimitGroups, nearLimitFinding),
	}
}

// allFindings returns the findings, including those that have been explained.
func (c *BookCheck) allFindings() (all []finding) {
	for _, list := range c.lists() {
		all = append(all, list.findings()...)
	}
	return all
}

// LimitToPeriod removes the findings of other periods from a check. It keeps those about the whole book,
// such as alarms, and earlier ones that last into the period, such as a cheque that has still not cleared.
// A shortfall has the amount that it had reached by the period's end.
func (c *BookCheck) LimitToPeriod(period Days) {
	c.rewindShortfalls(cmp.Or(period.Until, endOfDays))
	for _, list := range c.lists() {
		list.limitTo(period)
	}

	remains := map[string]bool{}
	for _, f := range c.allFindings() {
		remains[f.id] = true
	}
	c.Explainable = slices.DeleteFunc(c.Explainable, func(e ExplainableFinding) bool { return !remains[e.ID] })
}

func undatedFinding(label string) func(string) finding {
	return func(text string) finding { return finding{label: label, text: text} }
}

func (c *BookCheck) frozenFinding(origin ledger.Origin) finding {
	return finding{label: "ALARM", text: fmt.Sprintf("there is evidence against %s, whose log is frozen", c.Parties.Of(origin))}
}

func (c *BookCheck) repeatedOpeningFinding(o RepeatedOpening) finding {
	since := endOfDays
	for _, ref := range o.Refs {
		since = min(since, c.EntryDates[ref])
	}
	return finding{
		label: "opened twice",
		text: fmt.Sprintf("%s has %d opening balances for %s, which are added together. Keep only one of %s",
			o.Account, len(o.Refs), o.Fund, listRefs(o.Refs)),
		refs: o.Refs,
		days: Days{Since: since},
	}
}

func openingCorrectionFinding(o OpeningCorrection) finding {
	f := finding{
		label: "opening balance",
		text:  o.Text,
		days:  Days{Since: min(o.Date, cmp.Or(o.WasDate, o.Date))},
	}
	if o.Obstacle != "" {
		f.id = findingID(f.label, o.Asset, o.Date, o.Amount, o.WasDate, o.Was)
	}
	return f
}

func statedFinding(s StatedBalance) finding {
	f := finding{label: "opening balance", days: Days{Since: s.Date}, settled: s.Booked == ""}
	if !f.settled {
		f.text = describeContradiction(s)
	}
	return f
}

func misdatedFinding(e MisdatedEntry) finding {
	return finding{
		label: "wrong year",
		text:  e.Describe(),
		refs:  []string{e.Ref},
		days:  Days{Since: e.Cleared, Until: e.Date},
	}
}

func debtFinding(p DebtPayment) finding {
	return finding{
		label:   "debt",
		text:    p.Describe(),
		refs:    append([]string{p.Ref}, p.Debts...),
		days:    oneDay(p.Date),
		settled: p.Doubt == "",
	}
}

func assertionFinding(a BookAssertion) finding {
	f := finding{label: "asserted", days: oneDay(a.Date), settled: !a.Unexplained()}
	if !f.settled {
		f.text = a.Describe()
	}
	if a.ChangedBy != nil {
		f.refs = *a.ChangedBy
	}
	return f
}

func overdueFinding(o OverdueMoney) finding {
	return finding{
		label: "overdue",
		text:  fmt.Sprintf("%s %s in %s, the oldest of it due by %v", o.Amount, o.Asset.Name(), o.Fund, o.Due),
		days:  Days{Since: o.Due},
	}
}

func shortfallFinding(s Shortfall) finding {
	return finding{
		label:   "shortfall",
		text:    s.Text,
		refs:    []string{s.CoveredBy},
		days:    Days{Since: s.Since, Until: s.Until},
		id:      findingID(s.Kind, s.Asset, s.Since, s.Amount, s.Covered),
		settled: s.Verified,
	}
}

func staleFinding(e UnclearedEntry) finding {
	return finding{
		label: "uncleared",
		text:  fmt.Sprintf("entry %s in %s has still not cleared", e.Ref, e.Account),
		refs:  []string{e.Ref},
		days:  Days{Since: e.Date},
	}
}

func breachFinding(b BookBreach) finding {
	return finding{
		label:   "breach",
		text:    strings.TrimPrefix(b.Ref+": "+b.Text, ": "),
		refs:    []string{b.Ref},
		days:    Days{Since: b.Date, Until: cmp.Or(b.Until, b.Date)},
		id:      findingID(b.Kind, b.Ref, b.Date, b.Until),
		settled: b.ByEntryOrder || b.Corrected,
	}
}

func (c *BookCheck) doubtfulFinding(ref string) finding {
	return finding{
		label: "doubtful",
		text:  ref + ": the payment that it accepted was corrected since, or is disputed",
		refs:  []string{ref},
		days:  oneDay(c.EntryDates[ref]),
		id:    findingID("doubtful", ref),
	}
}

func nearLimitFinding(g NearLimitGroup) finding {
	return finding{
		label: "near limit",
		text:  g.Text,
		refs:  g.Refs,
		days:  Days{Since: g.Since, Until: g.Until},
		id:    findingID("near limit", g.Refs),
	}
}
