package classify

import (
	"cmp"

	"pyvnode/node/apps/books/treasury/model"
)

// Decision is how a line is booked, or the suggestion for one that waits.
type Decision struct {
	model.Outcome
	By   string // a value of [model.ImportedLine.By], or empty
	rule *numberedRule

	// fundKnown is set if the fund comes from a column or a related entry, not from the line's
	// text.
	fundKnown bool

	// fundChosen is set if the line had a fund before the defaults were filled in.
	fundChosen bool

	// learned is set if the line is taken for a transfer because it is worded like an earlier one.
	learned bool

	history model.HistoryUse

	// Debts are the open debts that the user is offered for the line.
	Debts []model.OpenDebt

	// mayPayNoDebt is set if the line probably settles none of the offered debts.
	mayPayNoDebt bool

	// mayBeOrdinary is set if only a review takes the line for a transfer, or splits it.
	mayBeOrdinary bool

	// guess is the answer that scripts get instead of the suggestion. It may be nil.
	guess *model.Answer

	// undecided lists the cells that only a guess can fill. It is set only in a review.
	undecided model.GuessedCells

	// planned is the answer that an earlier plan gave to a similar line. It may be nil.
	planned *model.Answer

	// task is the part of Warning that stays under "To do" until a person has checked it; see treasury.Guess.
	task string

	remark string

	// CitesNote is set if the line's note may be the evidence for a fund. The report then shows it.
	CitesNote bool

	// Unnamed is set if several accounts or funds fit the line, and the user has not named a
	// default. The import then fails with this error.
	Unnamed error
}

// NewDecision returns the decision to book a line with an answer. by is a value of [model.ImportedLine.By].
func NewDecision(a model.Answer, by string) Decision {
	return Decision{Outcome: model.Outcome{Answer: a}, By: by}
}

// addTask warns of a guess, and asks for it to be checked.
func (d *Decision) addTask(text string) {
	d.Warn(text)
	d.task = cmp.Or(d.task, text)
}

// Record copies the decision into a line's report.
func (d *Decision) Record(l *model.ImportedLine) {
	l.Answer = d.Answer
	if !d.Answer.IsSplit() {
		l.Answer.Amount = ""
	}
	l.By = d.By
	l.History = d.history
	l.Undecided = d.undecided
	l.Remark = cmp.Or(d.Warning, d.remark)
	l.Assumed = d.Warning != ""
	l.Task = d.task
	if d.Answer.IsSplit() {
		l.Parts = d.Answer.Parts()
	}
	if d.rule != nil {
		l.Rule = d.rule.Origin != StarterRule
		l.RuleNumber = d.rule.number
	}
	if d.Why != "" {
		l.MakeWait(d.Why, d.Doubt)
		l.Like = d.Like
		l.Evidence = d.Evidence
		l.Debts = d.Debts
		l.Guess = d.guess
		l.Planned = d.planned
	}
}
