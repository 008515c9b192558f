package treasury

import (
	"cmp"
	"context"
	"slices"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bankfeed"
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

	in      Importing         // the request; options has its current answers
	options *classify.Options // shared with the classifier
	deriver *vault.Deriver
	file    *statementFile // nil for the inbox
	out     *ImportedStatement

	opening *openingPlan // nil unless the import changes the opening balance

	// unnamed is the error that asks the user for a default account or fund, if a line needs one.
	unnamed error
}

func (ix *bookIndex) newWriter(a *model.Account, in Importing, d *vault.Deriver) *writer {
	view := ix.NewView(a)
	view.IsOlderCall = !in.Review || model.HasOlderAnswers(in.Answers)
	options := in.classifierOptions()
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
	}
}

func (in *Importing) classifierOptions() *classify.Options {
	return &classify.Options{
		From:       in.From,
		To:         in.To,
		Fund:       in.Fund,
		Category:   in.Category,
		Alike:      in.Alike,
		Review:     in.Review,
		ForPlan:    in.ForPlan,
		FilePlan:   in.filePlan,
		AskPerLine: in.AskPerLine || in.Review,
		Answers:    in.Answers,
		LeaveRest:  in.LeaveRest,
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
	w.options.Stated = func() []books.StatedBalance { return w.ix.statedBalances(ctx) }
	w.addLines()
	if w.Err != nil {
		return w.Err
	}
	w.Originals = model.Originals{}
	w.booker.SortActs()
	return nil
}

// simulate makes the lines wait that the book would refuse. It returns an error if a refusal is due to the
// import's own options.
func (w *writer) simulate(ctx context.Context, p problem.Progress) error {
	if err := w.booker.Try(ctx, w.rehearseOpening(), p); err != nil {
		return err
	}
	for i := range w.out.Lines {
		l := &w.out.Lines[i]
		if l.BadDefault != nil && !w.options.AskPerLine {
			return l.BadDefault
		}
		if l.FundWithdrawn {
			l.Mark = l.Answer.Mark()
		}
	}
	return nil
}

// addLines adds every line to the report, and has the classifier decide those that are not yet in
// the book. Each decision is applied before the next is made, because a line whose transactions
// cannot be built must wait, and so must the lines that depend on it.
func (w *writer) addLines() {
	var open, unmatched []*model.Line
	w.out.Lines = slices.Grow(w.out.Lines, len(w.Lines))
	for _, l := range w.Lines {
		told := w.reportLine(l)
		w.classifier.ClaimEntry(l)
		if w.Known[told.Ref] {
			if l.RewordedAs != "" {
				recordReworded(told, l)
			}
			continue
		}

		open = append(open, l)
		if w.classifier.StartMatch(l) {
			unmatched = append(unmatched, l)
		}
	}

	w.ListFree()
	for _, l := range unmatched {
		if a := w.options.Answers[l.Ref]; a.What == model.AsTransfer || a.What == model.AsExchange {
			w.booker.ReserveTransfer(l, a)
		}
	}
	w.classifier.MatchLines(unmatched)
	if w.options.Review && w.options.Answers == nil {
		for _, l := range open {
			w.out.Lines[l.At].Seen = w.ListSeen(l)
		}
	}

	if len(w.options.Answers) > 0 && !w.IsOlderCall {
		w.TakeRows(w.options.Answers)
	}
	w.classifier.Prepare(open, unmatched)
	w.handleByDay(open)
}

// handle decides a line, applies its row if it has one, and reports the result.
func (w *writer) handle(l *model.Line) {
	w.UntrackWrittenParts(l)
	d, seen := w.classifier.Classify(l)
	isLeftOut := d.What == model.AsSkipped && d.By != model.ByPerson
	if d.Why == "" && !d.Matched && !isLeftOut {
		w.applyRow(l, &d, seen)
	}

	told := &w.out.Lines[l.At]
	if d.CitesNote {
		told.Said += " " + model.Excerpt(l.Note)
	}
	w.unnamed = cmp.Or(w.unnamed, d.Unnamed)
	told.Mark = cmp.Or(w.options.Answers[l.Ref].ShownMark, d.Answer.Mark())

	switch {
	case d.Matched:
		told.State = model.LineAlike
		told.Ref = model.RefsOf(l.Twin.Found)
	case d.Doubt == model.DoubtDuplicate && l.Repeats != "" && l.Doubt == bankfeed.LikelyRepeat && !w.options.Review:
		told.State = model.LineAlike
		told.Ref = d.Like
		d = classify.NewDecision(d.Answer, model.ByMatch)
		d.Warn("it seems to repeat a line of another statement, but may be a second payment, so it waits in the inbox")
	case d.Why == "" && d.What == model.AsSkipped:
		told.State = model.LineSkipped
	default:
		told.State = model.LineBooked
	}
	d.Record(told)
	if told.Seen != "" {
		w.prepareRow(l, &d, told)
	}
	w.Remember(l, &d.Outcome, told.Ref)
}

// applyRow has the booker apply a decision's row, and adds the result to the decision.
func (w *writer) applyRow(l *model.Line, d *classify.Decision, seen model.Sight) {
	applied := w.booker.Apply(l, booker.Row{
		Answer:     d.Answer,
		Seen:       seen,
		Confirmed:  d.By == model.ByPerson,
		Unattended: !w.options.Review && seen.List == "",
		After:      d.After,
	})

	d.Answer = applied.Answer
	d.Matched = applied.Matched
	d.Why = applied.Why
	d.Doubt = applied.Doubt
	d.Like = applied.Like
	if applied.Warning != "" {
		d.Warn(applied.Warning)
	}
	if d.Matched && l.Twin.Certain() {
		d.By = model.ByMatch
	}
}

// prepareRow adds to a line's report what [shownRow] needs.
func (w *writer) prepareRow(l *model.Line, d *classify.Decision, told *model.ImportedLine) {
	for _, o := range d.Debts { // A rule's name for the payee can add to the debts that the line itself fits.
		told.Seen = told.Seen.With(model.SeenDebt, o.Ref)
	}

	told.FundImplied = d.FundImplied && d.Answer.NeedsFund()
	if told.FundImplied && l.FollowsPayment() {
		if e := w.OriginalOf(l); e != nil {
			told.OriginalFund = e.MainFund()
		}
	}
	told.CategoryImplied = d.What == model.AsFee && d.Category == model.FeeCategory(w.Fund(d.Fund))
	if d.What == "" || d.What == model.AsSkipped {
		told.UsualFund = w.classifier.FundIfNew(l)
	}
}
