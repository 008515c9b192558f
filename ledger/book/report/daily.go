package report

import (
	"maps"
	"math/bits"
	"slices"

	"pyvnode/ledger/book"
)

// dailyBalances holds end-of-day balances while amounts are added in any order of dates. It is a
// segment tree, so each operation takes O(log n) steps.
type dailyBalances struct {
	days  []book.Date // sorted
	nodes []span      // the root is at 1, and the leaves fill the second half
}

// span summarises consecutive days, starting from a balance of zero.
type span struct {
	sum      int64
	lowest   int64
	lowestOn book.Date // the first such day; 0 if the span has no days
}

// then returns the span of s followed by next.
func (s span) then(next span) span {
	if next.lowestOn != 0 && (s.lowestOn == 0 || s.sum+next.lowest < s.lowest) {
		s.lowest = s.sum + next.lowest
		s.lowestOn = next.lowestOn
	}
	s.sum += next.sum
	return s
}

// newDailyBalances returns zero balances that can change on the given days, which are sorted.
func newDailyBalances(days []book.Date) *dailyBalances {
	return &dailyBalances{days, make([]span, 2<<bits.Len(uint(len(days))))}
}

// balancesOf returns the balances that follow from each day's net change.
func balancesOf(changes map[book.Date]int64) *dailyBalances {
	b := newDailyBalances(slices.Sorted(maps.Keys(changes)))
	for day, units := range changes {
		b.add(day, units)
	}
	return b
}

// leaf returns the node of the first day that is not before the given one.
func (b *dailyBalances) leaf(day book.Date) int {
	i, _ := slices.BinarySearch(b.days, day)
	return len(b.nodes)/2 + i
}

func (b *dailyBalances) add(day book.Date, units int64) {
	i := b.leaf(day)
	sum := b.nodes[i].sum + units
	b.nodes[i] = span{sum, sum, day}
	for i /= 2; i > 0; i /= 2 {
		b.nodes[i] = b.nodes[2*i].then(b.nodes[2*i+1])
	}
}

// since returns the span from a day to the end.
func (b *dailyBalances) since(day book.Date) span {
	i := b.leaf(day)
	s := b.nodes[i]
	for ; i > 1; i /= 2 {
		if i%2 == 0 {
			s = s.then(b.nodes[i+1])
		}
	}
	return s
}

// on returns the balance at the end of a day.
func (b *dailyBalances) on(day book.Date) int64 { return b.nodes[1].sum - b.since(day+1).sum }

// everNegative reports whether any day ends below zero.
func (b *dailyBalances) everNegative() bool { return b.nodes[1].lowest < 0 }
