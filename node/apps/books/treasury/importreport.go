package treasury

import (
	"strings"

	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// reportLine adds a line to the report in the state [model.LineKnown], and returns its row.
func (w *writer) reportLine(l *model.Line) *model.ImportedLine {
	l.At = len(w.out.Lines)
	w.out.Lines = append(w.out.Lines, model.ImportedLine{
		Line:   l.Line.Line,
		Date:   l.Date,
		Amount: w.Account.Asset.Text(l.Units),
		Units:  l.Units,
		State:  model.LineKnown,
		Ref:    w.PostingRef(l.Ref),
		Said:   vault.Clean(strings.Join([]string{l.Party(), l.Text, l.Fund, l.Category}, " ")),
	})

	told := &w.out.Lines[l.At]
	told.BankRef = l.Ref
	return told
}

// recordReworded marks l in the import report as skipped, because it is probably a duplicate. The
// book already has the line, but from an import in which the bank described it differently.
func recordReworded(l *model.ImportedLine, of *model.Line) {
	l.State = model.LineAlike
	l.BankRef = of.RewordedAs // A plan can use this reference to book the line anyway.
	skip := classify.NewDecision(model.Answer{What: model.AsSkipped, Who: of.Party()}, model.ByMatch)
	skip.Record(l)
	l.Mark = l.Answer.Mark()
	l.Seen = l.Seen.With(model.SeenEntry, of.Ref)
}

// waitsForFunds reports whether a line waits only because its funds are not settled.
func waitsForFunds(l *model.ImportedLine) bool {
	return l.Doubt == model.DoubtFollows || l.Doubt == model.DoubtFund
}

// unbooked counts the lines that cannot be booked, and returns an error if there are any.
func (w *writer) unbooked(broken bool) error {
	for _, l := range w.out.Lines {
		if l.State == model.LineWrong {
			w.out.Wrong++
		}
	}
	if w.out.Wrong == 0 {
		return nil
	}
	hint, others := "follow the advice for each, and import the file again: what is booked is left alone", "the others were booked"
	if w.out.Wrong == len(w.out.Lines) {
		others = "nothing was booked"
	}
	switch {
	case broken:
		others = "nothing was written"
	case w.in.DryRun:
		others = "the others would be booked"
	case len(w.out.Unreadable()) == 0:
		return problem.Refuse(problem.ClassBad, "wrong-lines", "answer them in the inbox; the file is not needed again",
			"%s cannot be booked without an answer; %s", problem.Plural(w.out.Wrong, "line", "lines"), others).Try(problem.ShowInbox, w.Balance.Short())
	}
	return problem.Refuse(problem.ClassBad, "wrong-lines", hint, "%s cannot be booked; %s", problem.Plural(w.out.Wrong, "line", "lines"), others)
}
