package treasury

import (
	"cmp"
	"slices"
	"strings"
)

// sortActs puts the lines of each day into the order in which they are published. Banks list
// direct debits and batch payments by name or member number, so their order would identify donors
// and recipients. The new order depends only on what the book shows anyway.
//
// Money comes in before it goes out, so no balance is lower than in the bank's order. A line that
// may depend on an earlier one of the same day keeps its place, and nothing moves across it.
func (b *booker) sortActs() {
	place := func(a bankAct) int {
		if a.after != nil {
			return max(a.line.at, a.after.at)
		}
		return a.line.at
	}
	slices.SortStableFunc(b.acts, func(x, y bankAct) int { return place(x) - place(y) })

	for from := 0; from < len(b.acts); from++ {
		day, to := b.report(b.acts[from].line).Date, from
		for ; to < len(b.acts); to++ {
			if line := b.report(b.acts[to].line); line.Date != day || !line.movable() {
				break
			}
		}
		slices.SortFunc(b.acts[from:to], b.compareActs)
		from = max(from, to-1)
	}
}

func (b *booker) compareActs(first, second bankAct) int {
	x, y := first.posts[0], second.posts[0]
	return cmp.Or(
		cmp.Compare(b.report(second.line).Units, b.report(first.line).Units),
		strings.Compare(x.Type, y.Type),
		strings.Compare(x.Fund, y.Fund),
		strings.Compare(x.Category, y.Category),
		strings.Compare(x.Ref, y.Ref), // a keyed hash
	)
}

// movable reports whether a line can be reordered: the only thing that it may need from the same
// day is incoming money.
func (l *ImportedLine) movable() bool {
	switch l.Answer.What {
	case AsGift, AsIncome, AsPayment, AsFee:
		return true
	case AsRefund:
		return l.Units < 0
	case AsOwed:
		return l.Answer.Settles != ""
	}
	return false
}
