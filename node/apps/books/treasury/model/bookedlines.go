package model

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bookvault"
)

// The reverse check: a typed entry, a bill or a transfer's other end may repeat a line that is booked
// already.

// DaysBefore is how much older than an entry a booked line may be, and still count for its amount alone.
// Without that limit, every earlier line of a common amount would stop the entry.
const DaysBefore = 10

// addOtherEnds lists the booked lines of an account that may really be the other end of the line's transfer.
func (v *View) addOtherEnds(s *search, other *Account) {
	isCardPurchase := other.Class == book.Payable && s.line.Units > 0
	if isCardPurchase { // The book has no transfer out of a card.
		return
	}
	s.addBooked(other.ByAmount[-s.line.Units], func(e *Entry) bool { return v.MayBeMistakenEnd(other, e) })
}

// MayBeMistakenEnd reports whether a line of another account may have been booked wrongly, in place of a
// transfer with this account. Its entry is new money, or a transfer with a third account.
func (v *View) MayBeMistakenEnd(other *Account, e *Entry) bool {
	_, farEnd := v.farEnd(e)
	return !e.isWithdrawn && other.HasLine(e) && (e.IsNewMoney() || farEnd != nil)
}

// farEnd returns a transfer's entry in its counter-account, if that is not the view's account.
func (v *View) farEnd(e *Entry) (*Account, *Entry) {
	third := v.OtherAccount(e.Other)
	if third == nil || !e.Crosses {
		return nil, nil
	}
	return third, third.ByKey[e.Key]
}

// IsNewMoney reports whether an entry is a single gift or payment that can still be corrected.
func (e *Entry) IsNewMoney() bool { return e.Simple && e.Refunded == 0 }

// BankLineOf returns the statement line from which an entry was booked, as far as the vault has kept it.
func (ix *Index) BankLineOf(e *Entry) *bank.Line {
	who := ix.Describe(e).Who
	kept := bookvault.ParseBankText(e.Kept)
	return &bank.Line{
		Date:     e.Date,
		Units:    e.Units,
		Who:      *cmp.Or(kept.Name, &who),
		Text:     kept.Text,
		Fund:     kept.Fund,
		Category: kept.Category,
		Note:     kept.Unlabelled,
	}
}

// CreditNoteOf returns the credit notes by which the line of a payment has settled bills, or nil.
func (ix *Index) CreditNoteOf(payment *Entry) *Entry {
	line := books.LineOf(payment.Key)
	for _, a := range ix.OwnAccounts {
		if note := a.ByKey[line]; note != nil && note.Kind == book.Refund && a.Class == book.Liability {
			return note
		}
	}
	return nil
}

// maySettleBill reports whether a booked entry is new money, and has not paid a bill by a credit note.
func (ix *Index) maySettleBill(a *Account, e *Entry) bool {
	note := ix.CreditNoteOf(e)
	isSplitNewMoney := e.Parts != nil && !e.PaysDebt && !e.Crosses && e.Refunded == 0
	return (e.IsNewMoney() || isSplitNewMoney) && (note == nil || note.Size() < a.ByKey[note.Key].Size())
}

// addBooked lists those of some entries with the line's amount that count, and are recent or have its name.
func (s *search) addBooked(entries []*Entry, counts func(*Entry) bool) {
	entries = slices.DeleteFunc(slices.Clone(entries), func(e *Entry) bool { return !counts(e) })
	if s.line.Subject() != "" {
		s.DescribeAll(entries)
	}
	for _, e := range entries {
		if s.isRecent(e) || s.hasNameOf(e) {
			s.addEntry(MayBeBooked, e)
		}
	}
}

func (s *search) isRecent(e *Entry) bool { return e.Date >= s.line.Date.AddDays(-DaysBefore) }

// hasNameOf reports whether an entry's name or text is like the line's name.
func (s *search) hasNameOf(e *Entry) bool {
	if s.line.Subject() == "" {
		return false
	}
	about := s.Describe(e)
	booked := &Line{Line: &bank.Line{Who: about.Who, Text: about.Text}}
	booked.Prepare()
	return booked.MayName(s.line.Subject())
}

