package book

import (
	"slices"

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
	v.Moves(func(i int, at Cell, _ int64) {
		if d := accounts[at.Account]; d != nil {
			d.days = append(d.days, v.journal[i].Date)
		}
	})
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
	v.explain(all)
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
