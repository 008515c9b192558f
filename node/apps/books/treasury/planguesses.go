package treasury

import (
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
)

// FillGuesses replaces the suggestions of some lines with their guesses, so that a script can
// book their plan unedited.
func FillGuesses(lines []ImportedLine) {
	for i := range lines {
		l := &lines[i]
		internals := model.InternalsOf(l)
		internals.LeftEmpty = internals.Undecided
		if internals.Guess != nil && l.Doubt != DoubtFollows && l.Doubt != DoubtRefused {
			l.Answer = *internals.Guess
			internals.Mark = model.MarkOf(l.Answer)
			internals.Guessed = true
			internals.History.Repeats = false
		}
	}
}

// inGroup returns the line with the suggestion that accepting its whole group books.
func inGroup(l *ImportedLine) *ImportedLine {
	if model.InternalsOf(l).Planned == nil {
		return withoutHistory(l)
	}
	return withSuggestion(l, *model.InternalsOf(l).Planned)
}

// FillGuess makes a group acceptable if it is a single line with a guess. Only a line that is asked
// about debts or an entry needs that, because other groups ignore their payees' earlier entries.
func (g *InboxGroup) FillGuess() {
	first := &g.Lines[0]
	isAsked := g.Doubt == DoubtSettles || g.Doubt == DoubtDuplicate
	guess := model.InternalsOf(first).Guess
	if !isAsked || guess == nil || !model.IsComplete(*guess, first.Units) {
		return
	}
	FillGuesses(g.Lines)
	g.Suggestion = model.Generalise(first.Answer)
	g.Acceptable = true
}

// IsGuess reports whether [InboxGroup.FillGuess] has made the group's suggestion.
func (g *InboxGroup) IsGuess() bool { return model.InternalsOf(&g.Lines[0]).Guessed }

// isGuess reports whether nothing but a line's direction or wording supports its suggested category, or
// [FillGuesses] has completed it. The register leaves such a category empty.
func isGuess(l *ImportedLine) bool {
	if model.InternalsOf(l).Guessed {
		return true
	}
	isPlain := !model.IsMatch(l.Doubt) && l.Doubt != DoubtFollows && !classify.IsComplex(l.Answer, l.Why)
	if l.State != LineWrong || l.Answer.What == "" || !isPlain {
		return false
	}
	return !model.InternalsOf(l).History.HasCategory || l.Doubt == DoubtRefused
}

// DropGuesses makes the plan of some lines show the rows of the register, which are booked exactly as
// written. Other plans have guesses, because scripts book them unedited.
func DropGuesses(lines []ImportedLine) {
	for i := range lines {
		model.InternalsOf(&lines[i]).WithoutGuesses = true
	}
}

// CountGuesses returns the number of lines that an unedited plan would book with a guess.
func CountGuesses(lines []ImportedLine) (n int) {
	for i := range lines {
		if l := &lines[i]; isGuess(l) && isAcceptable(l) && !model.InternalsOf(l).WithoutGuesses {
			n++
		}
	}
	return n
}

// CountPossibleRepeats returns the number of lines that an unedited plan would skip, because they may be in
// the book already.
func CountPossibleRepeats(lines []ImportedLine) (n int) {
	for i := range lines {
		if l := &lines[i]; l.State == LineWrong && l.Doubt == DoubtDuplicate && l.Answer.What == AsSkipped {
			n++
		}
	}
	return n
}

// withoutHistory returns the line with the suggestion that its own text and the rules give. Groups use
// that, because a person or a script accepts a group without seeing whose lines it has.
func withoutHistory(l *ImportedLine) *ImportedLine {
	if model.InternalsOf(l).History.Before == nil {
		return l
	}
	return withSuggestion(l, *model.InternalsOf(l).History.Before)
}

// withSuggestion returns a copy of the line with another suggestion.
func withSuggestion(l *ImportedLine, a Answer) *ImportedLine {
	changed := *l
	changed.Answer = a
	model.InternalsOf(&changed).Mark = model.MarkOf(a)
	return &changed
}

// shownRow returns what the register and a plan without guesses show for a line. Guesses are left out, and so
// is a fund that follows from the book.
func shownRow(l *ImportedLine) Answer {
	a := l.Answer
	if isGuess(l) {
		a = Answer{Who: a.Who, Fund: a.Fund}
	}
	internals := model.InternalsOf(l)
	switch {
	case internals.FundImplied:
		a = model.PartsOf(a)[0]
		a.Amount = ""
		a.Fund = ""
		if internals.CategoryImplied {
			a.Category = ""
		}
	case a.What == AsSkipped || (a.What == "" && model.IsMatch(l.Doubt)):
		a.Fund = internals.UsualFund // It is needed if the line turns out to be new.
	}
	return asWritten(l, a)
}
