package treasury

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
)

// Page returns the result of an import as a printable page. It contains no text from the bank.
func (s *ImportedStatement) Page() *paper.Page {
	p := &paper.Page{Title: "Import into " + s.Account, About: [][2]string{{"book", s.Title}, {"account", s.Account + ", in " + s.Asset.Name()}}, Heads: paper.Heads("line,date,#amount,what,reference,note")}
	if s.DryRun {
		p.About = append(p.About, [2]string{"dry run", "nothing was written"})
	}
	if s.Profile != "" {
		p.About = append(p.About, [2]string{"read as", s.Profile})
	}
	p.About = append(p.About, [2]string{"rows", s.Totals()})
	for _, sum := range s.Sums {
		text := fmt.Sprintf("%s, %s %s in, %s out: %s", problem.Plural(sum.Rows, "row", "rows"), sum.In, sum.Asset.Name(), sum.Out, sum.Reason)
		p.About = append(p.About, [2]string{sum.Outcome, strings.TrimSuffix(text, ": ")})
	}
	if len(s.Unmoved) > 0 {
		p.About = append(p.About, [2]string{"not moved", s.Pending() + ": pending or failed, as the bank says"})
	}
	if len(s.Others) > 0 {
		p.About = append(p.About, [2]string{"others", problem.Plural(len(s.Others), "line", "lines") + " of other accounts or currencies: import the file again for those"})
	}
	if len(s.Told) > 0 {
		p.About = append(p.About, [2]string{"told", strings.Join(s.Told, ", ") + ": by what is in the columns. If that is wrong, say what they are: " + s.options.Say(bank.SayColumns, "HEADING=COLUMN")})
	}
	if len(s.Unread) > 0 {
		p.About = append(p.About, [2]string{"not read", strings.Join(s.Unread, ", ") + ": say what such a column is with " + s.options.Say(bank.SayColumns, "HEADING=COLUMN")})
	}
	for _, warning := range s.Warnings {
		p.About = append(p.About, [2]string{"warning", warning})
	}
	if o := s.Opening; o != nil {
		text := o.Describe()
		if !o.Confirmed && o.Obstacle == "" {
			text += ". To confirm that, import the file again with " + s.options.Say(SayOpening)
		}
		p.About = append(p.About, [2]string{"opening", text})
	}
	if s.Held != nil {
		p.About = append(p.About, [2]string{"balance", s.Held.String()})
	}
	if s.Released > 0 {
		p.About = append(p.About, [2]string{"released", problem.Plural(s.Released, "line", "lines") + " of other statements no longer waiting"})
	}
	s.addRows(p)
	if slices.ContainsFunc(s.Lines, func(l model.ImportedLine) bool { return l.State == model.LineAlike }) {
		p.Notes = append(p.Notes, "What is alike was not booked, because it is the same money as the entry that is named. If it is not, import again with "+s.options.Say(SayAlike)+".")
	}
	return p
}

// addRows lists the unreadable rows, and the first few of the others.
func (s *ImportedStatement) addRows(p *paper.Page) {
	const maxListed = 100
	listed, omitted := 0, 0
	for i := range s.Lines {
		l := &s.Lines[i]
		outcome := l.State
		if outcome == model.LineWrong {
			outcome = "waiting"
		}
		if l.State != model.LineUnreadable {
			if listed++; listed > maxListed {
				omitted++
				continue
			}
		}
		p.Rows = append(p.Rows, []string{strconv.Itoa(l.Line), l.Date.String(), l.Amount, outcome, l.Ref, strings.Join(lineNotes(l), "; ")})
	}
	if omitted > 0 {
		p.Notes = append(p.Notes, problem.Plural(omitted, "more line is", "more lines are")+" not listed. The JSON output has them all.")
	}
}

// lineNotes returns the remarks shown beside a line's state.
func lineNotes(l *model.ImportedLine) (notes []string) {
	if l.Why != "" {
		notes = append(notes, l.Why)
	}
	for i := range l.Candidates[:min(len(l.Candidates), 3)] {
		notes = append(notes, "may be "+l.Candidates[i].String())
	}
	if l.Parts != nil {
		notes = append(notes, problem.Plural(len(l.Parts), "part", "parts"))
	}
	if l.Promise != "" {
		notes = append(notes, "settles "+l.Promise)
	}
	if l.Fee {
		notes = append(notes, "a fee")
	}
	if l.Transfer != "" {
		notes = append(notes, "a transfer, "+l.Transfer)
	}
	if l.RuleNumber > 0 && l.State != model.LineWrong {
		notes = append(notes, "rule "+strconv.Itoa(l.RuleNumber))
	}
	return append(notes, l.Findings...)
}

// Pending lists the numbers of the lines that the bank marks as pending or failed.
func (s *ImportedStatement) Pending() string {
	const shown = 20
	var lines []string
	for _, line := range s.Unmoved[:min(len(s.Unmoved), shown)] {
		lines = append(lines, strconv.Itoa(line))
	}
	text := map[bool]string{true: "line ", false: "lines "}[len(s.Unmoved) == 1] + strings.Join(lines, ", ")
	if more := len(s.Unmoved) - len(lines); more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}

// Summarise returns the public part of an answer in a few words.
func Summarise(a model.Answer) string {
	var parts []string
	for _, part := range a.Parts() {
		cells := []string{part.What, part.Account, part.Fund, part.Category}
		if part.Settles != "" {
			cells = append(cells, "settles "+part.Settles)
		}
		if a.IsSplit() {
			cells = append(cells, part.Amount)
		}
		parts = append(parts, strings.Join(slices.DeleteFunc(cells, func(text string) bool { return text == "" }), ", "))
	}
	return strings.Join(parts, " and ")
}
