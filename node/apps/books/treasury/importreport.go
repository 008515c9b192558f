package treasury

import (
	"cmp"
	"strings"

	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// reportLine adds a line to the report in the state [LineKnown], and returns its row.
func (w *writer) reportLine(l *line) *ImportedLine {
	l.at = len(w.out.Lines)
	w.out.Lines = append(w.out.Lines, ImportedLine{
		Line:   l.Line.Line,
		Date:   l.Date,
		Amount: w.account.Asset.Text(l.Units),
		Units:  l.Units,
		State:  LineKnown,
		Ref:    w.postingRef(l.ref),
		Said:   vault.Clean(strings.Join([]string{l.Party(), l.Text, l.Fund, l.Category}, " ")),
	})

	told := &w.out.Lines[l.at]
	told.setBankRef(l.ref)
	return told
}

// recordReworded marks l in the import report as skipped, because it is probably a duplicate. The
// book already has the line, but from an import in which the bank described it differently.
func (l *ImportedLine) recordReworded(of *line) {
	l.State = LineAlike
	l.setBankRef(of.rewordedAs) // A plan can use this reference to book the line anyway.
	skip := newDecision(Answer{What: AsSkipped, Who: of.Party()}, ByMatch)
	skip.record(l)
	l.internals().mark = l.Answer.mark()
	l.internals().seen = l.internals().seen.with(seenEntry, of.ref)
}

// record copies the decision into a line's report.
func (d *decision) record(l *ImportedLine) {
	l.Answer = d.Answer
	if !d.isSplit() {
		l.Answer.Amount = ""
	}
	l.By = d.by
	l.internals().history = d.history
	l.internals().undecided = d.undecided
	l.Remark = cmp.Or(d.warning, d.remark)
	l.internals().assumed = d.warning != ""
	l.internals().task = d.task
	if d.isSplit() {
		l.Parts = d.parts()
	}
	if d.rule != nil {
		l.Rule = d.rule.Origin != StarterRule
		l.RuleNumber = d.rule.number
	}
	if d.why != "" {
		l.wait(d.why, d.doubt)
		l.Like = d.like
		l.Evidence = d.evidence
		l.Debts = d.debts
		l.internals().guess = d.guess
		l.internals().planned = d.planned
	}
}

func (l *ImportedLine) wait(why, doubt string) {
	l.State = LineWrong
	l.Why = why
	l.Doubt = doubt
	l.By = ""
}

// waitsForFunds reports whether a line waits only because its funds are not settled.
func (l *ImportedLine) waitsForFunds() bool { return l.Doubt == DoubtFollows || l.Doubt == DoubtFund }

// unbooked counts the lines that cannot be booked, and returns an error if there are any.
func (w *writer) unbooked(broken bool) error {
	for _, l := range w.out.Lines {
		if l.State == LineWrong {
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
			"%s cannot be booked without an answer; %s", problem.Plural(w.out.Wrong, "line", "lines"), others).Try(problem.ShowInbox, w.balance.Short())
	}
	return problem.Refuse(problem.ClassBad, "wrong-lines", hint, "%s cannot be booked; %s", problem.Plural(w.out.Wrong, "line", "lines"), others)
}
