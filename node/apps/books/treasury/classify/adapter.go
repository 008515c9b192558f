package classify

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/treasury/model"
)

// The adapter serves the ways of answering that are older than rows with a [model.SeenList]: plans with guesses,
// accepted groups, and [Options.Answers]. It turns their answers into rows, so that scripts book what they
// always did. It is frozen: TestOldImports in cmd/pyvnode/e2e has its results, and it gets no new features.
//
// Apart from the learning of rules, only the adapter reads an answer's mark. The mark says whether the
// answer is still the one that was suggested.

// adapt turns an answer without a [model.SeenList] into a row. The row has seen everything, except a certain
// match that its mark does not show.
func (c *Classifier) adapt(l *model.Line, given model.Answer) (Decision, model.Sight) {
	d := NewDecision(given.WithoutTags(), model.ByPerson)
	seen := model.SeesAll
	switch {
	case given.What == model.AsSkipped && c.mergesStrangers(l, given):
		d = c.decide(l, c.ruleSet)
	case given.What == model.AsSkipped:
		c.noteMerge(l, given, &d)
	case l.IsBookedTransfer(given):
	case l.Twin.Certain() && !mayHaveShownMatch(given, l.Party(), given.Who, c.applyRules(c.ruleSet, l).Who):
		seen.AllEntries = false
	case given.IsUnchanged():
		d = c.adaptUnedited(l, given)
	default:
		l.Repeats = "" // The user says that it is a separate payment.
		d = c.completeRow(l, given)
	}
	return d, seen
}

// mayHaveShownMatch reports whether the answer replaces the suggestion to skip a line that has one of some
// names, or has no mark that could tell.
func mayHaveShownMatch(a model.Answer, names ...string) bool {
	return a.ShownMark == "" || slices.ContainsFunc(names, func(who string) bool {
		skip := model.Answer{What: model.AsSkipped, Who: who}
		return a.ShownMark == skip.Mark()
	})
}

// mergesStrangers reports whether an unedited row takes a line for an entry with an unrelated name, as the
// plans of 0.7.0 do.
func (c *Classifier) mergesStrangers(l *model.Line, given model.Answer) bool {
	isDoubtful := l.Twin.Grade == model.Doubtful && l.Batch == nil
	return isDoubtful && given.IsUnchanged() && l.Party() != "" && !c.twinSharesWord(l)
}

// MayBeDecided reports whether the classifier may decide a line whose answer is empty.
func MayBeDecided(a model.Answer) bool { return a.Seen == "" && a.IsUnchanged() }

// adaptUnedited returns the row for a suggestion that nobody has changed. If that is incomplete, it does not
// count as an answer, and the line is decided with the rules that the edited rows have taught.
func (c *Classifier) adaptUnedited(l *model.Line, given model.Answer) Decision {
	if why := c.needsPerson(l, given); why != "" {
		d := c.decide(l, c.ruleSet)
		d.Ask(why)
		return d
	}
	if c.lacksCell(l, given) && c.hasLesson(l) {
		d := c.decide(l, c.taught)
		d.Warning = ""
		d.task = ""
		d.addTask(copiesEditedRow)
		return d
	}

	d := c.completeRow(l, given)
	isIncomplete := (d.Why != "" && d.Doubt != model.DoubtFollows) || d.Answer.Check(l.Units) != ""
	if !given.IsSplit() && isIncomplete {
		return c.decide(l, c.taught)
	}

	// Nobody has chosen this fund, so the fee must keep to its terms.
	if d.What == model.AsFee {
		d.By = model.ByRule
	}
	c.noteGuesses(l, &d)

	// Scripts read from the report which rule is behind a row.
	if ruled := c.applyRules(c.taught, l); ruled.What == d.What {
		d.rule = ruled.rule
	}
	return d
}

// needsPerson returns why an unedited suggestion cannot stand, or "". Plans of today have none of these
// suggestions, but those of earlier releases do, and so do plans that the book has outdated.
func (c *Classifier) needsPerson(l *model.Line, a model.Answer) (why string) {
	debt := c.Debts.Named(a)
	switch {
	case c.twinSharesWord(l):
		return "the book has an entry with its amount and a similar name"
	case debt != nil && !debt.IsDueBy(l), a.What == model.AsOwed && a.Settles == "" && c.hasOnlyLaterDebts(l, a):
		return onlyLaterDebts
	case !isNewMoney(a) || l.PaysNoDebt:
		return ""
	}

	if model.DebtsAddingUpTo(c.Debts.OfCutName(l, a.Who), l.Size()) != nil && !c.hasOwnRule(l) {
		return "it adds up to some debts that have a similar name"
	}
	return ""
}

