package classify

import (
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/model"
)

// A guess is never silent. This file finds the guesses in the rows that the adapter produces, and gives each
// a warning. Those that can put money into the wrong place also get a treasury.Guess, unless the book's check
// lists them already.

// Reasons for a treasury.Guess. The vault and the backlog store them, so they name nobody.
const (
	ruledByPlan     = "it follows a rule that was learned from a plan"
	copiesEditedRow = "its row was incomplete, so it is booked like a similar row that was edited"
	mergesOnGuess   = "it is taken for an entry that has its amount, but not its name"
	mayRepeatEntry  = "it is a new entry, although the book has one with its amount"
	mayPayDebt      = "it settles no debt, although it has the amount of some"
	mayPayPart      = "it is approved as new spending, although its payee has open debts. If it pays one, change its account to the debt's"
	severalDebtsFit = "several debts have its amount, and it settles the oldest"
	paysNamesake    = "it settles a debt whose name differs in a first name or a title"
	unlikeHistory   = "its payee's earlier entries have another kind or account"
	mayBeTransfer   = "it is booked as a gift or a payment, but may be a transfer between your accounts"

	reopensInvoice    = "it is taken for a bounced payment, and opens its invoice again"
	precedesPurchases = "it pays a card's bill before the card's purchases are booked, so check its funds"
)

const copiesHistory = "it copies a name, an account, a fund or a category from its payee's earlier entries"

// noteMerge adds a task if an unedited row merges a line with entries that only their amount supports.
func (c *Classifier) noteMerge(l *model.Line, given model.Answer, d *Decision) {
	if !given.IsUnchanged() || l.Twin.Grade == model.Unrelated || l.Twin.Grade >= model.Exact || l.Batch != nil {
		return
	}
	lacksName := l.Party() == "" && !l.Twin.Found[0].Crosses
	if l.Twin.Grade == model.Doubtful || lacksName {
		d.addTask(mergesOnGuess)
	}
}

// noteGuesses adds the warnings and the task for an unedited row that adds its line to the book.
func (c *Classifier) noteGuesses(l *model.Line, d *Decision) {
	if l.Twin.Grade != model.Unrelated && !l.Twin.Certain() {
		d.addTask(mayRepeatEntry)
	}

	debt := c.Debts.Named(d.Answer)
	switch {
	case c.returnsPayment(d.Answer):
		d.addTask(reopensInvoice)
	case d.Answer.IsSplit():
	case debt != nil:
		c.noteDebtGuess(l, d, debt)
	case d.What == model.AsTransfer:
		if _, shares, _ := c.TransferShares(l, &d.Outcome); l.IsPayout() && len(shares) > 1 {
			d.Warn("it is a payout from one fund, although the account holds several")
		}
	case d.Settles != "":
		c.noteApprovedPart(l, d)
	case isNewMoney(d.Answer) && c.hasOwnRule(l):
		c.noteRuledDebts(l, d)
	case isNewMoney(d.Answer):
		c.noteUnpaidDebts(l, d)
		c.noteTransfer(l, d)
		c.noteHistory(l, d)
	}

	if d.What == model.AsPayment && d.Category == "" && l.Category != "" && !c.hasRuleFor(l, fieldCategory) {
		d.Warn("the file's category stays private, because its row does not have it")
	}
}

// returnsPayment reports whether an answer refunds the payment of a debt.
func (c *Classifier) returnsPayment(a model.Answer) bool {
	if a.What != model.AsRefund {
		return false
	}
	e, _ := c.EntryByRef(a.Settles)
	return e != nil && e.PaysDebt
}

// noteDebtGuess handles a line that settles a debt although nobody has compared them.
func (c *Classifier) noteDebtGuess(l *model.Line, d *Decision, o *model.Debt) {
	isExact := model.GradeName(o.Who, l, d.Who) == model.Exact
	namesOtherFund := c.mentions(l).contradicts(o.Fund)
	hasRival := slices.ContainsFunc(c.Debts.ByAmount[l.Size()], func(other *model.Debt) bool {
		mayBePayees := l.Party() == "" || model.GradeName(other.Who, l, d.Who) >= model.Likely
		return other != o && other.IsOpenFor(l) && other.IsDueBy(l) && mayBePayees
	})

	switch {
	case o.Date > l.Date: // The book's check lists this case and the next.
		d.Warn(paysLaterDebt)
	case model.NamesOtherPayee(o.Who, &books.PrivateDetails{Who: d.Who, Text: l.Text}):
		d.Warn(inexactMatch)
	case d.Who == l.Party() && isNamesake(l.Party(), o.Who):
		d.addTask(paysNamesake)
	case namesOtherFund && isExact:
		d.Warn(otherFund)
	case namesOtherFund:
		d.addTask(otherFund)
	case hasRival && !isExact:
		d.addTask(severalDebtsFit)
	}
}

