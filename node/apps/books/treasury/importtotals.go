package treasury

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
)

// questionError is a refusal that also carries the reader's question, so that the console can offer
// its choices.
type questionError struct {
	error
	question *bank.Question
}

func (e questionError) Unwrap() []error { return []error{e.error, e.question} }

// refuseStatement converts an error of [bank.Read], which wraps bad, to a refusal.
func refuseStatement(bad *sheet.FileError, err error) error {
	if q, ok := errors.AsType[*bank.Question](err); ok {
		return questionError{problem.Refuse(problem.ClassUnread, "bad-statement", bad.Hint, "%s", q.Text), q}
	}
	return problem.Refuse(problem.ClassUnread, "bad-statement", bad.Hint, "the statement cannot be read: %s", bad.Message)
}

// Totals says how many of the file's rows are booked, known, left out, and waiting for an answer. A row
// with several lines, such as a gift and its fee, counts once, as waiting if any of them is.
func (s *ImportedStatement) Totals() string {
	const leftOut, known, booked, waiting = 0, 1, 2, 3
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
		case model.LineBooked:
			outcome, units = booked, units+l.Units
		case model.LineKnown, model.LineAlike:
			outcome = known
		case model.LineWrong:
			outcome = waiting
		}
		rows[l.Line] = max(rows[l.Line], outcome)
	}
	var n [4]int
	for _, outcome := range rows {
		n[outcome]++
	}
	verb := "booked"
	if s.DryRun {
		verb = "to book"
	}
	return fmt.Sprintf("%d %s (%s net), %d already in the book, %d left out, %d to answer",
		n[booked], verb, s.Asset.Text(units), n[known], n[leftOut], n[waiting])
}

// OutcomeSum is the total of the rows with one outcome and currency.
type OutcomeSum struct {
	Outcome string     `json:"outcome"`          // file, booked, matched, waiting or left out
	Reason  string     `json:"reason,omitempty"` // why they are left out
	Asset   book.Asset `json:"asset"`
	Rows    int        `json:"rows"`
	In      string     `json:"in"`
	Out     string     `json:"out"`
}

// addUp fills in s.Sums. It fails unless they equal the totals of the file's cells.
func (s *ImportedStatement) addUp(read *bank.Statement) error {
	const waiting, booked, matched, skipped = 0, 1, 2, 3 // a row with several lines counts as the first of these
	outcomes := map[string]int{model.LineWrong: waiting, model.LineBooked: booked, model.LineKnown: matched, model.LineAlike: matched, model.LineSkipped: skipped}
	var totals [4]bank.Total
	rows := map[int]int{}
	for i := range s.Lines {
		l := &s.Lines[i]
		if l.BankRef == "" {
			continue
		}
		outcome := outcomes[l.State]
		totals[outcome].Add(l.Units)
		if first, ok := rows[l.Line]; !ok || outcome < first {
			rows[l.Line] = outcome
		}
	}
	for _, outcome := range rows {
		totals[outcome].Rows++
	}

	list := func(outcome, reason string, asset book.Asset, t bank.Total) {
		s.Sums = append(s.Sums, OutcomeSum{outcome, reason, asset, t.Rows, asset.Text(t.In), asset.Text(t.Out)})
	}
	for _, asset := range slices.Sorted(maps.Keys(read.File)) {
		rest := read.File[asset]
		list("file", "", asset, rest)
		take := func(outcome, reason string, of book.Asset, t bank.Total) {
			if of == asset && t != (bank.Total{}) {
				list(outcome, reason, asset, t)
				rest = bank.Total{Rows: rest.Rows - t.Rows, In: rest.In - t.In, Out: rest.Out - t.Out}
			}
		}
		take("booked", "", s.Asset, totals[booked])
		take("matched", "", s.Asset, totals[matched])
		take("waiting", "", s.Asset, totals[waiting])
		take("left out", "skipped", s.Asset, totals[skipped])
		for _, o := range read.Omitted {
			take("left out", o.Reason, o.Asset, o.Total)
		}
		if rest != (bank.Total{}) {
			return problem.Refuse(problem.ClassUnread, "bad-statement", "export it in another format, and report this as a bug",
				"%d rows, %s %s in and %s out are not accounted for, so nothing was written", rest.Rows, asset.Text(rest.In), asset.Name(), asset.Text(rest.Out))
		}
	}
	return nil
}
