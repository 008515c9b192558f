package treasury

import (
	"cmp"
	"strings"

	"pyvnode/node/apps/books/treasury/bankfeed"
)

// A script may write a file's plan without naming accounts, a fund or a category, and name them only when it
// books the plan. So a plan with guesses leaves the cells empty that nothing has decided, and the adapter
// fills them. Release 0.8.0 filled them in when it wrote the plan, and marked them in the row's reference.

const optionsReplaceGuess = "this command's account, fund or category replaces the one that the plan guessed"

// guessedCells lists the cells of a plan's row that no option, rule or match has decided.
type guessedCells struct{ account, fund, category bool }

// undecidedCells returns the cells that only a default or the payee's earlier entries can fill. It must be
// called before [classifier.applyHistory].
func (c *classifier) undecidedCells(l *line, d *decision) guessedCells {
	if d.isSplit() || !c.in.FilePlan {
		return guessedCells{}
	}
	ruled := c.applyRules(c.withPlanRules(), l)
	return guessedCells{
		account:  d.Account == "" && ruled.Account == "",
		fund:     !d.fundChosen && l.Source.Fund == "" && ruled.Fund == "" && len(c.funds) > 1,
		category: d.Category == "" && ruled.Category == "",
	}
}

// clear returns an answer without these cells.
func (g guessedCells) clear(a Answer) Answer {
	if a.isSplit() || !a.needsFund() {
		return a
	}
	if g.account {
		a.Account = ""
	}
	if g.fund {
		a.Fund = ""
	}
	if g.category && a.What == AsPayment {
		a.Category = ""
	}
	return a
}

// notes says what booking will put into the cells that clear removes from an answer.
func (g guessedCells) notes(a Answer) []string {
	cleared := g.clear(a)
	var values []string
	for i, cell := range a.fields() {
		if *cell != *cleared.fields()[i] {
			values = append(values, *cell)
		}
	}
	if values == nil {
		return nil
	}
	return []string{"its empty cells default to " + strings.Join(values, ", ")}
}

// uneditedGuesses returns the cells of a row of release 0.8.0 that still have the hashes in marks, which is
// "ACCOUNT/FUND/CATEGORY".
func uneditedGuesses(row Answer, marks string) guessedCells {
	account, rest, _ := strings.Cut(marks, "/")
	fund, category, _ := strings.Cut(rest, "/")

	isUnedited := func(cell, mark string) bool { return mark != "" && mark == cellMark(cell) }
	return guessedCells{
		account:  isUnedited(row.Account, account),
		fund:     isUnedited(row.Fund, fund),
		category: isUnedited(row.Category, category),
	}
}

// cellMark returns a short hash of a cell, or "" if the cell is empty.
func cellMark(text string) string {
	if text == "" {
		return ""
	}
	return shortHash(text)[:8]
}

// withoutReplacedCells empties each marked cell that differs from the import's option for it, so that
// [classifier.complete] fills the cell from that option. It reports whether it has emptied any.
func (in *runOptions) withoutReplacedCells(a Answer) (_ Answer, replaced bool) {
	if a.isSplit() { // Options never replace the cells of a split line.
		return a, false
	}
	empty := func(cell *string, option string) {
		if option != "" && !strings.EqualFold(*cell, option) {
			*cell = ""
			replaced = true
		}
	}

	options := bankfeed.Source{From: in.From, To: in.To}
	if a.guessedCellsOf().fund && a.needsFund() {
		empty(&a.Fund, in.Fund)
	}
	if a.guessedCellsOf().category && a.What == AsPayment {
		empty(&a.Category, in.Category)
	}
	if a.guessedCellsOf().account {
		empty(&a.Account, defaultAccount(&options, a.What))
	}
	return a, replaced
}

// defaultAccount returns the other account that an import names for a kind of line, or "".
func defaultAccount(s *bankfeed.Source, what string) string {
	switch what {
	case AsGift:
		return s.From
	case AsPayment, AsFee:
		return s.To
	}
	return ""
}

// fillFromOptions fills the empty cells of a plan without guesses from the import's options, as release 0.8.0
// did. It leaves a fund empty if the book implies it, or if the line mentions a restricted one.
func (c *classifier) fillFromOptions(l *line, a Answer) Answer {
	written := a.parts()
	parts := c.withSettledDetails(l, a).parts()
	for i := range parts {
		part := &parts[i]
		if part.What == AsOwed && part.Settles != "" { // The debt decides, and no option.
			*part = written[i]
			continue
		}
		part.Account = cmp.Or(part.Account, defaultAccount(l.Source, part.What))
		if part.What == AsPayment {
			part.Category = cmp.Or(part.Category, l.Source.Category)
		}

		if part.Fund != "" || c.in.Fund == "" || !part.needsFund() {
			continue
		}
		if !c.impliesFund(l, *part) && !c.mentions(l).restricted() {
			part.Fund = l.Source.Fund
		}
	}
	return parts[0].And(parts[1:]...)
}
