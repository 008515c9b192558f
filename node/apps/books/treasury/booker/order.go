package booker

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/node/apps/books/treasury/model"
)

// SortActs puts the lines of each day into the order in which they are published. Banks list
// direct debits and batch payments by name or member number, so their order would identify donors
// and recipients. The new order depends only on what the book shows anyway.
//
// Money comes in before it goes out, so no balance is lower than in the bank's order. A line that
// may depend on an earlier one of the same day keeps its place, and nothing moves across it.
func (b *Booker) SortActs() {
	slices.SortStableFunc(b.Acts, func(x, y Act) int { return x.place - y.place })

	for from := 0; from < len(b.Acts); from++ {
		day, to := b.report(b.Acts[from].Line).Date, from
		for ; to < len(b.Acts); to++ {
			if line := b.report(b.Acts[to].Line); line.Date != day || !isMovable(line) {
				break
			}
		}
		slices.SortFunc(b.Acts[from:to], b.compareActs)
		from = max(from, to-1)
	}
}

func (b *Booker) compareActs(first, second Act) int {
	x, y := first.Posts[0], second.Posts[0]
	return cmp.Or(
		cmp.Compare(b.report(second.Line).Units, b.report(first.Line).Units),
		strings.Compare(x.Type, y.Type),
		strings.Compare(x.Fund, y.Fund),
		strings.Compare(x.Category, y.Category),
		strings.Compare(x.Ref, y.Ref), // a keyed hash
	)
}

// isMovable reports whether a line can be reordered: the only thing that it may need from the same
// day is incoming money.
func isMovable(l *model.ImportedLine) bool {
	switch l.Answer.What {
	case model.AsGift, model.AsIncome, model.AsPayment, model.AsFee:
		return true
	case model.AsRefund:
		return l.Units < 0
	case model.AsOwed:
		return l.Answer.Settles != ""
	}
	return false
}

// EndsDay reports whether a line is booked after the other lines of its day. That holds for a transfer
// out of the account, or onto a card, because banks do not list a day's lines in the order of events.
func (b *Booker) EndsDay(l *model.Line, a model.Answer) bool {
	return a.What == model.AsTransfer && !l.FollowsPayment() && (l.Units < 0 || b.IsCard())
}

// placeAct gives an act the position of its line, or of the last line that it depends on.
func (b *Booker) placeAct(act *Act, r Row) {
	act.place = act.Line.At
	if act.after != nil {
		act.place = max(act.place, act.after.At)
	}
	b.lastPlace = max(b.lastPlace, act.place)
	if b.EndsDay(act.Line, r.Answer) {
		act.place = b.lastPlace
	}
}
