package treasury

import (
	"slices"

	"pyvnode/node/apps/books/treasury/model"
)

// Banks do not list the lines of one day in the order of events, so a transfer can come before the gift or
// the other transfer that pays for it. Its funds would then follow from balances that never existed.

// handleByDay handles lines that are sorted by date. A transfer that lacks its money is postponed until
// the rest of its day is handled.
func (w *writer) handleByDay(lines []*model.Line) {
	var postponed []*model.Line
	for i, l := range lines {
		if w.lacksMoney(l) {
			postponed = append(postponed, l)
		} else {
			w.handle(l)
		}

		if endsDay := i+1 == len(lines) || lines[i+1].Date != l.Date; endsDay {
			w.handlePostponed(postponed)
			postponed = nil
		}
	}
}

// handlePostponed prefers the transfers that have their money by now, because each may pay for another.
func (w *writer) handlePostponed(transfers []*model.Line) {
	hasMoney := func(l *model.Line) bool { return !w.lacksMoney(l) }
	for len(transfers) > 0 {
		next := max(0, slices.IndexFunc(transfers[:min(len(transfers), transfersCompared)], hasMoney))
		w.handle(transfers[next])
		copy(transfers[1:next+1], transfers[:next])
		transfers = transfers[1:]
	}
}

// transfersCompared bounds the search among one day's transfers, which would otherwise be quadratic.
const transfersCompared = 32

// lacksMoney reports whether a line's answer is a transfer for which its paying account has too little.
func (w *writer) lacksMoney(l *model.Line) bool {
	a := w.options.Answers[l.Ref]
	return a.What == AsTransfer && len(w.Funds) > 1 && w.LacksMoney(l, model.WithoutTags(a))
}
