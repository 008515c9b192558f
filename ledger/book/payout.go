package book

import (
	"cmp"
	"sort"

	"pyvnode/ledger/record"
)

// MaxPayoutDays is the longest period that a fund can promise, about a century.
const MaxPayoutDays = 36_600

// Payout is a fund's promise to pay out its money within a number of days of receiving it. It is
// only compared with the [Trace], and affects no verdict.
type Payout struct {
	Fund record.ContentID
	Days int // 0 ends the promise for money that arrives later
}

// payoutPromise is a promise with its position among the book's events.
type payoutPromise struct {
	position uint32
	days     int
	shortest int // of this promise and all later ones
}

// Payouts holds each fund's promises in log order.
type Payouts struct {
	book     *Book
	promises map[record.ContentID][]payoutPromise
}

// Payouts returns the promises of the book's funds. It is valid for as long as the book is.
func (v *Book) Payouts() *Payouts {
	p := &Payouts{v, map[record.ContentID][]payoutPromise{}}
	for id, f := range v.funds {
		if f.Payout > 0 {
			p.promises[id] = []payoutPromise{{days: f.Payout}}
		}
	}
	for position, note := range v.placedNotes() {
		if n, ok := note.(*Payout); ok && position != afterTakeover && v.funds[n.Fund] != nil {
			p.promises[n.Fund] = append(p.promises[n.Fund], payoutPromise{position: position, days: n.Days})
		}
	}
	for _, all := range p.promises {
		for i, shortest := len(all)-1, 0; i >= 0; i-- {
			shortest = leastNonZero(shortest, all[i].days)
			all[i].shortest = shortest
		}
	}
	return p
}

func leastNonZero[T int | Date](a, b T) T { return min(cmp.Or(a, b), cmp.Or(b, a)) }

// Any reports whether a fund has ever made a promise.
func (p *Payouts) Any() bool { return len(p.promises) > 0 }

// Trace is like [Book.Trace], but traces the funds that made a promise by date. Deadlines run from
// dates, so a gift that was entered or amended late must still be spent first.
func (p *Payouts) Trace() *Trace {
	if !p.Any() {
		return p.book.Trace()
	}
	dated := map[record.ContentID]bool{}
	for fund := range p.promises {
		dated[fund] = true
	}
	for _, t := range p.book.journal {
		if t.Type == FundChange && !t.reversed { // money takes its deadline along
			dated[t.Moves[0].Fund], dated[t.Moves[1].Fund] = true, true
		}
	}
	return p.book.trace(dated)
}

// Days returns a fund's current promise, or 0 if it has none.
func (p *Payouts) Days(fund record.ContentID) int {
	if all := p.promises[fund]; len(all) > 0 {
		return all[len(all)-1].days
	}
	return 0
}

// Promised returns the deadline that a fund had promised when it received a transaction's money,
// or 0 if there was none.
func (p *Payouts) Promised(fund record.ContentID, transaction int) Date {
	if i := p.inForce(fund, transaction); i >= 0 {
		return p.deadline(transaction, p.promises[fund][i].days)
	}
	return 0
}

// due is like Promised for money that is still there. A later promise can shorten its period, but
// never extend it.
func (p *Payouts) due(fund record.ContentID, transaction int) Date {
	if all := p.promises[fund]; len(all) > 0 {
		return p.deadline(transaction, all[max(0, p.inForce(fund, transaction))].shortest)
	}
	return 0
}

// inForce returns the index of the fund's last promise before a transaction, or -1.
func (p *Payouts) inForce(fund record.ContentID, transaction int) int {
	all := p.promises[fund]
	return sort.Search(len(all), func(i int) bool { return all[i].position > p.book.journal[transaction].event }) - 1
}

func (p *Payouts) deadline(transaction, days int) Date {
	if days == 0 {
		return 0
	}
	t := &p.book.journal[transaction]
	return min(cmp.Or(t.Happened, t.Date).AddDays(days), 99991231)
}

// Deadlines returns the last day for paying out each of a trace's rests, or 0 where nothing was
// promised. Money that was moved to another fund keeps its deadline, and that fund's own promise
// runs from the move.
func (p *Payouts) Deadlines(t *Trace) []Date {
	moved := map[int]int{} // the last transaction that moved a credit
	for _, s := range t.Slices {
		if s.Moved {
			moved[s.Credit] = s.Transaction
		}
	}
	all := make([]Date, len(t.Rests))
	for i, r := range t.Rests {
		c := &t.Credits[r.Credit]
		if all[i] = p.due(c.Fund, c.Transaction); r.Fund != c.Fund {
			all[i] = leastNonZero(all[i], p.due(r.Fund, moved[r.Credit]))
		}
	}
	return all
}
