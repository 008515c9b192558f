package treasury

import (
	"cmp"
	"io"
	"slices"
	"strconv"
	"strings"

	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/csvtable"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
)

const (
	refHeading  = "reference"
	saysHeading = "bank says"
)

// Plan writes the lines that are not yet in the book as a table, with their proposed
// classifications, and the unreadable lines with their causes. The user edits it in a spreadsheet,
// and [ReadPlan] reads it back. The table contains personal data from the bank.
func (s *ImportedStatement) Plan(to io.Writer) error {
	w, err := sheet.New(to, slices.Concat([]string{"line", "date", "amount", saysHeading}, answerHeadings, []string{"note", refHeading})...)
	if err != nil {
		return err
	}
	for i := range s.Lines {
		l := &s.Lines[i]
		if l.State == LineKnown {
			continue
		}
		answer := l.planRow()
		date, ref := l.Date.String(), l.BankRef()+"/"+l.internals().mark+string(answer.seenOf())
		if answer != l.Answer {
			ref = l.BankRef() + "/" + answer.mark() + string(answer.seenOf())
		}
		if l.BankRef() == "" { // The line is unreadable. ReadPlan skips a row without a reference.
			date, ref = "", ""
		}
		note := l.planNote()
		for _, part := range answer.parts() {
			fromBank := []string{strconv.Itoa(l.Line), date, cmp.Or(part.Amount, l.Amount), l.Said}
			row := slices.Concat(fromBank, csvtable.Cells(part.fields()), []string{note, ref})
			if err := w.Row(row...); err != nil {
				return err
			}
		}
	}
	return w.Flush()
}

// planRow returns the answer that a plan shows for the line.
func (l *ImportedLine) planRow() Answer {
	if l.internals().withoutGuesses {
		return l.row()
	}
	return l.internals().leftEmpty.clear(l.Answer)
}

// planNote returns the text of a line's column "note".
func (l *ImportedLine) planNote() string {
	notes := l.notes()
	if l.Why == noRule && l.internals().history.repeats {
		notes[0] = "the same as last time"
	}
	if l.Why == noRule && l.internals().history.entries > 0 && !l.internals().history.repeats {
		notes = append(notes, "its payee's earlier entries differ")
	}
	for _, o := range l.Debts { // A plan has the private names, which an import's report omits.
		if o.Who != "" && banktext.NameWords(o.Who) != banktext.NameWords(l.Answer.Who) {
			notes = append(notes, o.Ref+" has the name "+o.Who)
		}
	}
	if l.isGuess() && !l.internals().withoutGuesses {
		notes = append(notes, "this row is only a guess")
	}
	if l.internals().withoutGuesses && l.internals().fundImplied {
		notes = append(notes, describeImplied(l.Answer, l.Amount))
	}
	notes = append(notes, l.internals().leftEmpty.notes(l.Answer)...)
	if l.Evidence != "" {
		notes = append(notes, l.Evidence)
	}
	if l.State == LineAlike {
		notes = append(notes, "looks like "+l.Ref+", which is in the book")
	}
	return strings.Join(notes, "; ")
}

// describeImplied says what a row's empty fund means if the other rows stay as they are.
func describeImplied(a Answer, amount string) string {
	if a.What != AsTransfer {
		return "an empty fund follows its original, now " + cmp.Or(a.Fund, "undecided")
	}

	var shares []string
	for _, part := range a.parts() {
		shares = append(shares, cmp.Or(part.Amount, amount)+" of "+cmp.Or(part.Fund, "an undecided fund"))
	}
	return "an empty fund follows the balances, now " + strings.Join(shares, " and ")
}

// ReadPlan parses a plan and returns its answers by line reference. Rows with the same reference are
// the parts of a split line.
func ReadPlan(in io.Reader) (map[string]Answer, error) {
	rows, _, err := csvtable.Read(in, refHeading, "what")
	if err != nil {
		return nil, err
	}
	answers := map[string]Answer{}
	for _, row := range rows {
		tags, hashes, isRow := strings.Cut(row[refHeading], seenPrefix)
		ref, marks, _ := strings.Cut(tags, "/")
		mark, cellMarks, _ := strings.Cut(marks, "/")
		switch first, split := answers[ref]; {
		case ref == "":
		case !split:
			answer := answerIn(row).Since(mark)
			answer = answer.withGuessedCells(uneditedGuesses(answer, cellMarks))
			if isRow {
				answer = answer.withSeen(seenList(seenPrefix + hashes))
			}
			answers[ref] = answer
		case len(first.parts()) == MaxParts:
			return nil, problem.Refuse(problem.ClassBad, "bad-table", "use fewer rows", "the plan splits a line into more than %d parts", MaxParts)
		default:
			answers[ref] = first.And(answerIn(row))
		}
	}
	return answers, nil
}
