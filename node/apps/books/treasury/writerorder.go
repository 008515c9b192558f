package treasury

import (
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/treasury/model"
)

// A transfer's funds follow from the balances before it, so the order of a day's lines matters. The bank's
// order is the best evidence, unless it lists a transfer before the account has the money.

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

// lacksMoney reports whether a line's answer is a transfer for which the paying account has too little in
// all funds together.
func (w *writer) lacksMoney(l *model.Line) bool {
	a := w.options.Answers[l.Ref]
	if a.What != model.AsTransfer || len(w.Funds) < 2 {
		return false
	}
	source, _, total := w.TransferShares(l, &model.Outcome{Answer: a})
	return source != nil && source.Class == book.Holding && total < l.Size()
}