// courtesyTitles are the folded forms of address that tell two people with the same name apart.
var courtesyTitles = []banktext.Phrase{" mr ", " mrs ms miss "}

// isNamesake reports whether the bank's name for a payee may be that of somebody else than a creditor, as
// with Mary Ann Lee and Ann Lee, or Mr B Jones and Mrs B Jones.
func isNamesake(party, creditor string) bool {
	if party == "" || creditor == "" {
		return false
	}
	titleOf := func(name string) int {
		words := banktext.PhraseOf(name).Words()
		hasTitle := func(forms banktext.Phrase) bool { return slices.ContainsFunc(words, forms.HasWord) }
		if hasTitle(courtesyTitles[0]) == hasTitle(courtesyTitles[1]) { // It has no title, or is that of a couple.
			return -1
		}
		return slices.IndexFunc(courtesyTitles, hasTitle)
	}
	ours, theirs := titleOf(creditor), titleOf(party)
	hasOtherTitle := ours >= 0 && theirs >= 0 && ours != theirs
	return hasOtherTitle || (banktext.NameWords(party).HasWords(banktext.NameWords(creditor)) && startsWithOtherName(party, creditor))
}

// noteApprovedPart adds a task if a line is approved new spending, and may be a part payment of its payee's debts.
func (c *Classifier) noteApprovedPart(l *model.Line, d *Decision) {
	p := c.ApprovedNamed(d.Settles)
	if p == nil || l.PaysNoDebt || c.isDebtAccount(p.Moves[0].To) {
		return
	}
	if !model.ExceedsAll(l, c.Debts.OfEither(l, d.Who, l.PaidTo(p.Payee))) {
		d.addTask(mayPayPart)
	}
}

// noteUnpaidDebts handles new spending or income that a review would have offered debts for.
func (c *Classifier) noteUnpaidDebts(l *model.Line, d *Decision) {
	if l.Distinct {
		return
	}
	debts := withGuessed(c.PossibleDebts(l, c.Debts), c.Debts.Guessed.OfPayee(l, d.Who))
	if model.DebtsAddingUpTo(debts, l.Size()) != nil {
		d.addTask(mayPayDebt)
	} else if len(debts) > 0 {
		d.Warn("it settles none of its payee's debts, which is only a guess. If it pays one, amend the entry")
	}
}

// noteRuledDebts adds a task if a row follows a rule although the line adds up to its payee's debts. Only
// plans of 0.7.0 have such rows.
func (c *Classifier) noteRuledDebts(l *model.Line, d *Decision) {
	isInexact := func(o *model.Debt) bool { return model.GradeName(o.Who, l, d.Who) != model.Exact }
	debts := slices.DeleteFunc(c.Debts.OfPayee(l, d.Who), isInexact)
	if !l.Distinct && model.DebtsAddingUpTo(debts, l.Size()) != nil {
		d.addTask(mayPayDebt)
	}
}

// noteTransfer adds a task if a review would have taken a gift or a payment for a transfer.
func (c *Classifier) noteTransfer(l *model.Line, d *Decision) {
	if l.Distinct || len(c.Others) == 0 || (c.IsCard() && l.Units < 0) {
		return
	}
	mayBeEnd := func(end model.OtherEnd) bool {
		return c.mayPair(l, d, end) && c.gradeEnd(l, d, end, false) != model.Unrelated
	}
	if isTopUp(l) || slices.ContainsFunc(c.OtherEnds(l, false), mayBeEnd) {
		d.addTask(mayBeTransfer)
	}
}

// noteHistory compares a gift or a payment with its payee's earlier entries.
func (c *Classifier) noteHistory(l *model.Line, d *Decision) {
	if !c.in.Review {
		return
	}
	learned, entries := c.history.learnPayees(c.Account).suggest(l)
	if entries == 0 {
		return
	}

	differs := learned.What != d.What || learned.Account != d.Account
	if learned.What != "" && differs && defaultAccount(l.Source, d.What) == "" {
		d.addTask(unlikeHistory)
	}

	copiesFund := d.Fund == learned.Fund && d.Fund != c.usualFund(l)
	copiesCategory := d.Category == learned.Category && d.Category != l.Source.Category
	copiesName := d.Who == learned.Who && d.Who != l.Party()
	if copiesFund || copiesCategory || copiesName {
		d.Warn(copiesHistory)
	}
}

// isDebtAccount reports whether the account with a label holds bills, invoices or loans.
func (c *Classifier) isDebtAccount(label string) bool {
	a := c.ByLabel[model.AccountKey{Label: label, Asset: c.Account.Asset}]
	return a != nil && (a.Class == book.Liability || a.Class == book.Receivable)
}
