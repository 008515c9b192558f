package report

import (
	"slices"

	"pyvnode/ledger/book"
)

// An opening balance was there from the start, whenever it was entered, and so was the income that it
// includes. The replay therefore counts both before the log's first step. An amount by which the treasurer
// raised an opening balance afterwards counts only from then on, like any other backdated entry.

// beforeLog is the step of the flows that count from the start.
const beforeLog = -1

// advanceOpenings rearranges the flows so that opening balances count from the start.
func (r *fundReplay) advanceOpenings() {
	if len(r.Openings) == 0 {
		return
	}
	var first, last []fundFlow
	middle := make([]fundFlow, 0, len(r.flows))
	floors := map[*FundOpening]int64{} // the amount that counts from the start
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
			last = append(last, f.advanced(r.v.Transactions(), f.day, f.units)) // the final balances go by the real dates
			f.effect = onRestrictedTotal
		case r.precedesFact(o, &f):
			first = append(first, f.advanced(beforeLog, f.day, f.units))
			f.effect = onRestrictedTotal
		}
		middle = append(middle, f)
	}
	r.flows = slices.Concat(first, middle, last)
}

// precedesFact reports whether a flow is income that an opening balance already included when the flow was
// entered. A statement's total says nothing about funds, so it does not vouch for a fund change or a correction.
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
	return f.day < day || f.day == day && of.oldest < day
}

// advanced returns a flow that stands in for f in its pool.
func (f fundFlow) advanced(step int, day book.Date, units int64) fundFlow {
	f.step = step
	f.day = day
	f.units = units
	f.effect = onPool
	return f
}
