package treasury

import (
	"errors"
	"fmt"
	"slices"

	"pyvnode/node/books/bank"
	"pyvnode/node/problem"
	"pyvnode/node/text/sheet"
)

// questionError is a refusal that also carries the reader's question, so that the console can offer
// its choices.
type questionError struct {
	error
	question *bank.Question
}

func (e questionError) Unwrap() error { return e.error }

// As supports [errors.As] for a [*bank.Question].
func (e questionError) As(target any) bool {
	q, ok := target.(**bank.Question)
	if ok {
		*q = e.question
	}
	return ok
}

// refuseStatement converts an error of [bank.Read], which wraps bad, to a refusal.
func refuseStatement(bad *sheet.FileError, err error) error {
	if q, ok := errors.AsType[*bank.Question](err); ok {
		return questionError{problem.Refuse(problem.ClassBad, "bad-statement", bad.Hint, "%s", q.Text), q}
	}
	return problem.Refuse(problem.ClassBad, "bad-statement", bad.Hint, "the statement cannot be read: %s", bad.Message)
}

// Totals says how many of the file's rows are booked, left out, and waiting for an answer. A row
// with several lines, such as a gift and its fee, counts once, as waiting if any of them is.
func (s *ImportedStatement) Totals() string {
	const leftOut, booked, waiting = 0, 1, 2
	rows := map[int]int{}
	for _, line := range slices.Concat(s.LeftOut, s.Others) {
		rows[line] = leftOut
	}
	for _, line := range s.Withheld {
		rows[line] = waiting
	}
	var units int64
	for i := range s.Lines {
		l, outcome := &s.Lines[i], leftOut
		switch l.State {
		case LineBooked:
			outcome, units = booked, units+l.Units
		case LineWrong:
			outcome = waiting
		}
		rows[l.Line] = max(rows[l.Line], outcome)
	}
	var n [3]int
	for _, outcome := range rows {
		n[outcome]++
	}
	verb := "booked"
	if s.DryRun {
		verb = "to book"
	}
	return fmt.Sprintf("%d %s (%s net), %d left out, %d to answer", n[booked], verb, s.Asset.Text(units), n[leftOut], n[waiting])
}
