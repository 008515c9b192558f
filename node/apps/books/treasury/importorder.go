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
func (w *writer) sortActs() {
	place := func(a bankAct) int {
		if a.after != nil {
			return max(a.line.at, a.after.at)
		}
		return a.line.at
	}
	slices.SortStableFunc(w.acts, func(a, b bankAct) int { return place(a) - place(b) })

	for from := 0; from < len(w.acts); from++ {
		day, to := w.out.Lines[w.acts[from].line.at].Date, from
		for ; to < len(w.acts); to++ {
			if line := &w.out.Lines[w.acts[to].line.at]; line.Date != day || !line.movable() {
				break
			}
		}
		slices.SortFunc(w.acts[from:to], w.compareActs)
		from = max(from, to-1)
	}
}

func (w *writer) compareActs(a, b bankAct) int {
	x, y := a.posts[0], b.posts[0]
	return cmp.Or(
		cmp.Compare(w.out.Lines[b.line.at].Units, w.out.Lines[a.line.at].Units),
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
