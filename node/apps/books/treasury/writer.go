package treasury

import (
	"context"
	"slices"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/booker"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// writer passes the decisions of a [classify.Classifier] about one account's statement lines to a
// [booker.Booker], and reports them. [writer.plan] builds and simulates the transactions, and
// [writer.write] books them. Dry runs and inbox listings stop before that step.
type writer struct {
	*model.View
	classifier *classify.Classifier
	booker     *booker.Booker
	ix         *bookIndex

	in      Importing
	options *classify.Options // shared with the classifier
	deriver *vault.Deriver
	file    *statementFile // nil for the inbox
	out     *ImportedStatement

	opening *openingPlan // nil unless the import changes the opening balance

	// learned holds the rules that the answers ask to save.
	learned map[*model.Line][]classify.Rule
}

func (ix *bookIndex) newWriter(a *model.Account, in Importing, d *vault.Deriver) *writer {
	view := ix.NewView(a)
	options := &classify.Options{Alike: in.Alike, Answers: in.Answers}
	out := &ImportedStatement{
		BookName: ix.Balance.BookName,
		Account:  a.Label,
		Asset:    a.Asset,
		DryRun:   in.DryRun,
		Lines:    []model.ImportedLine{},
	}
	return &writer{
		View:       view,
		classifier: classify.New(view, ix.rules, ix.history, options),
		booker:     booker.New(view, &out.Lines, ix.bookerAccess(d)),
		ix:         ix,
		in:         in,
		options:    options,
		deriver:    d,
		out:        out,
		learned:    map[*model.Line][]classify.Rule{},
	}
}

// bookerAccess lets a booker derive vault entries and simulate records, but write neither.
func (t *Treasury) bookerAccess(d *vault.Deriver) booker.Access {
	return booker.Access{
		Keys:    d,
		Network: t.Vault.Network,
		Simulate: func(ctx context.Context, a books.BookAct, p problem.Progress) (*books.BookActed, error) {
			a.DryRun = true
			return t.Books.Act(ctx, a, p)
		},
	}
}

// plan classifies the lines, and simulates their transactions.
func (w *writer) plan(ctx context.Context, p problem.Progress) error {
	if err := w.draft(ctx, p); err != nil {
		return err
	}
	return w.simulate(ctx, p)
}

// draft classifies the lines, and puts their transactions in order.
func (w *writer) draft(ctx context.Context, p problem.Progress) error {
	if err := w.loadExpected(ctx, p); err != nil {
		return err
	}
	if err := w.loadReconciled(ctx); err != nil {
		return err
	}
	w.addLines()
	if w.Err != nil {
		return w.Err
	}
	w.Originals = model.Originals{}
	w.booker.SortActs()
	return nil
}

// simulate makes the lines wait that the book would refuse, and completes the report.
func (w *writer) simulate(ctx context.Context, p problem.Progress) error {
	if err := w.booker.Try(ctx, w.rehearseOpening(), p); err != nil {
		return err
	}
	for i := range w.out.Lines {
		l := &w.out.Lines[i]
		if l.State != model.LineWrong {
			l.Candidates = nil
			continue
		}
		l.Answer = l.Shown
		l.Parts = nil
	}
	return nil
}

// addLines adds every line to the report, and decides those that are not yet in the book. Each decision is
// applied before the next is made, because a line whose transactions cannot be built must wait, and so must
// the lines that depend on it.
func (w *writer) addLines() {
	var open []*model.Line
	w.out.Lines = slices.Grow(w.out.Lines, len(w.Lines))
	for _, l := range w.Lines {
		told := w.reportLine(l)
		if e := w.Account.ByKey[l.Ref]; e != nil {
			e.From = l
		}
		switch {
		case !w.Known[told.Ref]:
			open = append(open, l)
		case l.IsReworded:
			told.State = model.LineAlike
		}
	}

	w.Begin(w.options.Answers)
	classify.SortLines(open)
	w.classifier.Reserve(open)
	for len(open) > 0 {
		n := 1
		for n < len(open) && open[n].Date == open[0].Date {
			n++
		}
		w.handleDay(open[:n])
		open = open[n:]
	}
}

// handleDay handles the lines of one day, and last those transfers that need the others' money.
func (w *writer) handleDay(lines []*model.Line) {
	var transfers []*model.Line
	for _, l := range lines {
		d := w.classifier.Read(l)
		if w.booker.EndsDay(l, d.Answer) {
			l.HasTransferRow = true
			transfers = append(transfers, l)
		} else {
			w.handle(l, &d)
		}
	}
	for _, l := range transfers {
		w.handle(l, new(w.classifier.Read(l)))
	}
}

// handle decides a line, books it if it has a complete answer, and reports the result.
func (w *writer) handle(l *model.Line, d *classify.Decision) {
	w.UntrackWrittenParts(l)
	given := d.Answer
	w.classifier.Decide(l, d)

	rules, why := w.classifier.RulesToSave(l, d)
	if why != "" && !l.Merges && d.Same == nil {
		d.Ask(why)
	} else if why != "" {
		w.out.Warnings = append(w.out.Warnings, "a line is matched, but "+why)
	}
	if d.Why == "" && d.What != model.AsSkipped {
		w.booker.Apply(l, booker.Row{
			Outcome:     &d.Outcome,
			Confirmed:   d.By == model.ByPerson,
			NamesFund:   d.NamesFund,
			DefaultFund: w.classifier.DefaultFund(l),
		})
	}
	if rules != nil && why == "" {
		w.learned[l] = rules
	}
	if d.By == model.ByPerson {
		w.keepTransfer(l, given)
	}

	told := &w.out.Lines[l.At]
	switch {
	case d.Same != nil:
		told.State = model.LineAlike
		told.Ref = model.RefsOf(d.Same)
	case l.Merges:
		told.State = model.LineAlike
		told.Ref = l.Repeats
	case d.What == model.AsSkipped:
		told.State = model.LineSkipped
	default:
		told.State = model.LineBooked
	}
	w.classifier.Record(l, d, told)
	w.Remember(l, &d.Outcome, told.Ref)
}

// keepTransfer stores a person's answer with its line if it is a transfer. Such a line often waits for
// another account's statement, and is then booked without a second answer.
func (w *writer) keepTransfer(l *model.Line, a model.Answer) {
	l.TransferWith = ""
	l.TransferFund = ""
	isPlainTransfer := a.What == model.AsTransfer && !a.IsSplit() && a.Settles == ""
	if other := w.OtherAccount(w.Label(a.Account)); other != nil && isPlainTransfer {
		l.TransferWith = other.Label
		l.TransferFund = a.Fund
	}
}
