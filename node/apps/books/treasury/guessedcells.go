package treasury

import "strings"

// A script may write a plan without naming accounts, a fund or a category, and name them only when it books
// the plan. A plan with guesses has filled in those cells by then. It therefore marks them in the row's
// reference, so that the options can still replace the cells that nobody has edited.

const optionsReplaceGuess = "this command's account, fund or category replaces the one that the plan guessed"

// guessedCells lists the cells of a plan's row that no option, rule or match has decided.
type guessedCells struct{ account, fund, category bool }

// undecidedCells returns the cells that only a default or the payee's earlier entries can fill. It must be
// called before [classifier.applyHistory].
func (c *classifier) undecidedCells(l *line, d *decision) guessedCells {
	if d.more != nil {
		return guessedCells{}
	}
	ruled := c.applyRules(c.withPlanRules(), l)
	return guessedCells{
		account:  d.Account == "" && ruled.Account == "",
		fund:     !d.fundChosen && l.Source.Fund == "" && ruled.Fund == "",
		category: d.Category == "" && ruled.Category == "",
	}
}

// marks returns the suffix for the reference of a row, as "/ACCOUNT/FUND/CATEGORY". Each part is the hash of
// a guessed cell, or empty. A row without guessed cells has no suffix.
func (g guessedCells) marks(row Answer) string {
	mark := func(guessed bool, cell string) string {
		if !guessed {
			return "/"
		}
		return "/" + cellMark(cell)
	}
	return strings.TrimRight(mark(g.account, row.Account)+mark(g.fund, row.Fund)+mark(g.category, row.Category), "/")
}

// uneditedGuesses returns the cells of a row that still have the hashes in marks, which is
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

// answersWithOptions returns the import's answers. It empties each guessed cell that differs from the
// import's option for it, so that [classifier.complete] fills the cell from that option.
func (in *Importing) answersWithOptions() map[string]Answer {
	if len(in.Answers) == 0 {
		return in.Answers
	}

	answers := make(map[string]Answer, len(in.Answers))
	for ref, a := range in.Answers {
		emptied := a
		if a.more == nil { // Options never replace the cells of a split line.
			in.emptyReplacedCells(&emptied)
		}
		if a.isUnchanged() { // An option is no edit, so it must not teach a rule.
			emptied.since = emptied.mark()
		}
		answers[ref] = emptied
	}
	return answers
}

func (in *Importing) emptyReplacedCells(row *Answer) {
	empty := func(cell *string, option string) {
		if option != "" && !strings.EqualFold(*cell, option) {
			*cell = ""
			row.replaced = true
		}
	}

	if row.guessed.fund && row.needsFund() {
		empty(&row.Fund, in.Fund)
	}
	if row.guessed.category && row.What == AsPayment {
		empty(&row.Category, in.Category)
	}
	if row.guessed.account {
		empty(&row.Account, in.accountFor(row.What))
	}
}

// accountFor returns the other account that the import names for a kind of line, or "".
func (in *Importing) accountFor(what string) string {
	switch what {
	case AsGift:
		return in.From
	case AsPayment, AsFee:
		return in.To
	}
	return ""
}
