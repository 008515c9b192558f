package treasury

import (
	"strings"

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
		Said:   vault.Clean(strings.Join([]string{l.Party(), l.Text, l.Fund, l.Category, model.Excerpt(l.Note)}, " ")),
	})

	told := &w.out.Lines[l.At]
	told.BankRef = l.Ref
	return told
}

// unbooked counts the lines that wait. It returns an error if there are any, or if a row was not read.
// broken says that no row could be used.
func (w *writer) unbooked(broken bool) error {
	sum := w.out.Sum()
	w.out.Wrong = sum.Wrong
	others := "the others were booked"
	switch {
	case broken:
		others = "nothing was written"
	case w.in.DryRun:
		others = "nothing was written, because this is a dry run"
	case sum.Booked == 0:
		others = "nothing was booked"
	}

	if unread := len(w.out.Unreadable()); unread > 0 {
		if sum.Wrong > 0 {
			others = problem.Plural(sum.Wrong, "line waits", "lines wait") + " for an answer, and " + others
		}
		return problem.Refuse(problem.ClassUnread, "unreadable-lines",
			"follow the advice for each, and import the file again: what is booked is left alone",
			"%s cannot be read; %s", problem.Plural(unread, "row", "rows"), others)
	}
	if sum.Wrong == 0 {
		return nil
	}
	refused := problem.Refuse(problem.ClassBad, "wrong-lines", "answer them in the inbox; the file is not needed again",
		"%s cannot be booked without an answer; %s", problem.Plural(sum.Wrong, "line", "lines"), others)
	if w.in.DryRun {
		refused.Hint = "import the file, and then answer them in the inbox"
		return refused
	}
	return refused.Try(problem.ShowWaitingLines, w.Balance.Short())
}
