package report

import (
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
)

// allocation is a [book.Allocation] note.
type allocation struct {
	debts []record.ContentID
	// sealed is the last day whose reports were final when the note was written. Reports up to
	// that day ignore the note.
	sealed book.Date
}

func (c *Clearing) readAllocations() {
	c.allocations = map[int][]allocation{}
	for note, sealed := range c.v.NotesAfterClose() {
		a, ok := note.(*book.Allocation)
		if !ok {
			continue
		}
		if of, ok := c.v.FindID(a.Of); ok {
			first := c.Original(of)
			c.allocations[first] = append(c.allocations[first], allocation{a.Debts, sealed})
		}
	}
}

// Link says which debts a transaction names.
type Link struct {
	Debts     []int // transaction numbers
	OnAccount bool  // The transaction is marked as settling no particular debt.
	Confirmed bool  // the link comes from a [book.Allocation] note
}

// LinkOf returns a transaction's link, as it applies to a report that ends on a day.
func (c *Clearing) LinkOf(transaction int, on book.Date) Link {
	for _, a := range slices.Backward(c.allocations[c.Original(transaction)]) {
		if on > a.sealed {
			return Link{Debts: c.numbers(a.debts...), OnAccount: len(a.debts) == 0, Confirmed: true}
		}
	}

	settles := c.v.Body(transaction).Settles
	if settles == nil {
		return Link{}
	}
	return Link{Debts: c.numbers(*settles), OnAccount: *settles == record.ContentID{}}
}

// numbers returns the numbers of some transactions. It skips unknown IDs, which the rules allow.
func (c *Clearing) numbers(ids ...record.ContentID) (all []int) {
	for _, id := range ids {
		if i, ok := c.v.FindID(id); ok {
			all = append(all, i)
		}
	}
	return all
}

// Payment is a transaction that reduces a debt account, with the debts that reports match it with.
type Payment struct {
	Link
	Transaction int
	Settled     []int // the current versions of the debts that it is matched with
	Guessed     bool  // at least one match is a guess
	Ambiguous   bool  // another guess was possible, or a part of the payment is not matched
}

// Payments returns the payments of debts up to the end of a day, oldest first. It includes credit
// notes.
func Payments(v *book.Book, on book.Date) (all []Payment) {
	m := matchDebts(v, on)
	positions := map[int]int{}
	for _, p := range m.postings {
		if p.units > 0 {
			continue
		}
		if _, ok := positions[p.transaction]; !ok {
			positions[p.transaction] = len(all)
			all = append(all, Payment{Link: m.versions.LinkOf(p.transaction, on), Transaction: p.transaction})
		}
		payment := &all[positions[p.transaction]]
		payment.Ambiguous = payment.Ambiguous || p.ambiguous || p.open != 0
	}

	for _, match := range m.matches {
		payment := &all[positions[match.payment.transaction]]
		payment.Guessed = payment.Guessed || match.guessed
		if debt := match.debt.transaction; len(payment.Settled) == 0 || payment.Settled[len(payment.Settled)-1] != debt {
			payment.Settled = append(payment.Settled, debt)
		}
	}
	return all
}
