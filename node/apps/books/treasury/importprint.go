package treasury

import (
	"cmp"
	"fmt"
	"maps"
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
	for _, line := range s.Outliers {
		p.About = append(p.About, [2]string{"warning", fmt.Sprintf("the date of line %d is years away from the other lines", line)})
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
	for i := range s.Lines {
		l := &s.Lines[i]
		p.Rows = append(p.Rows, []string{strconv.Itoa(l.Line), l.Date.String(), l.Amount, describeOutcome(l), l.Ref, strings.Join(lineNotes(l), "; ")})
	}
	if slices.ContainsFunc(s.Lines, func(l model.ImportedLine) bool { return l.State == model.LineAlike }) {
		p.Notes = append(p.Notes, "What is alike was not booked: the transaction that is named looks the same. If it is another one, import again with "+s.options.Say(SayAlike)+".")
	}
	return p
}

// describeOutcome returns a line's state as it is shown to a person. It divides [model.LineWrong] into
// "unreadable" and "waiting".
func describeOutcome(l *model.ImportedLine) string {
	switch {
	case l.State != model.LineWrong:
		return l.State
	case l.BankRef == "":
		return "unreadable"
	}
	return "waiting"
}

// lineNotes returns the remarks shown beside a line's state.
func lineNotes(l *model.ImportedLine) (notes []string) {
	if l.Why != "" {
		notes = append(notes, l.Why)
	}
	if l.Like != "" {
		notes = append(notes, "see "+l.Like)
	}
	for _, o := range l.Debts {
		notes = append(notes, fmt.Sprintf("open: %s of %v, %s", o.Ref, o.Date, o.Amount))
	}
	if l.Parts != nil {
		notes = append(notes, problem.Plural(len(l.Parts), "part", "parts"))
	}
	// An assumption that the line settles a promise is listed among the import's warnings instead.
	if l.Remark != "" && (!l.Assumed || l.Promise == "") {
		notes = append(notes, l.Remark)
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
	return strings.Join(slices.DeleteFunc([]string{a.What, a.Account, a.Fund, a.Category}, func(text string) bool { return text == "" }), ", ")
}

// SayReview is the option that makes a line wait instead of booking it on an assumption.
const SayReview problem.Option = "review"

// warnOfAssumptions adds a warning for each assumption, with the number and total of its lines.
func (s *ImportedStatement) warnOfAssumptions(isReview bool) {
	totals := map[string]*bank.Total{}
	add := func(text string, units int64) {
		totals[text] = cmp.Or(totals[text], new(bank.Total))
		totals[text].Rows++
		totals[text].Add(units)
	}
	review := "; " + s.options.Say(SayReview) + " asks instead"
	if isReview {
		review = ""
	}
	for i := range s.Lines {
		l := &s.Lines[i]
		if l.Assumed && l.State != model.LineWrong {
			add(l.Remark, l.Units)
		}
		if l.By == model.ByFallback && l.Units > 0 {
			add("no rule matches, so money in is taken as a gift", l.Units)
		} else if l.By == model.ByFallback {
			add("no rule matches, so money out is taken as a payment", l.Units)
		}
	}
	for _, text := range slices.Sorted(maps.Keys(totals)) {
		t := totals[text]
		s.Warnings = append(s.Warnings, fmt.Sprintf("%s, %s in all: %s%s", problem.Plural(t.Rows, "line", "lines"), s.Asset.Text(t.In+t.Out), text, review))
	}
}
