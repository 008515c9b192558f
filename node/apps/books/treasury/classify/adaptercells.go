package classify

import (
	"cmp"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/model"
)

// A script may write a file's plan without naming accounts, a fund or a category, and name them only when it
// books the plan. So a plan with guesses leaves the cells empty that nothing has decided, and the adapter
// fills them. Release 0.8.0 filled them in when it wrote the plan, and marked them in the row's reference.

const optionsReplaceGuess = "this command's account, fund or category replaces the one that the plan guessed"

// undecidedCells returns the cells that only a default or the payee's earlier entries can fill. It must be
// called before [Classifier.applyHistory].
func (c *Classifier) undecidedCells(l *model.Line, d *Decision) model.GuessedCells {
	if d.Answer.IsSplit() || !c.in.FilePlan {
		return model.GuessedCells{}
	}
	ruled := c.applyRules(c.withPlanRules(), l)
	return model.GuessedCells{
		Account:  d.Account == "" && ruled.Account == "",
		Fund:     !d.fundChosen && l.Source.Fund == "" && ruled.Fund == "" && len(c.Funds) > 1,
		Category: d.Category == "" && ruled.Category == "",
	}
}

// ClearGuessedCells returns an answer without these cells.
func ClearGuessedCells(g model.GuessedCells, a model.Answer) model.Answer {
	if a.IsSplit() || !a.NeedsFund() {
		return a
	}
	if g.Account {
		a.Account = ""
	}
	if g.Fund {
		a.Fund = ""
	}
	if g.Category && a.What == model.AsPayment {
		a.Category = ""
	}
	return a
}

// DescribeGuessedCells says what booking will put into the cells that [ClearGuessedCells] removes from an answer.
func DescribeGuessedCells(g model.GuessedCells, a model.Answer) []string {
	cleared := ClearGuessedCells(g, a)
	var values []string
	for i, cell := range a.Fields() {
		if *cell != *cleared.Fields()[i] {
			values = append(values, *cell)
		}
	}
	if values == nil {
		return nil
	}
	return []string{"its empty cells follow the payee's earlier entries, or else default to " + strings.Join(values, ", ")}
}

// UneditedGuesses returns the cells of a row of release 0.8.0 that still have the hashes in marks, which is
// "ACCOUNT/FUND/CATEGORY".
func UneditedGuesses(row model.Answer, marks string) model.GuessedCells {
	account, rest, _ := strings.Cut(marks, "/")
	fund, category, _ := strings.Cut(rest, "/")

	isUnedited := func(cell, mark string) bool { return mark != "" && mark == cellMark(cell) }
	return model.GuessedCells{
		Account:  isUnedited(row.Account, account),
		Fund:     isUnedited(row.Fund, fund),
		Category: isUnedited(row.Category, category),
	}
}

// cellMark returns a short hash of a cell, or "" if the cell is empty.
func cellMark(text string) string {
	if text == "" {
		return ""
	}
	return model.ShortHash(text)[:8]
}

// withoutReplacedCells empties each marked cell that differs from the import's option for it, so that
// [Classifier.complete] fills the cell from that option. It reports whether it has emptied any.
func (in *Options) withoutReplacedCells(a model.Answer) (_ model.Answer, replaced bool) {
	if a.IsSplit() { // Options never replace the cells of a split line.
		return a, false
	}
	empty := func(cell *string, option string) {
		if option != "" && !strings.EqualFold(*cell, option) {
			*cell = ""
			replaced = true
		}
	}

	options := bankfeed.Source{From: in.From, To: in.To}
	if a.Guessed.Fund && a.NeedsFund() {
		empty(&a.Fund, in.Fund)
	}
	if a.Guessed.Category && a.What == model.AsPayment {
		empty(&a.Category, in.Category)
	}
	if a.Guessed.Account {
		empty(&a.Account, defaultAccount(&options, a.What))
	}
	return a, replaced
}

// defaultAccount returns the other account that an import names for a kind of line, or "".
func defaultAccount(s *bankfeed.Source, what string) string {
	switch what {
	case model.AsGift:
		return s.From
	case model.AsPayment, model.AsFee:
		return s.To
	}
	return ""
}

// fillFromOptions fills the empty cells of a plan without guesses from the import's options, as release 0.8.0
// did. It leaves a fund empty if the book implies it, or if the line mentions a restricted one.
func (c *Classifier) fillFromOptions(l *model.Line, a model.Answer) model.Answer {
	written := a.Parts()
	parts := c.WithSettledDetails(l, a).Parts()
	for i := range parts {
		part := &parts[i]
		if part.What == model.AsOwed && part.Settles != "" { // The debt decides, and no option.
			*part = written[i]
			continue
		}
		part.Account = cmp.Or(part.Account, defaultAccount(l.Source, part.What))
		if part.What == model.AsPayment {
			part.Category = cmp.Or(part.Category, l.Source.Category)
		}

		if part.Fund != "" || c.in.Fund == "" || !part.NeedsFund() {
			continue
		}
		if !c.impliesFund(l, *part) && !c.mentions(l).restricted() {
			part.Fund = l.Source.Fund
		}
	}
	return parts[0].And(parts[1:]...)
}

// impliesFund reports whether an answer with an empty fund follows its original, a provider's balances or
// what is owed on a card. So does any transfer that needs money which the import's fund may not have.
func (c *Classifier) impliesFund(l *model.Line, a model.Answer) bool {
	if l.FollowsPayment() && c.OriginalOf(l) != nil {
		return true
	}
	if a.What != model.AsTransfer {
		return false
	}
	source, _, total := c.TransferShares(l, &model.Outcome{Answer: a})
	if source == nil {
		return false
	}
	if source.Class == book.Payable || c.IsPayoutOf(source, l) {
		return true
	}
	hasMoney := total >= l.Size() || c.SharesMayGrow(l, source)
	return hasMoney && !c.Covers(source, c.Label(l.Source.Fund), l)
}