// hasOnlyLaterDebts reports whether a line's payee has debts, and all of them are dated well after it.
func (c *Classifier) hasOnlyLaterDebts(l *model.Line, a model.Answer) bool {
	debts := c.Debts.OfPayee(l, a.Who)
	return len(debts) > 0 && !slices.ContainsFunc(debts, func(o *model.Debt) bool { return o.IsDueBy(l) })
}

// isNewMoney reports whether an answer is a gift, income or a payment that settles nothing.
func isNewMoney(a model.Answer) bool {
	return !a.IsSplit() && a.Settles == "" && slices.Contains([]string{model.AsGift, model.AsIncome, model.AsPayment}, a.What)
}

// hasOwnRule reports whether a rule for particular lines, even one from a plan, says what a line is.
func (c *Classifier) hasOwnRule(l *model.Line) bool {
	return slices.ContainsFunc(c.withPlanRules().Matching(l), func(r *numberedRule) bool { return r.What != "" && r.isSpecific() })
}

// lacksCell reports whether an answer has an empty account or fund that no option fills.
func (c *Classifier) lacksCell(l *model.Line, a model.Answer) bool {
	if a.IsSplit() || !a.NeedsFund() || (l.FollowsPayment() && c.OriginalOf(l) != nil) {
		return false
	}
	lacksFund := cmp.Or(a.Fund, l.Source.Fund) == "" && len(c.Funds) > 1
	return lacksFund || cmp.Or(a.Account, defaultAccount(l.Source, a.What)) == ""
}

// hasLesson reports whether an edited row of this run says what a line is.
func (c *Classifier) hasLesson(l *model.Line) bool {
	if len(c.isLesson) == 0 {
		return false
	}
	r := c.applyRules(c.taught, l).rule
	return r != nil && c.isLesson[*r.Rule]
}

// completeRow fills in the empty cells of an answer, and those that the other rows have outdated.
func (c *Classifier) completeRow(l *model.Line, given model.Answer) Decision {
	a, replaced := c.in.withoutReplacedCells(given)
	d := NewDecision(c.WithSettledDetails(l, a.WithoutTags()), model.ByPerson)
	if replaced {
		d.Warn(optionsReplaceGuess)
	}

	switch {
	case !d.Answer.IsSplit() && l.FollowsPayment():
		c.adaptFollower(l, given, &d)
	case d.What == model.AsTransfer && c.keepsPlannedFunds(given):
		c.adaptTransfer(l, &d)
	}

	if c.in.ForPlan && given.ShownMark != "" {
		parts := d.Answer.Parts()
		for i := range parts {
			if c.fillFromHistory(l, &parts[i], given.IsUnchanged()) {
				d.Warn(copiesHistory)
			}
		}
		d.Answer = parts[0].And(parts[1:]...)
	}
	if !d.Answer.IsSplit() && d.Answer.NeedsFund() && d.Fund == "" {
		c.fillFund(l, &d)
	}
	c.completeAll(l, &d)
	return d
}

// adaptFollower gives a fee or a hold the fund that its original has now, unless somebody chose another.
func (c *Classifier) adaptFollower(l *model.Line, given model.Answer, d *Decision) {
	lacksFund := cmp.Or(d.Fund, l.Source.Fund) == ""
	followsOriginal := lacksFund || (given.IsUnchanged() && l.Fund == "" && c.applyRules(c.ruleSet, l).Fund == "")
	original := c.OriginalOf(l)
	if !followsOriginal || original == nil || !d.Answer.NeedsFund() {
		return
	}

	d.DependOn(original)
	if original.Fund == "" || original.Fund == d.Fund {
		return
	}
	if d.Fund != "" {
		d.Warn("it has the fund of its original, and not the one in the plan")
	}
	if d.Category == model.FeeCategory(c.Fund(d.Fund)) {
		d.Category = ""
	}
	d.Fund = original.Fund
}

// keepsPlannedFunds reports whether a transfer still has the suggested funds. A spreadsheet may have sorted
// its rows, and the user may have filled in its account.
func (c *Classifier) keepsPlannedFunds(given model.Answer) bool {
	funds := model.LabelsOf(c.Funds)
	parts := given.Parts()
	slices.SortStableFunc(parts, func(a, b model.Answer) int { return slices.Index(funds, a.Fund) - slices.Index(funds, b.Fund) })
	isSuggested := func() bool {
		a := parts[0].And(parts[1:]...)
		return a.Mark() == given.ShownMark
	}
	if isSuggested() {
		return true
	}

	for i := range parts {
		parts[i].Account = ""
	}
	return isSuggested()
}