// TypedEntry is an entry that somebody is about to write, as the bank would list it.
type TypedEntry struct {
	*Line
	Asset book.Asset
	// Account is the label of the bank account, cash box or card. It is empty for a bill or an invoice,
	// whose payment may be in any of them.
	Account string
	// Debts holds the debts that the entry may settle. It is empty unless the entry is new money.
	Debts *DebtIndex
	// Sums maps the totals that the entry makes with other typed entries to the references of those.
	Sums map[int64][]string
	// Named has the references that the user has picked. They count whatever their names and dates.
	Named []string
}

// CandidatesOf is like [View.Candidates], for a typed entry. It lists the booked lines that the entry may
// repeat, and the debts that it may settle.
func (ix *Index) CandidatesOf(t TypedEntry) []Candidate {
	s := search{Index: ix, line: t.Line, asset: t.Asset}
	isBill := t.Account == ""

	for _, a := range ix.OwnAccounts {
		if a.Asset != t.Asset || !IsOwn(a.BookAccount) || (!isBill && a.Label != t.Account) {
			continue
		}
		counts := func(e *Entry) bool { return DerivedRef.MatchString(e.Key) && (!isBill || ix.maySettleBill(a, e)) }
		s.addBooked(a.ByAmount[t.Units], counts)
		s.addBooked(a.partsWithAmount(t.Units), counts)
		s.addSums(a, t.Sums)
		if isBill && t.Subject() != "" {
			s.addOtherPayments(a, counts)
		}
		s.addNamed(a, t.Named, func(e *Entry) bool { return counts(e) && (isBill || e.Units == t.Units) })
	}
	s.addDebts(t.Debts, nil)

	// One person has typed both names, so a debt with another name is somebody else's.
	s.found = slices.DeleteFunc(s.found, func(c Candidate) bool {
		return c.Kind == MayBeDebt && c.Who != "" && t.Subject() != "" && !t.MayName(c.Who)
	})
	return s.sorted()
}

// partsWithAmount returns the parts of the account's split lines that have an amount, each as an entry.
func (a *Account) partsWithAmount(units int64) []*Entry {
	if a.partsByAmount != nil {
		return a.partsByAmount[units]
	}

	a.partsByAmount = map[int64][]*Entry{}
	for _, whole := range a.Entries {
		if whole.Parts == nil || !DerivedRef.MatchString(whole.Key) {
			continue
		}
		for _, part := range whole.Parts {
			e := *whole
			e.Key = part.Ref
			e.Ref = part.Ref
			e.Fund = part.Fund
			e.Units = part.Units
			e.Simple = !whole.PaysDebt && !whole.Crosses
			a.partsByAmount[part.Units] = append(a.partsByAmount[part.Units], &e)
		}
	}
	return a.partsByAmount[units]
}

// addNamed lists an account's entries with some references, if they count and have the line's direction.
func (s *search) addNamed(a *Account, refs []string, counts func(*Entry) bool) {
	for _, ref := range refs {
		e := a.ByKey[books.LineOf(ref)]
		isListed := slices.ContainsFunc(s.found, func(c Candidate) bool { return c.Ref == ref })
		if e != nil && !isListed && slices.Contains(e.Refs(), ref) && (e.Units < 0) == (s.line.Units < 0) && counts(e) {
			named := *e
			named.Ref = ref
			s.addEntry(MayBeBooked, &named)
		}
	}
}

// addSums lists an account's recent lines that the entry may be a part of.
func (s *search) addSums(a *Account, sums map[int64][]string) {
	for _, total := range slices.Sorted(maps.Keys(sums)) {
		for _, e := range a.ByAmount[total] {
			if DerivedRef.MatchString(e.Key) && e.IsNewMoney() && s.isRecent(e) {
				s.addEntry(MayBeBooked, e)
				s.found[len(s.found)-1].About = "this together with " + strings.Join(sums[total], ", ")
			}
		}
	}
}

// addOtherPayments lists an account's recent entries that have a bill's name, but another amount. Each may pay
// a part of the bill, or several bills.
func (s *search) addOtherPayments(a *Account, counts func(*Entry) bool) {
	l := s.line
	entries := slices.DeleteFunc(slices.Clone(a.Entries), func(e *Entry) bool {
		hasOtherSize := (e.Units < 0) == (l.Units < 0) && e.Size() != l.Size()
		return !hasOtherSize || !s.isRecent(e) || !counts(e)
	})
	s.DescribeAll(entries)
	for _, e := range entries {
		if s.hasNameOf(e) {
			s.addEntry(MayBeBooked, e)
		}
	}
}
