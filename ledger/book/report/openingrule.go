package report

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
)

// WantedOpening is the opening entry that a fund should have.
type WantedOpening struct {
	Of    *FundOpening
	Date  book.Date
	Units int64
	// Off is the amount by which the fund's stated balance would still exceed the book's figure with
	// this entry. It is not zero if the stated balance contradicts the bank statement, or would need
	// an overdraft that the account does not allow.
	Off int64
}

// Changes reports whether the fund's opening entries must be corrected.
func (w WantedOpening) Changes() bool {
	return w.Units != w.Of.Units || (w.Units != 0 && w.Date != w.Of.Date)
}

// Wanted returns the opening entries that make the book agree with an account's stated balances. Each
// fund's entry is dated no later than the first movement. Its amount is the stated balance minus
// the movements that this balance already includes. An existing entry that is dated earlier than
// necessary keeps its date, unless redate is set.
func (o *Opening) Wanted(redate bool) []WantedOpening {
	wanted := o.amounts(usualReading)
	for _, other := range []dayReading{startOfDay, endOfDay} {
		if o.Total.Date == 0 || !contradicts(wanted) {
			break
		}
		if amounts := o.amounts(other); !contradicts(amounts) {
			wanted = amounts
		}
	}

	first := o.firstMovement()
	start := o.Total.Date
	if first != 0 {
		start = earlier(start, first.AddDays(-1))
	}
	for _, f := range o.Funds {
		start = earlier(start, f.Fact.Date)
	}
	if o.closed != 0 && start == o.closed {
		start = start.AddDays(1)
	}

	for i := range wanted {
		w := &wanted[i]
		f := w.Of
		w.Date = start
		// If no movement precedes the stated balance, the entry can have that balance's date.
		if f.Fact.Date != 0 && w.Units == f.Fact.Units && cmp.Or(first, f.Fact.Date) >= f.Fact.Date {
			w.Date = f.Fact.Date
		}

		cannotRedate := f.Repeated() || f.Closed || w.Date <= o.closed
		switch {
		case w.Units == f.Units && cannotRedate:
			w.Date = f.Date
		case !redate:
			w.Date = earlier(w.Date, f.Date)
		}
	}
	return wanted
}

func contradicts(all []WantedOpening) bool {
	return slices.ContainsFunc(all, func(w WantedOpening) bool { return w.Off != 0 })
}

func (o *Opening) firstMovement() (day book.Date) {
	for _, m := range o.Movements {
		day = earlier(day, earlier(m.Day, m.Cleared))
	}
	return day
}

// amounts returns the wanted entries without their dates.
func (o *Opening) amounts(reading dayReading) []WantedOpening {
	all := make([]WantedOpening, len(o.Funds))
	var rest *WantedOpening
	var sum int64
	for i, f := range o.Funds {
		w := &all[i]
		w.Of = f
		switch {
		case f.Repeated():
			w.Units = f.Units
		case f.Fact.Date != 0:
			w.Units = o.before(f.Fund, f.Fact, reading)
		}
		o.avoidOverdraft(w)

		sum += w.Units
		if f.Fund == o.Rest && !f.Repeated() {
			rest = w
		}
	}

	// The fund o.Rest absorbs any difference from the statement's total, unless its own stated
	// balance is older than that total. A difference then means that entries between the two dates
	// are missing.
	if rest == nil || o.Total.Date == 0 || cmp.Or(rest.Of.Fact.Date, o.Total.Date) < o.Total.Date {
		return all
	}
	difference := o.Total.Units - sum
	for _, m := range o.Movements {
		if clearedBy(m.Cleared, o.Total.Date) {
			difference -= m.Units
		}
	}
	rest.Units += difference
	rest.Off -= difference
	o.avoidOverdraft(rest)
	if rest.Of.Fact.Date == 0 {
		rest.Off = 0
	}
	return all
}

func (o *Opening) avoidOverdraft(w *WantedOpening) {
	if o.refuses && w.Units < 0 && w.Units != w.Of.Units {
		w.Off += w.Units
		w.Units = 0
	}
}

// dayReading says whether a fact includes the movements of its own day. Treasurers date an opening
// balance both ways: on 31 December for the end of that day, and on 1 January for its start.
type dayReading int

const (
	// usualReading guesses from the date whether a stated balance includes that day's movements. On
	// the first day of a month or financial year, it includes none of them. On the last day, it
	// includes all of them, provided that the account also has movements on earlier days.
	//
	// Otherwise the order of entry decides. A movement of that day is included only if it was
	// imported from a bank statement, and the book then already had a movement from an earlier day.
	usualReading dayReading = iota
	startOfDay
	endOfDay
)

// before works back from a fund's stated balance to its opening balance, by subtracting the
// movements that the stated balance includes. The balance stated for [Opening.Rest] also covers the
// funds that have none of their own, so their movements are subtracted from it too.
func (o *Opening) before(fund record.ContentID, fact Fact, reading dayReading) int64 {
	beginsPeriod := func(day book.Date) bool {
		first, _ := o.yearStart.Around(day)
		return day == first || day.Time().Day() == 1
	}
	switch {
	case reading != usualReading:
	case beginsPeriod(fact.Date):
		reading = startOfDay
	case beginsPeriod(fact.Date.AddDays(1)) && o.firstMovement() < fact.Date:
		reading = endOfDay
	}

	separate := o.statedSeparately()
	covers := func(other record.ContentID) bool {
		return other == fund || (fund == o.Rest && !separate[other])
	}

	units := fact.Units
	followsEarlier := false
	for _, m := range o.Movements {
		included := clearedBy(m.Cleared, fact.Date)
		if m.Cleared == fact.Date {
			continuesStatement := m.Imported && followsEarlier
			included = reading == endOfDay || (reading == usualReading && continuesStatement)
		}
		followsEarlier = followsEarlier || included

		if included && covers(m.Fund) {
			units -= m.Units
		}
	}
	return units
}

// statedSeparately returns the funds whose money is not part of the balance stated for
// [Opening.Rest].
//
// Those are the funds with a stated balance, and the funds whose opening entry was cancelled after
// money had moved. A treasurer corrects such an entry to zero by cancelling it, so that counts as
// stating a balance.
func (o *Opening) statedSeparately() map[record.ContentID]bool {
	separate := map[record.ContentID]bool{}
	for _, f := range o.Funds {
		isCovered := func(m Movement) bool { return m.Fund == f.Fund && clearedBy(m.Cleared, f.cancelled) }
		separate[f.Fund] = f.Fact.Date != 0 || (f.cancelled != 0 && slices.ContainsFunc(o.Movements, isCovered))
	}
	return separate
}

// Restated returns the amount by which a fund's opening entries have changed because the treasurer
// corrected the amount or the date of the balance that they first stated.
func (o *Opening) Restated(f *FundOpening) int64 {
	unchanged := f.Fact.Date == f.first.Date && f.Fact.Units == f.first.Units
	if !f.Repeated() && (f.Fact.Date == 0 || unchanged) {
		return 0
	}
	return f.Units - o.before(f.Fund, cmp.Or(f.first, f.firstBooked), usualReading)
}
