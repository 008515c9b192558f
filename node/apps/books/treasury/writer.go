package treasury

import (
	"cmp"
	"context"
	"slices"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// writer passes the decisions of a [classifier] about one account's statement lines to a [booker], and
// reports them. [writer.plan] builds and simulates the transactions, and [writer.write] books them. Dry
// runs and inbox listings stop before that step.
type writer struct {
	*accountView
	classifier *classifier
	booker     *booker
	ix         *bookIndex

	in      Importing   // the request; options has its current answers
	options *runOptions // shared with the classifier
	deriver *vault.Deriver
	file    *statementFile // nil for the inbox
	out     *ImportedStatement

	opening *openingPlan // nil unless the import changes the opening balance

	// unnamed is the error that asks the user for a default account or fund, if a line needs one.
	unnamed error
}

func (ix *bookIndex) newWriter(a *ownAccount, in Importing, d *vault.Deriver) *writer {
	view := ix.newAccountView(a)
	options := in.classifierOptions()
	out := &ImportedStatement{
		BookName: ix.balance.BookName,
		Account:  a.Label,
		Asset:    a.Asset,
		DryRun:   in.DryRun,
		Lines:    []ImportedLine{},
	}
	return &writer{
		accountView: view,
		classifier:  newClassifier(view, ix.rules, ix.history, options),
		booker:      newBooker(view, &out.Lines, ix.bookerAccess(d)),
		ix:          ix,
		in:          in,
		options:     options,
		deriver:     d,
		out:         out,
	}
}

func (in *Importing) classifierOptions() *runOptions {
	return &runOptions{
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
func (t *Treasury) bookerAccess(d *vault.Deriver) access {
	return access{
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
	if w.err != nil {
		return w.err
	}
	w.originals = originals{}
	w.booker.sortActs()
	return nil
}

// simulate makes the lines wait that the book would refuse. It returns an error if a refusal is due to the
// import's own options.
func (w *writer) simulate(ctx context.Context, p problem.Progress) error {
	if err := w.booker.try(ctx, w.rehearseOpening(), p); err != nil {
		return err
	}
	for i := range w.out.Lines {
		l := &w.out.Lines[i]
		if l.internals().badDefault != nil && !w.options.AskPerLine {
			return l.internals().badDefault
		}
		if l.internals().fundWithdrawn {
			l.internals().mark = l.Answer.mark()
		}
	}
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
		w.classifier.claimEntry(l)
		if w.known[told.Ref] {
			if l.rewordedAs != "" {
				told.recordReworded(l)
			}
			continue
		}

		open = append(open, l)
		if w.classifier.startMatch(l) {
			unmatched = append(unmatched, l)
		}
	}

	w.listFree()
	for _, l := range unmatched {
		if a := w.options.Answers[l.ref]; a.What == AsTransfer || a.What == AsExchange {
			w.booker.reserveTransfer(l, a)
		}
	}
	w.classifier.matchLines(unmatched)
	if w.options.Review && w.options.Answers == nil {
		for _, l := range open {
			w.out.Lines[l.at].internals().seen = w.listSeen(l)
		}
	}

	w.classifier.prepare(open, unmatched)
	for _, l := range open {
		w.handle(l)
	}
}

// handle decides a line, applies its row if it has one, and reports the result.
func (w *writer) handle(l *line) {
	w.untrackWrittenParts(l)
	d, seen := w.classifier.classify(l)
	isLeftOut := d.What == AsSkipped && d.by != ByPerson
	if d.why == "" && !d.matched && !isLeftOut {
		w.applyRow(l, &d, seen)
	}

	told := &w.out.Lines[l.at]
	if d.citesNote {
		told.Said += " " + excerpt(l.Note)
	}
	w.unnamed = cmp.Or(w.unnamed, d.unnamed)
	told.internals().mark = cmp.Or(w.options.Answers[l.ref].shownMark(), d.mark())

	switch {
	case d.matched:
		told.State = LineAlike
		told.Ref = refsOf(l.twin.found)
	case d.doubt == DoubtDuplicate && l.Repeats != "" && l.Doubt == bankfeed.LikelyRepeat && !w.options.Review:
		told.State = LineAlike
		told.Ref = d.like
		d = newDecision(d.Answer, ByMatch)
		d.warn("it seems to repeat a line of another statement, but may be a second payment, so it waits in the inbox")
	case d.why == "" && d.What == AsSkipped:
		told.State = LineSkipped
	default:
		told.State = LineBooked
	}
	d.record(told)
	if told.internals().seen != "" {
		w.prepareRow(l, &d, told)
	}
	w.remember(l, &d.outcome, told.Ref)
}

// applyRow has the booker apply a decision's row, and adds the result to the decision.
func (w *writer) applyRow(l *line, d *decision, seen sight) {
	applied := w.booker.apply(l, row{
		Answer:     d.Answer,
		seen:       seen,
		confirmed:  d.by == ByPerson,
		unattended: !w.options.Review && seen.list == "",
		after:      d.after,
	})

	d.Answer = applied.Answer
	d.matched = applied.matched
	d.why = applied.why
	d.doubt = applied.doubt
	d.like = applied.like
	if applied.warning != "" {
		d.warn(applied.warning)
	}
	if d.matched && l.twin.certain() {
		d.by = ByMatch
	}
}

// prepareRow adds to a line's report what [ImportedLine.row] needs.
func (w *writer) prepareRow(l *line, d *decision, told *ImportedLine) {
	for _, o := range d.debts { // A rule's name for the payee can add to the debts that the line itself fits.
		told.internals().seen = told.internals().seen.with(seenDebt, o.Ref)
	}

	told.internals().fundImplied = d.fundImplied && d.needsFund()
	told.internals().categoryImplied = d.What == AsFee && d.Category == feeCategory(w.fund(d.Fund))
	if d.What == "" || d.What == AsSkipped {
		told.internals().usualFund = w.classifier.fundIfNew(l)
	}
}

// fundIfNew returns the fund that a line would get as a new gift or payment, or "" if that needs a person.
func (c *classifier) fundIfNew(l *line) string {
	if len(c.funds) > 1 && (l.Fund != "" || l.followsPayment() || l.Kind == bank.KindTransfer || c.mentions(l).restricted()) {
		return ""
	}
	return c.usualFund(l)
}
