package report

import (
	"slices"

	"pyvnode/ledger/book"
)

// The money in an opening balance existed before the book began, no matter when the balance was
// entered. So did any income that the balance includes. The replay therefore counts both before the
// log's first step. If the treasurer later raises an opening balance, the increase counts only from
// the step at which it was entered, like any other backdated entry.

// beforeLog is the step number of flows that are replayed before the log's first transaction.
const beforeLog = -1

// advanceOpenings rearranges the flows so that opening balances are replayed before the log's first
// transaction.
func (r *fundReplay) advanceOpenings() {
	if len(r.Openings) == 0 {
		return
	}
	var first, last []fundFlow
	middle := make([]fundFlow, 0, len(r.flows))
	floors := map[*FundOpening]int64{} // the part of each opening balance that is replayed first
	logged := map[*FundOpening]int64{}

	for _, f := range r.flows {
		o := r.Openings[f.cell.Account]
		switch {
		case o == nil:
		case r.opens(r.subject(f.transaction), o.Account):
			of := o.Of(f.cell.Fund)
			floor, seen := floors[of]
			if !seen {
				floor = of.Units - max(0, o.Restated(of))
				floors[of] = floor
				first = append(first, f.advanced(beforeLog, of.oldest, max(floor, 0)))
				last = append(last, f.advanced(r.v.Transactions(), of.oldest, -of.Units))
			}

			was := max(logged[of], floor)
			logged[of] += f.units
			if change := max(logged[of], floor) - was; change != 0 {
				middle = append(middle, f.advanced(f.step, of.oldest, change))
			}
			// After the last step, move the money to the entry's real date, for the final balances.
			last = append(last, f.advanced(r.v.Transactions(), f.day, f.units))
			f.effect = onRestrictedTotal
		case r.precedesFact(o, &f):
			first = append(first, f.advanced(beforeLog, f.day, f.units))
			f.effect = onRestrictedTotal
		}
		middle = append(middle, f)
	}
	r.flows = slices.Concat(first, middle, last)
}

// precedesFact reports whether f is income that a stated opening balance already includes: it was
// entered after the opening entry, but is dated early enough to be part of that balance.
//
// A fund may have no stated balance of its own, but only the remainder of a bank statement's total.
// That total does not show which fund the money belonged to. So in that case, transfers between
// funds and entries that replace another entry do not qualify.
func (r *fundReplay) precedesFact(o *Opening, f *fundFlow) bool {
	t := r.v.Body(f.transaction)
	of := o.byFund[f.cell.Fund]
	if of == nil || of.oldest == 0 || f.transaction < of.firstEntry {
		return false
	}
	if f.units < 0 || t.Type == book.Correction || r.reversedBy[f.transaction] != 0 {
		return false
	}

	day := of.firstBooked.Date
	if of.Fact.Date != 0 {
		day = min(max(day, of.first.Date), of.Fact.Date)
	} else if o.Total.Date == 0 || of.Fund != o.Rest || t.Type == book.FundChange || t.Replaces != nil {
		return false
	}
	return f.day < day || (f.day == day && of.oldest < day)
}

// advanced returns a copy of f with another step, day and amount. The copy changes the balances of
// f's pool, but not the total of the restricted funds.
func (f fundFlow) advanced(step int, day book.Date, units int64) fundFlow {
	f.step = step
	f.day = day
	f.units = units
	f.effect = onPool
	return f
}
