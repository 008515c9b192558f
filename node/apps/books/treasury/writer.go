package treasury

import (
	"cmp"
	"context"
	"slices"

	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
)

// writer turns the decisions of a [classifier] about one account's statement lines into
// transactions and a report. [writer.plan] builds and simulates the transactions, and
// [writer.write] books them. Dry runs and inbox listings stop before that step.
type writer struct {
	*classifier
	bookID  string
	opening *openingPlan // nil unless the import changes the opening balance

	out        *ImportedStatement
	acts       []bankAct
	shortfalls []string // the shortfalls that the acts would cause

	// unnamed is the error that asks the user for a default account or fund, if a line needs one.
	unnamed error
}

func newWriter(c *classifier) *writer {
	return &writer{
		classifier: c,
		bookID:     c.balance.ID.String(),
		out: &ImportedStatement{
			BookName: c.balance.BookName,
			Account:  c.account.Label,
			Asset:    c.account.Asset,
			DryRun:   c.in.DryRun,
			Lines:    []ImportedLine{},
		},
	}
}

// plan classifies the lines, and simulates their transactions.
func (w *writer) plan(ctx context.Context, p problem.Progress) error {
	if err := w.draft(ctx, p); err != nil {
		return err
	}
	return w.try(ctx, p)
}

// draft classifies the lines, and puts their transactions in order.
func (w *writer) draft(ctx context.Context, p problem.Progress) error {
	if err := w.loadExpected(ctx, p); err != nil {
		return err
	}
	w.stated = func() []books.StatedBalance { return w.statedBalances(ctx) }
	w.addLines()
	if w.err != nil {
		return w.err
	}
	w.originals = originals{}
	w.sortActs()
	return nil
}

// addLines adds every line to the report, and has the classifier decide those that are not yet in
// the book. Each decision is applied before the next is made, because a line whose transactions
// cannot be built must wait, and so must the lines that depend on it.
func (w *writer) addLines() {
	var open, unmatched []*line
	w.out.Lines = slices.Grow(w.out.Lines, len(w.lines))
	for _, l := range w.lines {
		told := w.reportLine(l)
		w.claimEntry(l)
		if w.known[told.Ref] {
			if l.rewordedAs != "" {
				told.recordReworded(l)
			}
			continue
		}

		open = append(open, l)
		if w.startMatch(l) {
			unmatched = append(unmatched, l)
		}
	}

	w.prepare(open, unmatched)
	for _, l := range open {
		d, linked := w.classify(l)
		w.apply(l, d, linked)
	}
}

// apply reports the decision about a line, and builds the line's transactions if it is to be
// booked. linked says that the line is matched with existing entries.
func (w *writer) apply(l *line, d decision, linked bool) {
	told := &w.out.Lines[l.at]
	if d.citesNote {
		told.Said += " " + excerpt(l.Note)
	}
	w.unnamed = cmp.Or(w.unnamed, d.unnamed)
	told.mark = cmp.Or(w.in.Answers[l.ref].since, d.mark())
	d.since = ""

	switch {
	case linked:
		told.State = LineAlike
		told.Ref = refsOf(l.twin.found)
	case d.doubt == DoubtDuplicate && l.Repeats != "" && l.Doubt == likelyRepeat && !w.in.Review:
		told.State = LineAlike
		told.Ref = d.like
		d = decision{Answer: d.Answer, by: ByMatch, warning: "it seems to repeat a line of another statement, but may be a second payment, so it waits in the inbox"}
	case d.why == "" && d.What == AsSkipped:
		told.State = LineSkipped
	default:
		told.State = LineBooked
		if d.why == "" {
			d.why = w.addAct(l, &d)
		}
	}
	told.record(&d)
	w.remember(l, &d, told.Ref)
}
