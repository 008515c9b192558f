package model

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/treasury/bankfeed"
)

// Kinds of [Candidate].
const (
	MayBeEntry    = "entry"    // an entry or a transfer that has no line in this account
	MayBeEntries  = "entries"  // several such entries that add up to the line
	MayBeRepeat   = "repeat"   // a line of an overlapping statement
	MayBeBatch    = "batch"    // the total or the parts of a batch, which another statement lists
	MayBeDebt     = "debt"     // a bill, an invoice, a loan or a credit
	MayBeApproval = "approval" // an approved payment
	MayBePromise  = "promise"  // a pledge or a commitment
	MayBeBooked   = "booked"   // an entry that was booked from a statement line
	MayBeRefunded = "refunded" // a gift or a payment that the line may give back
)

// MaxCandidates bounds the candidates of a line. One part of a split line stays free for a credit.
const MaxCandidates = MaxParts - 1

// Candidate is something open in the book that may be the same money as a line.
type Candidate struct {
	Kind   string    `json:"kind"`
	Ref    string    `json:"ref"` // what an answer puts under [Answer.Settles] to pick it
	Date   book.Date `json:"date,omitempty"`
	Amount string    `json:"amount"`          // without a sign
	About  string    `json:"about,omitempty"` // its category or account, which is public
	Who    string    `json:"-"`               // its private name or text
	// Stops is set if the line waits until it picks a candidate, or rules this one out.
	Stops bool `json:"stops"`

	Fund       string `json:"-"`
	SameAmount bool   `json:"-"`
	SameName   bool   `json:"-"` // It has exactly the name of the line or its answer.
	Quoted     bool   `json:"-"` // The line has its reference.
	Entry      *Entry `json:"-"` // set if it is a single entry
	Debt       *Debt  `json:"-"` // set if picking it pays a debt

	hash string // its item in a [SeenList]
}

// String describes a candidate without private details.
func (c *Candidate) String() string {
	text := c.Ref + " (" + c.Kind + ", " + c.Amount
	for _, detail := range []string{c.Date.String(), c.About} {
		if detail != "" {
			text += ", " + detail
		}
	}
	return text + ")"
}

// Candidates lists everything open that could be the same money as a line, whatever its date, closest
// first. a is the line's answer so far, and may be empty. A different name never removes a candidate,
// because a typed "Caretaker" is the bank's "J SMITH". If mayRefund is set, the list ends with the entries
// that the line can give back.
func (v *View) Candidates(l *Line, a Answer, mayRefund bool) []Candidate {
	s := search{Index: v.Index, line: l, asset: v.Account.Asset, alias: a.Who}

	v.addRepeats(&s)
	entries := v.openEntries(l)
	for _, e := range entries.withAmount(l) {
		s.addEntry(MayBeEntry, e)
	}
	s.addEntries(MayBeEntries, entries.addingUpTo(l))

	names := s.addExpected(v.Expected[l.Units])
	for _, part := range a.Parts() {
		names = append(names, part.Who)
	}
	s.addDebts(v.Debts, names)

	if other := v.OtherAccount(a.Account); other != nil && a.What == AsTransfer {
		v.addOtherEnds(&s, other)
	}
	if mayRefund {
		for _, e := range v.refundable(l, cmp.Or(a.Who, l.Party())) {
			s.addEntry(MayBeRefunded, e)
		}
	}
	return s.sorted()
}

// search collects the candidates of one line.
type search struct {
	*Index
	line  *Line
	asset book.Asset
	alias string   // the name in the line's answer
	names []string // the [exactName] of the line and of alias, once they are needed
	found []Candidate
}

// add completes and lists a candidate. id identifies it even after an amendment.
func (s *search) add(c Candidate, id string, units int64) {
	l := s.line
	c.Amount = s.asset.Text(units)
	c.SameAmount = units == l.Size()
	c.Quoted = l.Quotes(c.Ref)
	if s.names == nil {
		s.names = []string{exactName(l.Subject()), exactName(s.alias)}
	}
	name := exactName(c.Who)
	c.SameName = name != "" && slices.Contains(s.names, name)
	c.hash = seenHash(c.Kind, id)

	// A payment that can be refunded never closes, so it would stop its payee's lines for ever.
	neverCloses := c.Kind == MayBeRefunded || (c.Debt != nil && c.Debt.covered)
	c.Stops = !neverCloses && !l.RuledOut.Has(&c)
	s.found = append(s.found, c)
}

func (s *search) addEntry(kind string, e *Entry) {
	about := s.Describe(e)
	s.add(Candidate{
		Kind:  kind,
		Ref:   e.Ref,
		Date:  e.Date,
		About: cmp.Or(e.Category, e.Other),
		Who:   cmp.Or(about.Who, about.Text),
		Fund:  e.Fund,
		Entry: e,
	}, cmp.Or(e.Key, e.Ref), e.Size())
}

