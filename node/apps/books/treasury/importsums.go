package treasury

import (
	"slices"

	"pyvnode/node/apps/books/treasury/model"
)

// LineSum counts a statement's lines by outcome.
type LineSum struct {
	Booked int `json:"booked"`
	Wrong  int `json:"wrong"`
	Known  int `json:"known"` // includes matched lines
}

// HasLines reports whether the statement has any line that could be read.
func (s *ImportedStatement) HasLines() bool {
	return slices.ContainsFunc(s.Lines, func(l model.ImportedLine) bool { return l.BankRef != "" })
}

// Unreadable returns the lines that could not be read. No answer can book them.
func (s *ImportedStatement) Unreadable() (lines []model.ImportedLine) {
	for i := range s.Lines {
		if l := &s.Lines[i]; l.State == model.LineUnreadable {
			lines = append(lines, *l)
		}
	}
	return lines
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
