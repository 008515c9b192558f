package treasury

import (
	"slices"

	"pyvnode/node/apps/books/treasury/model"
)

// LineSum counts a statement's lines by outcome.
type LineSum struct {
	Booked int `json:"booked"`
	Wrong  int `json:"wrong"`
	Known  int `json:"known"` // includes likely duplicates
}

// Planned reports whether the statement has any line that a plan could list.
func (s *ImportedStatement) Planned() bool {
	return slices.ContainsFunc(s.Lines, func(l model.ImportedLine) bool { return l.BankRef != "" })
}

// Unreadable returns the lines that could not be read. No answer can book them.
func (s *ImportedStatement) Unreadable() (lines []model.ImportedLine) {
	for i := range s.Lines {
		if l := &s.Lines[i]; l.State == model.LineWrong && l.BankRef == "" {
			lines = append(lines, *l)
		}
	}
	return lines
}

// PlanSum is like [ImportedStatement.Sum], for the result of booking the statement's plan unedited.
func (s *ImportedStatement) PlanSum() LineSum {
	sum := s.Sum()
	for i := range s.Lines {
		switch l := &s.Lines[i]; {
		case l.State != model.LineWrong || l.BankRef == "":
		case l.Doubt == model.DoubtDuplicate && l.Answer.What == "": // the plan suggests nothing
		case l.Doubt == model.DoubtDuplicate:
			sum.Wrong--
			sum.Known++
		case l.WithoutGuesses && isGuess(l):
		case isAcceptable(l) || l.Doubt == model.DoubtFollows:
			sum.Wrong--
			sum.Booked++
		}
	}
	return sum
}

// Sum counts the lines by outcome.
func (s *ImportedStatement) Sum() (sum LineSum) {
	for _, l := range s.Lines {
		switch l.State {
		case model.LineBooked:
			sum.Booked++
		case model.LineWrong:
			sum.Wrong++
		case model.LineKnown, model.LineAlike:
			sum.Known++
		}
	}
	return sum
}
