package book

import (
	"iter"
	"slices"
	"sort"

	"pyvnode/ledger/record"
)

// Asserted is a balance assertion, such as a bank statement's balance, reconciled with the book.
type Asserted struct {
	*Assertion
	Place Place
	Off   int64 // asserted minus booked; 0 if they agree
	// Explained is the number of a later correction that accounts for the difference, or −1.
	Explained int
}

// Assertions reconciles every balance assertion with the book. Each is compared with the account's
// moves, across all funds, that are dated up to its day and precede it in the log.
func (v *Book) Assertions() []Asserted {
	accounts := map[record.ContentID]*fenwickTree{}
	for _, a := range v.asserted {
		accounts[a.Account] = &fenwickTree{}
	}
	all := make([]Asserted, 0, len(v.asserted))
	if len(v.asserted) == 0 {
		return all
	}
	for _, a := range v.asserted {
		accounts[a.Account].days = append(accounts[a.Account].days, a.Date)
	}
	for _, d := range accounts {
		slices.Sort(d.days)
		d.days = slices.Compact(d.days)
		d.sums = make([]int64, len(d.days)+1)
	}
	next := 0
	tell := func(to int) {
		for ; next < len(v.asserted) && v.asserted[next].before <= to; next++ {
			a := &v.asserted[next]
			_, at, _ := v.eventAt(a.event)
			all = append(all, Asserted{a.Assertion, at, a.Units - accounts[a.Account].upTo(a.Date), -1})
		}
	}
	v.Moves(func(i int, at Cell, units int64) {
		tell(i)
		if d := accounts[at.Account]; d != nil {
			d.add(v.journal[i].Date, units)
		}
	})
	tell(len(v.journal))
	if slices.ContainsFunc(all, func(a Asserted) bool { return a.Off != 0 }) {
		v.explain(all)
	}
	return all
}

// Moves calls each with every transaction's net change to every balance it affects, in log order.
func (v *Book) Moves(each func(transaction int, at Cell, units int64)) {
	for i := range v.journal {
		w := v.effect(v.journal[i].Transaction)
		for j := range w.changes {
			each(i, w.changes[j].Cell, w.changes[j].units)
		}
	}
}

// explain finds later corrections that account for the differences. The reversed transaction must
// be one that the assertion covers.
func (v *Book) explain(all []Asserted) {
	type key struct {
		account record.ContentID
		units   int64
	}
	corrections := map[key][]int{}
	v.Moves(func(i int, at Cell, units int64) {
		if v.journal[i].Type == Correction {
			k := key{at.Account, units}
			corrections[k] = append(corrections[k], i)
		}
	})
	for i := range all {
		a, before := &all[i], v.asserted[i].before
		if a.Off == 0 {
			continue
		}
		for _, c := range corrections[key{a.Account, a.Off}] {
			of := int(v.posted[*v.journal[c].Target])
			if c >= before && of < before && v.journal[of].Date <= a.Date {
				a.Explained = c
				break
			}
		}
	}
}

// fenwickTree is a Fenwick tree of amounts by day. A sum up to a day takes O(log n) steps.
// It answers only for its own days, so an amount counts from the first of them that is not earlier.
type fenwickTree struct {
	days []Date
	sums []int64
}

func (d *fenwickTree) add(date Date, units int64) {
	i, _ := slices.BinarySearch(d.days, date)
	for i++; i < len(d.sums); i += i & -i {
		d.sums[i] += units
	}
}

func (d *fenwickTree) upTo(date Date) (sum int64) {
	i, found := slices.BinarySearch(d.days, date)
	if found {
		i++
	}
	for ; i > 0; i -= i & -i {
		sum += d.sums[i]
	}
	return sum
}

// LoggedAssertions yields the balance assertions in log order, each with the number of transactions
// that precede it.
func (v *Book) LoggedAssertions() iter.Seq2[*Assertion, int] {
	return func(yield func(*Assertion, int) bool) {
		for _, a := range v.asserted {
			if !yield(a.Assertion, a.before) {
				return
			}
		}
	}
}

// Cleared is a note that says when a transaction appeared on an account's statement. Without one, a
// transaction counts as cleared on its own date.
type Cleared struct {
	Account record.ContentID
	Of      record.ContentID // any version of the transaction
	Date    Date             // 0 if it has not cleared
}

// Clearings yields the [Cleared] notes in log order, each with the number of balance assertions that
// precede it. It omits those that a former writer wrote after the book was taken over.
func (v *Book) Clearings() iter.Seq2[*Cleared, int] {
	return func(yield func(*Cleared, int) bool) {
		for position, note := range v.placedNotes() {
			c, ok := note.(*Cleared)
			if !ok || position == afterTakeover {
				continue
			}
			before := sort.Search(len(v.asserted), func(i int) bool { return v.asserted[i].event > position })
			if !yield(c, before) {
				return
			}
		}
	}
}