// addEntries lists some entries as one candidate, unless there are none.
func (s *search) addEntries(kind string, entries []*Entry) {
	if len(entries) == 0 {
		return
	}
	var names []string
	for _, e := range entries {
		if who := s.Describe(e).Who; who != "" {
			names = append(names, who)
		}
	}
	refs := RefsOf(entries)
	s.add(Candidate{Kind: kind, Ref: refs, Date: entries[0].Date, Who: strings.Join(names, ", ")}, refs, s.line.Size())
}

// addRepeats lists the lines of overlapping statements that the line may repeat.
func (v *View) addRepeats(s *search) {
	l := s.line
	if l.Repeats != "" {
		s.add(v.repeatedLine(l), l.Repeats, l.Size())
	}
	if entries, waits := v.Account.BatchOf(l); !waits {
		s.addEntries(MayBeBatch, entries)
	}
}

func (v *View) repeatedLine(l *Line) Candidate {
	c := Candidate{Kind: MayBeRepeat, Ref: l.Repeats}
	if e := v.Account.ByKey[l.Repeats]; e != nil {
		c.Date = e.Date
		c.Who = cmp.Or(v.Describe(e).Who, v.Describe(e).Text)
	} else if other := v.Account.Stored[l.Repeats]; other != nil {
		c.Date = other.Date
		c.Who = other.Subject()
	} else {
		c.About = "cancelled"
	}
	return c
}

// addExpected lists the approvals and promises that are still open. It returns the approved payees.
func (s *search) addExpected(items []*ExpectedItem) (payees []string) {
	for _, item := range items {
		if item.Taken {
			continue
		}
		c := Candidate{Kind: MayBePromise, Ref: item.Settles, About: item.Fund, Who: item.Who, Fund: item.Fund}
		if item.Proposal != nil {
			c.Kind = MayBeApproval
			c.About = DescribeApproved(item.Proposal)
			c.Debt = item.Debt
			payees = append(payees, item.Who)
		}
		s.add(c, c.Ref, s.line.Size())
	}
	return payees
}

// addDebts lists the debts that the line may settle. A debt's approved payment stands for that debt.
func (s *search) addDebts(debts *DebtIndex, names []string) {
	approvals := slices.Clone(s.found)
	for _, o := range debts.candidates(s.line, names) {
		if slices.ContainsFunc(approvals, func(c Candidate) bool { return c.Debt == o }) {
			continue
		}
		c := Candidate{Kind: MayBeDebt, Ref: o.Ref, Date: o.Date, About: o.Account, Who: o.Who, Fund: o.Fund, Debt: o}
		s.add(c, o.Ref, o.Units)
	}
}

// sorted returns the closest candidates.
func (s *search) sorted() []Candidate {
	first := func(a, b bool) int {
		switch {
		case a == b:
			return 0
		case a:
			return -1
		}
		return 1
	}
	distance := func(c *Candidate) int {
		return bankfeed.DaysBetween(cmp.Or(c.Date, s.line.Date), s.line.Date)
	}
	slices.SortStableFunc(s.found, func(a, b Candidate) int {
		return cmp.Or(
			first(a.Kind != MayBeRefunded, b.Kind != MayBeRefunded),
			first(a.Kind == MayBeRepeat, b.Kind == MayBeRepeat),
			first(a.Quoted, b.Quoted),
			first(a.SameName, b.SameName),
			first(a.SameAmount, b.SameAmount),
			first(a.Kind != MayBeEntries, b.Kind != MayBeEntries),
			distance(&a)-distance(&b),
		)
	})
	if len(s.found) > MaxCandidates {
		return slices.Clone(s.found[:MaxCandidates])
	}
	return s.found
}

// refundable returns the newest earlier entries with a name that a line can give back.
func (v *View) refundable(l *Line, who string) (found []*Entry) {
	const maxOffered = 10
	for _, e := range slices.Backward(v.EntriesNamed(who)) {
		if e.Date <= l.Date && v.CanRefund(l, e) && len(found) < maxOffered {
			found = append(found, e)
		}
	}
	return found
}

// CanRefund reports whether the book would accept a line as a refund of an entry.
func (v *View) CanRefund(l *Line, e *Entry) bool {
	goesBack := (e.Units < 0) != (l.Units < 0)
	isRetired := e.Fund != "" && v.Fund(e.Fund) == nil
	switch {
	case !goesBack, isRetired:
		return false
	case e.PaysDebt: // Only all of a debt's payment can come back.
		return e.Units == -l.Units
	}
	return (e.Simple || e.Parts != nil) && e.Size()-e.Refunded >= l.Size()
}
