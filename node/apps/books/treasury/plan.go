package treasury

import (
	"cmp"
	"io"
	"slices"
	"strconv"
	"strings"

	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/csvtable"
	"pyvnode/node/apps/books/treasury/model"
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
		if l.State == model.LineKnown {
			continue
		}
		answer := planRow(l)
		date, ref := l.Date.String(), l.BankRef+"/"+l.Mark+string(answer.Seen)
		if answer != l.Answer {
			ref = l.BankRef + "/" + answer.Mark() + string(answer.Seen)
		}
		if l.BankRef == "" { // The line is unreadable. ReadPlan skips a row without a reference.
			date, ref = "", ""
		}
		note := planNote(l)
		for _, part := range answer.Parts() {
			fromBank := []string{strconv.Itoa(l.Line), date, cmp.Or(part.Amount, l.Amount), l.Said}
			row := slices.Concat(fromBank, csvtable.Cells(part.Fields()), []string{note, ref})
			if err := w.Row(row...); err != nil {
				return err
			}
		}
	}
	return w.Flush()
}

// planRow returns the answer that a plan shows for the line.
func planRow(l *model.ImportedLine) model.Answer {
	if l.WithoutGuesses {
		return shownRow(l)
	}
	return classify.ClearGuessedCells(l.LeftEmpty, l.Answer)
}

// planNote returns the text of a line's column "note".
func planNote(l *model.ImportedLine) string {
	notes := lineNotes(l)
	if l.Why == classify.NoRule && l.History.Repeats {
		notes[0] = "the same as last time"
	}
	if l.Why == classify.NoRule && l.History.Entries > 0 && !l.History.Repeats {
		notes = append(notes, "its payee's earlier entries differ")
	}
	for _, o := range l.Debts { // A plan has the private names, which an import's report omits.
		if o.Who != "" && banktext.NameWords(o.Who) != banktext.NameWords(l.Answer.Who) {
			notes = append(notes, o.Ref+" has the name "+o.Who)
		}
	}
	if isGuess(l) && !l.WithoutGuesses {
		notes = append(notes, "this row is only a guess")
	}
	if l.WithoutGuesses && l.FundImplied {
		notes = append(notes, describeImplied(l))
	}
	notes = append(notes, classify.DescribeGuessedCells(l.LeftEmpty, l.Answer)...)
	if l.Evidence != "" {
		notes = append(notes, l.Evidence)
	}
	if l.State == model.LineAlike {
		notes = append(notes, "looks like "+l.Ref+", which is in the book")
	}
	return strings.Join(notes, "; ")
}

// describeImplied says what a row's empty fund means if the other rows stay as they are.
func describeImplied(l *model.ImportedLine) string {
	a := l.Answer
	if a.What != model.AsTransfer {
		return "an empty fund follows its original, now " + cmp.Or(l.OriginalFund, "undecided")
	}
	awaitsOtherAccount := l.Units > 0 && l.Doubt == model.DoubtFollows
	if awaitsOtherAccount { // The suggestion has only the default fund, because the split is not known yet.
		return "an empty fund follows the balances"
	}

	var shares []string
	for _, part := range a.Parts() {
		shares = append(shares, cmp.Or(part.Amount, l.Amount)+" of "+cmp.Or(part.Fund, "an undecided fund"))
	}
	return "an empty fund follows the balances, now " + strings.Join(shares, " and ")
}

// ReadPlan parses a plan and returns its answers by line reference. Rows with the same reference are
// the parts of a split line.
func ReadPlan(in sheet.File) (map[string]model.Answer, error) {
	rows, _, err := csvtable.Read(in, refHeading, "what")
	if err != nil {
		return nil, err
	}
	answers := map[string]model.Answer{}
	for _, row := range rows {
		tags, hashes, isRow := strings.Cut(row[refHeading], model.SeenPrefix)
		ref, marks, _ := strings.Cut(tags, "/")
		mark, cellMarks, _ := strings.Cut(marks, "/")
		switch first, split := answers[ref]; {
		case ref == "":
		case !split:
			answer := answerIn(row).Since(mark)
			answer.Guessed = classify.UneditedGuesses(answer, cellMarks)
			if isRow {
				answer.Seen = model.SeenList(model.SeenPrefix + hashes)
			}
			answers[ref] = answer
		case len(first.Parts()) == model.MaxParts:
			return nil, problem.Refuse(problem.ClassBad, "bad-table", "use fewer rows", "the plan splits a line into more than %d parts", model.MaxParts)
		default:
			answers[ref] = first.And(answerIn(row))
		}
	}
	return answers, nil
}

// answerHeadings are the column headings for an answer's fields.
var answerHeadings = []string{"what", "who", "account", "fund", "category", "settles"}

// answerIn parses an answer from a table row.
func answerIn(row map[string]string) (a model.Answer) {
	for i, field := range a.Fields() {
		*field = row[answerHeadings[i]]
	}
	a.Amount = row["amount"]
	a.What = strings.ToLower(a.What)
	return a
}