// adaptTransfer keeps the suggested funds of a transfer, unless one of them now lacks the money.
func (c *Classifier) adaptTransfer(l *model.Line, d *Decision) {
	probe := NewDecision(model.Answer{What: model.AsTransfer, Account: d.Account}, "")
	if c.transferFunds(l, &probe); probe.Doubt == model.DoubtFollows {
		d.Follow(probe.Why)
		return
	}

	source, shares, total := c.TransferShares(l, &d.Outcome)
	isNamed := l.Fund != "" || len(c.mentions(l).funds) > 0 || c.applyRules(c.ruleSet, l).Fund != ""
	if d.Fund == "" || source == nil || isNamed {
		return
	}
	if total < l.Size() || c.ExceededFund(l, d.Answer, shares) == "" {
		c.WarnOfRestrictedMoney(l, &d.Outcome)
		if c.mayBeSpent(l, d, source, shares) {
			d.Warn("earlier payments that waited in " + source.Label + " may have spent this money of " + d.Fund + ", so check its funds")
		}
		return
	}

	from, to := c.TransferEnds(l, &d.Outcome)
	correctsEntry, _ := c.EntryByRef(d.Settles)
	mayBeCovered := source == from && !l.IsPayout() && c.openingMayCover(from, to, d.Fund, l.Date)
	if correctsEntry != nil || mayBeCovered {
		return
	}

	d.Answer = model.Answer{What: model.AsTransfer, Who: d.Who, Account: d.Account, Settles: d.Settles}
	d.Warn("its funds differ from those in the plan, because one of those lacks the money")
}

// mayBeSpent reports whether a transfer's fund has its money only if no waiting payment is that fund's.
func (c *Classifier) mayBeSpent(l *model.Line, d *Decision, source *model.Account, shares map[string]int64) bool {
	fund := c.Label(d.Fund)
	isPaidFromOneFund := source.Class == book.Holding && !d.Answer.IsSplit()
	return isPaidFromOneFund && shares[fund] >= l.Size() && !c.Covers(source, fund, l)
}

// fillFromHistory fills in the cells that a file's plan has left empty, if no option names them and the
// payee's earlier entries agree on them. An edited row gets no category, because the user may want none. It
// reports whether it has filled in any cell.
func (c *Classifier) fillFromHistory(l *model.Line, a *model.Answer, unedited bool) bool {
	if !isNewMoney(*a) && a.What != model.AsFee {
		return false
	}
	lacksAccount := cmp.Or(a.Account, defaultAccount(l.Source, a.What)) == ""
	lacksFund := cmp.Or(a.Fund, l.Source.Fund) == "" && !c.mentions(l).restricted()
	lacksCategory := cmp.Or(a.Category, l.Source.Category) == "" && a.What == model.AsPayment && unedited

	given := *a
	learned, _ := c.history.learnPayees(c.Account).suggest(l)
	if lacksFund && l.Fund == "" {
		a.Fund = learned.Fund
	}
	if lacksAccount && learned.What == a.What {
		a.Account = learned.Account
	}
	if lacksCategory && learned.What == a.What && strings.EqualFold(cmp.Or(a.Account, l.Source.To), learned.Account) {
		a.Category = learned.Category
	}
	return *a != given
}

// fillFund handles an answer without a fund. It leaves the usual fund to [Classifier.completeAll].
func (c *Classifier) fillFund(l *model.Line, d *Decision) {
	if mentions := c.mentions(l); mentions.restricted() {
		d.askFund(mentions)
		return
	}

	if d.What == model.AsTransfer {
		funded := *d
		if !c.namedFundCovers(l, d) {
			c.transferFunds(l, &funded)
		}
		d.Answer = funded.Answer
		c.WarnOfRestrictedMoney(l, &d.Outcome)
	}
	if d.Fund == "" && l.Source.Fund == "" && len(c.Funds) > 1 && c.usualFund(l) != "" {
		d.Warn("nothing names its fund, so it is in the only unrestricted one")
	}
}

// namedFundCovers reports whether a line is a payout in a file's plan, and the import's fund has its money.
func (c *Classifier) namedFundCovers(l *model.Line, d *Decision) bool {
	if !c.in.FilePlan || !l.IsPayout() {
		return false
	}
	_, shares, _ := c.TransferShares(l, &d.Outcome)
	return shares[l.Source.Fund] >= l.Size()
}

// InsistsOnBooking reports whether an answer books its line, although the line was shown as a repeat of the
// feed line with a reference.
func InsistsOnBooking(a model.Answer, l *model.Line, repeated string) bool {
	if a.Seen != "" {
		return a.AddsEntries() && a.Seen.Has(model.SeenEntry, repeated)
	}
	return a.AddsEntries() && mayHaveShownMatch(a, l.Party())
}
