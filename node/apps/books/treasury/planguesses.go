package treasury

import (
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
)

// FillGuesses replaces the suggestions of some lines with their guesses, so that a script can
// book their plan unedited.
func FillGuesses(lines []model.ImportedLine) {
	for i := range lines {
		l := &lines[i]
		l.LeftEmpty = l.Undecided
		if l.Guess != nil && l.Doubt != model.DoubtFollows && l.Doubt != model.DoubtRefused {
			l.Answer = *l.Guess
			l.Mark = l.Answer.Mark()
			l.Guessed = true
			l.History.Repeats = false
		}
	}
}

// inGroup returns the line with the suggestion that accepting its whole group books.
func inGroup(l *model.ImportedLine) *model.ImportedLine {
	if l.Planned == nil {
		return withoutHistory(l)
	}
	return withSuggestion(l, *l.Planned)
}

// FillGuess makes a group acceptable if it is a single line with a guess. Only a line that is asked
// about debts or an entry needs that, because other groups ignore their payees' earlier entries.
func (g *InboxGroup) FillGuess() {
	first := &g.Lines[0]
	isAsked := g.Doubt == model.DoubtSettles || g.Doubt == model.DoubtDuplicate
	guess := first.Guess
	if !isAsked || guess == nil || !guess.IsComplete(first.Units) {
		return
	}
	FillGuesses(g.Lines)
	g.Suggestion = first.Answer.Generalise()
	g.Acceptable = true
}

// IsGuess reports whether [InboxGroup.FillGuess] has made the group's suggestion.
func (g *InboxGroup) IsGuess() bool { return g.Lines[0].Guessed }

// isGuess reports whether nothing but a line's direction or wording supports its suggested category, or
// [FillGuesses] has completed it. The register leaves such a category empty.
func isGuess(l *model.ImportedLine) bool {
	if l.Guessed {
		return true
	}
	isPlain := !model.IsMatch(l.Doubt) && l.Doubt != model.DoubtFollows && !classify.IsComplex(l.Answer, l.Why)
	if l.State != model.LineWrong || l.Answer.What == "" || !isPlain {
		return false
	}
	return !l.History.HasCategory || l.Doubt == model.DoubtRefused
}

// DropGuesses makes the plan of some lines show the rows of the register, which are booked exactly as
// written. Other plans have guesses, because scripts book them unedited.
func DropGuesses(lines []model.ImportedLine) {
	for i := range lines {
		lines[i].WithoutGuesses = true
	}
}

// CountGuesses returns the number of lines that an unedited plan would book with a guess.
func CountGuesses(lines []model.ImportedLine) (n int) {
	for i := range lines {
		if l := &lines[i]; isGuess(l) && isAcceptable(l) && !l.WithoutGuesses {
			n++
		}
	}
	return n
}

// CountPossibleRepeats returns the number of lines that an unedited plan would skip, because they may be in
// the book already.
func CountPossibleRepeats(lines []model.ImportedLine) (n int) {
	for i := range lines {
		if l := &lines[i]; l.State == model.LineWrong && l.Doubt == model.DoubtDuplicate && l.Answer.What == model.AsSkipped {
			n++
		}
	}
	return n
}

// withoutHistory returns the line with the suggestion that its own text and the rules give. Groups use
// that, because a person or a script accepts a group without seeing whose lines it has.
func withoutHistory(l *model.ImportedLine) *model.ImportedLine {
	if l.History.Before == nil {
		return l
	}
	return withSuggestion(l, *l.History.Before)
}

// withSuggestion returns a copy of the line with another suggestion.
func withSuggestion(l *model.ImportedLine, a model.Answer) *model.ImportedLine {
	changed := *l
	changed.Answer = a
	changed.Mark = a.Mark()
	return &changed
}

// shownRow returns what the register and a plan without guesses show for a line. Guesses are left out, and so
// is a fund that follows from the book.
func shownRow(l *model.ImportedLine) model.Answer {
	a := l.Answer
	if isGuess(l) {
		a = model.Answer{Who: a.Who, Fund: a.Fund}
	}
	switch {
	case l.FundImplied:
		a = a.Parts()[0]
		a.Amount = ""
		a.Fund = ""
		if l.CategoryImplied {
			a.Category = ""
		}
	case a.What == model.AsSkipped || (a.What == "" && model.IsMatch(l.Doubt)):
		a.Fund = l.UsualFund // It is needed if the line turns out to be new.
	}
	return asWritten(l, a)
}
