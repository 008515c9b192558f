package treasury

import (
	"cmp"
	"io"
	"slices"
	"strconv"
	"strings"

	"pyvnode/node/apps/books/treasury/csvtable"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
)

// Headings of a plan's columns.
const (
	acceptHeading   = "accept"
	rememberHeading = "remember"
	refHeading      = "reference"
)

// answerHeadings are the column headings for an answer's fields.
var answerHeadings = []string{"what", "who", "account", "fund", "category", "settles"}

// seenSeparator stands between a line's reference and its [model.SeenList].
const seenSeparator = ":"

// Plan writes the waiting lines as a table, in which only facts and saved rules fill the answers. The user
// edits it in a spreadsheet, and [ReadPlan] reads it back. The table contains personal data from the bank.
func (in *Inbox) Plan(to io.Writer) error {
	w, err := sheet.New(to, slices.Concat(
		[]string{"statement", "line", "date", "amount", "bank says"},
		answerHeadings,
		[]string{"may be", "suggestion", acceptHeading, rememberHeading, "note", refHeading},
	)...)
	if err != nil {
		return err
	}

	for _, g := range in.Groups {
		if g.passive {
			continue
		}
		for i := range g.Lines {
			l := &g.Lines[i]
			row := slices.Concat(
				[]string{g.Account, strconv.Itoa(l.Line), l.Date.String(), l.Amount, l.Said},
				csvtable.Cells(l.Answer.Fields()),
				[]string{describeCandidates(l), describeSuggestion(l), "", "", g.Why, l.BankRef + seenSeparator + string(l.Seen())},
			)
			if err := w.Row(row...); err != nil {
				return err
			}
		}
	}
	return w.Flush()
}

// describeCandidates lists a line's candidates with their private names.
func describeCandidates(l *model.ImportedLine) string {
	var all []string
	for i := range l.Candidates {
		all = append(all, strings.TrimSpace(l.Candidates[i].String()+" "+l.Candidates[i].Who))
	}
	return strings.Join(all, "; ")
}

func describeSuggestion(l *model.ImportedLine) string {
	s := l.Suggestion
	if s == nil {
		return ""
	}
	text := Summarise(s.Answer)
	if s.Who != "" && s.Who != l.Answer.Who {
		text += ", " + s.Who
	}
	return text + ": " + s.Why
}

// ReadPlan parses a plan and returns its answers by line reference. Rows with the same reference are
// the parts of a split line.
func ReadPlan(in sheet.File) (map[string]model.Answer, error) {
	rows, _, err := csvtable.Read(in, refHeading, "what")
	if err != nil {
		return nil, err
	}

	answers := map[string]model.Answer{}
	for i, row := range rows {
		if row[refHeading] == "" {
			continue
		}
		ref, seen, isCurrent := strings.Cut(row[refHeading], seenSeparator)
		if !isCurrent {
			return nil, problem.Refuse(problem.ClassBad, "old-plan",
				"write the plan again, and copy over only your own answers",
				"the reference in row %d was changed, or is from an older release, whose plans hold guesses; nothing was booked", i+2)
		}
		a, why := answerIn(row)
		if why != "" {
			return nil, problem.Refuse(problem.ClassBad, "bad-table", "correct it; nothing was booked", "row %d of the plan: %s", i+2, why)
		}
		a.Seen = model.SeenList(seen)
		a.InPlan = true

		first, isPart := answers[ref]
		switch {
		case !isPart:
			answers[ref] = a
		case len(first.Parts()) == model.MaxParts:
			return nil, problem.Refuse(problem.ClassBad, "bad-table", "use fewer rows",
				"the plan splits a line into more than %d parts", model.MaxParts)
		default:
			first.Remember = cmp.Or(first.Remember, a.Remember)
			if a.What == model.AsLater { // The rows may be in any order.
				first.What = model.AsLater
			}
			answers[ref] = first.And(a.Cells())
		}
	}
	return answers, nil
}

// answerIn parses an answer from a table row. It returns why that is impossible, or "".
func answerIn(row map[string]string) (a model.Answer, why string) {
	for i, field := range a.Fields() {
		*field = row[answerHeadings[i]]
	}
	a.Amount = row["amount"]
	a.What = strings.ToLower(a.What)

	switch accept := strings.ToLower(row[acceptHeading]); accept {
	case "yes":
		a.Accept = true
	case "", "no":
	default:
		return a, acceptHeading + " is yes, or empty"
	}
	switch remember := strings.ToLower(row[rememberHeading]); remember {
	case model.RememberPayee, model.RememberText:
		a.Remember = remember
	case "", "no":
	default:
		return a, rememberHeading + " is yes, text or empty"
	}
	return a, ""
}
