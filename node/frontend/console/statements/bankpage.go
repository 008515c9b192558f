package statements

import (
	"encoding/json"
	"slices"
	"strings"

	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// bankData is the data of the page "bank", which imports a bank statement.
type bankData struct {
	answerPage
	Form      *web.Form          // the upload's errors
	Unlock    *site.UnlockPrompt // nil if the vault is unlocked
	Answering bool               // the user has confirmed how the file is read
	Job       *site.Job          // the import job
	Typed     treasury.Importing
	Read      bank.Mapping
	Map       string // the column mapping, as typed
	Transfers string // the transfer rules, as typed
	Problem   *problem.Problem
	Layout    *bank.Layout // nil unless the statement is a table
	// Question asks how to read the statement. It is nil if nothing is unclear.
	Question *bank.Question
	answered bank.Mapping                // the answers to earlier questions about this statement
	Found    *treasury.ImportedStatement // the preview of each line; nil without a statement
	List     string                      // the statement in base64; the form returns it, so it is never stored
	// Imports lists the latest imports that can be reversed.
	Imports []treasury.PastImport
}

const (
	linesShown   = 200 // lines in one list
	linesSampled = 3   // lines that show how the file is read
)

// Booked returns how many lines of a statement would be booked, or were.
func (*bankData) Booked(s *treasury.ImportedStatement) int { return s.Sum().Booked }

// Waiting returns how many lines of a statement go to the inbox.
func (*bankData) Waiting(s *treasury.ImportedStatement) int { return s.Wrong }

// onlyFillsInbox reports whether the previewed statement would book nothing, but has lines that need
// an answer.
func (d *bankData) onlyFillsInbox() bool {
	return d.Booked(d.Found) == 0 && d.Waiting(d.Found) > 0
}

// Routine reports whether one page of preview is enough: the layout is known, the balance agrees, and
// there is no warning.
func (d *bankData) Routine() bool {
	s := d.Found
	hasNewLayout := d.Layout != nil && !d.Layout.Known
	if s == nil || d.Problem != nil || hasNewLayout {
		return false
	}
	return s.Held != nil && s.Held.Explained() && s.Opening == nil && len(d.Warnings())+len(s.Unreadable()) == 0
}

// TakesOpening reports whether the user has accepted the change to the opening balance.
func (d *bankData) TakesOpening() bool { return d.Typed.Opening != nil && *d.Typed.Opening }

// Shown returns the first lines that need no answer, beginning with those that would be booked.
func (d *bankData) Shown() (lines []*model.ImportedLine) {
	for _, state := range []string{model.LineBooked, model.LineAlike, model.LineSkipped, model.LineKnown} {
		for i := range d.Found.Lines {
			if l := &d.Found.Lines[i]; l.State == state && len(lines) < linesShown {
				lines = append(lines, l)
			}
		}
	}
	return lines
}

// More returns the number of such lines that are not listed.
func (d *bankData) More() int {
	return max(0, len(d.Found.Lines)-d.Found.Wrong-len(d.Found.Unreadable())-linesShown)
}

// Warnings returns the statement's warnings, and the breaches that its lines would cause.
func (d *bankData) Warnings() []string {
	var breaches []string
	for i := range d.Found.Lines {
		breaches = append(breaches, d.Found.Lines[i].Findings...)
	}
	slices.Sort(breaches)
	return slices.Concat(d.Found.Warnings, slices.Compact(breaches))
}

// Answered returns the answers so far and any further ones, encoded for a form.
func (d *bankData) Answered(more ...bank.Mapping) (string, error) {
	all := d.answered
	for _, m := range more {
		all = all.With(d.forLayout(m))
	}
	raw, err := json.Marshal(all)
	return string(raw), err
}

// Made returns the result of the last import, or nil.
func (d *bankData) Made() *treasury.ImportedStatement {
	if d.Job == nil || !d.Job.Over {
		return nil
	}
	made, _ := d.Job.Made.(*treasury.ImportedStatement)
	return made
}

// Reversed returns the import that the last job reversed, or nil.
func (d *bankData) Reversed() *treasury.PastImport {
	if d.Job == nil || !d.Job.Over || d.Job.Problem != nil {
		return nil
	}
	reversed, _ := d.Job.Made.(*treasury.PastImport)
	return reversed
}

// Sample returns the first readable lines, with money both in and out if there is any.
func (d *bankData) Sample() (lines []model.ImportedLine) {
	for _, l := range d.Found.Lines {
		switch {
		case l.BankRef == "":
		case len(lines) < linesSampled:
			lines = append(lines, l)
		case !slices.ContainsFunc(lines, func(other model.ImportedLine) bool { return (other.Units < 0) == (l.Units < 0) }):
			lines[linesSampled-1] = l
		}
	}
	return lines
}

// Sums returns the money in and out of all readable lines.
func (d *bankData) Sums() (sums struct{ In, Out string }) {
	var in, out int64
	for i := range d.Found.Lines {
		units := d.Found.Lines[i].Units
		in, out = in+max(units, 0), out+max(-units, 0)
	}
	sums.In, sums.Out = d.Found.Asset.Text(in), d.Found.Asset.Text(out)
	return sums
}

// Size returns a line's amount without its sign.
func (*bankData) Size(amount string) string { return strings.TrimPrefix(amount, "-") }
