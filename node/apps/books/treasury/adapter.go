package treasury

import (
	"cmp"
	"slices"
	"strings"
)

// The adapter serves the ways of answering that are older than rows with a [seenList]: plans with guesses,
// accepted groups, and [Importing.Answers]. It turns their answers into rows, so that scripts book what they
// always did. It is frozen: TestOldImports in cmd/pyvnode/e2e has its results, and it gets no new features.
//
// Apart from the learning of rules, only the adapter reads an answer's mark. The mark says whether the
// answer is still the one that was suggested.

// adapt turns an answer without a [seenList] into a row. The row has seen everything, except a certain
// match that its mark does not show.
func (c *classifier) adapt(l *line, given Answer) (decision, sight) {
	d := newDecision(given.cells(), ByPerson)
	seen := seesAll
	switch {
	case given.What == AsSkipped && c.mergesStrangers(l, given):
		d = c.decide(l, c.ruleSet)
	case given.What == AsSkipped:
		c.noteMerge(l, given, &d)
	case l.isBookedTransfer(given):
	case l.twin.certain() && !given.mayHaveShownMatch(l.Party(), given.Who, c.applyRules(c.ruleSet, l).Who):
		seen.allEntries = false
	case given.isUnchanged():
		d = c.adaptUnedited(l, given)
	default:
		l.Repeats = "" // The user says that it is a separate payment.
		d = c.completeRow(l, given)
	}
	return d, seen
}

// mayHaveShownMatch reports whether the answer replaces the suggestion to skip a line that has one of some
// names, or has no mark that could tell.
func (a Answer) mayHaveShownMatch(names ...string) bool {
	return a.shownMark() == "" || slices.ContainsFunc(names, func(who string) bool {
		skip := Answer{What: AsSkipped, Who: who}
		return a.shownMark() == skip.mark()
	})
}

// mergesStrangers reports whether an unedited row takes a line for an entry with an unrelated name, as the
// plans of 0.7.0 do.
func (c *classifier) mergesStrangers(l *line, given Answer) bool {
	isDoubtful := l.twin.grade == doubtful && l.Batch == nil
	return isDoubtful && given.isUnchanged() && l.Party() != "" && !c.twinSharesWord(l)
}

// mayBeDecided reports whether the classifier may decide a line whose answer is empty.
func (a Answer) mayBeDecided() bool { return a.seenOf() == "" && a.isUnchanged() }

// adaptUnedited returns the row for a suggestion that nobody has changed. If that is incomplete, it does not
// count as an answer, and the line is decided with the rules that the edited rows have taught.
func (c *classifier) adaptUnedited(l *line, given Answer) decision {
	if why := c.needsPerson(l, given); why != "" {
		d := c.decide(l, c.ruleSet)
		d.ask(why)
		return d
	}
	if c.lacksCell(l, given) && c.hasLesson(l) {
		d := c.decide(l, c.taught)
		d.warning = ""
		d.task = ""
		d.addTask(copiesEditedRow)
		return d
	}

	d := c.completeRow(l, given)
	isIncomplete := (d.why != "" && d.doubt != DoubtFollows) || d.check(l.Units) != ""
	if !given.isSplit() && isIncomplete {
		return c.decide(l, c.taught)
	}

	// Nobody has chosen this fund, so the fee must keep to its terms.
	if d.What == AsFee {
		d.by = ByRule
	}
	c.noteGuesses(l, &d)
	return d
}

// needsPerson returns why an unedited suggestion cannot stand, or "". Plans of today have none of these
// suggestions, but those of earlier releases do, and so do plans that the book has outdated.
func (c *classifier) needsPerson(l *line, a Answer) (why string) {
	debt := c.debts.named(a)
	switch {
	case c.twinSharesWord(l):
		return "the book has an entry with its amount and a similar name"
	case debt != nil && !debt.isDueBy(l), a.What == AsOwed && a.Settles == "" && c.hasOnlyLaterDebts(l, a):
		return onlyLaterDebts
	case !isNewMoney(a) || l.PaysNoDebt:
		return ""
	}

	if debtsAddingUpTo(c.debts.ofCutName(l, a.Who), l.size()) != nil && !c.hasOwnRule(l) {
		return "it adds up to some debts that have a similar name"
	}
	return ""
}

// hasOnlyLaterDebts reports whether a line's payee has debts, and all of them are dated well after it.
func (c *classifier) hasOnlyLaterDebts(l *line, a Answer) bool {
	debts := c.debts.ofPayee(l, a.Who)
	return len(debts) > 0 && !slices.ContainsFunc(debts, func(o *openDebt) bool { return o.isDueBy(l) })
}

// isNewMoney reports whether an answer is a gift, income or a payment that settles nothing.
func isNewMoney(a Answer) bool {
	return !a.isSplit() && a.Settles == "" && slices.Contains([]string{AsGift, AsIncome, AsPayment}, a.What)
}

// hasOwnRule reports whether a rule for particular lines, even one from a plan, says what a line is.
func (c *classifier) hasOwnRule(l *line) bool {
	return slices.ContainsFunc(c.withPlanRules().matching(l), func(r *numberedRule) bool { return r.What != "" && r.isSpecific() })
}

// lacksCell reports whether an answer has an empty account or fund that no option fills.
func (c *classifier) lacksCell(l *line, a Answer) bool {
	if a.isSplit() || !a.needsFund() || (l.followsPayment() && c.originalOf(l) != nil) {
		return false
	}
	lacksFund := cmp.Or(a.Fund, l.Source.Fund) == "" && len(c.funds) > 1
	return lacksFund || cmp.Or(a.Account, defaultAccount(l.Source, a.What)) == ""
}

// hasLesson reports whether an edited row of this run says what a line is.
func (c *classifier) hasLesson(l *line) bool {
	if len(c.isLesson) == 0 {
		return false
	}
	r := c.applyRules(c.taught, l).rule
	return r != nil && c.isLesson[*r.Rule]
}

// completeRow fills in the empty cells of an answer, and those that the other rows have outdated.
func (c *classifier) completeRow(l *line, given Answer) decision {
	a, replaced := c.in.withoutReplacedCells(given)
	d := newDecision(c.withSettledDetails(l, a.cells()), ByPerson)
	if replaced {
		d.warn(optionsReplaceGuess)
	}

	switch {
	case !d.isSplit() && l.followsPayment():
		c.adaptFollower(l, given, &d)
	case d.What == AsTransfer && c.keepsPlannedFunds(given):
		c.adaptTransfer(l, &d)
	}

	if c.in.ForPlan && given.shownMark() != "" {
		parts := d.parts()
		for i := range parts {
			if c.fillFromHistory(l, &parts[i], given.isUnchanged()) {
				d.warn(copiesHistory)
			}
		}
		d.Answer = parts[0].And(parts[1:]...)
	}
	if !d.isSplit() && d.needsFund() && d.Fund == "" {
		c.fillFund(l, &d)
	}
	c.completeAll(l, &d)
	return d
}

// adaptFollower gives a fee or a hold the fund that its original has now, unless somebody chose another.
func (c *classifier) adaptFollower(l *line, given Answer, d *decision) {
	lacksFund := cmp.Or(d.Fund, l.Source.Fund) == ""
	followsOriginal := lacksFund || (given.isUnchanged() && l.Fund == "" && c.applyRules(c.ruleSet, l).Fund == "")
	original := c.originalOf(l)
	if !followsOriginal || original == nil || !d.needsFund() {
		return
	}

	d.dependOn(original)
	if original.fund == "" || original.fund == d.Fund {
		return
	}
	if d.Fund != "" {
		d.warn("it has the fund of its original, and not the one in the plan")
	}
	if d.Category == feeCategory(c.fund(d.Fund)) {
		d.Category = ""
	}
	d.Fund = original.fund
}

// keepsPlannedFunds reports whether a transfer still has the suggested funds. A spreadsheet may have sorted
// its rows, and the user may have filled in its account.
func (c *classifier) keepsPlannedFunds(given Answer) bool {
	funds := labelsOf(c.funds)
	parts := given.parts()
	slices.SortStableFunc(parts, func(a, b Answer) int { return slices.Index(funds, a.Fund) - slices.Index(funds, b.Fund) })
	isSuggested := func() bool {
		a := parts[0].And(parts[1:]...)
		return a.mark() == given.shownMark()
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
func (c *classifier) adaptTransfer(l *line, d *decision) {
	probe := newDecision(Answer{What: AsTransfer, Account: d.Account}, "")
	if c.transferFunds(l, &probe); probe.doubt == DoubtFollows {
		d.follow(probe.why)
		return
	}

	source, shares, total := c.transferShares(l, &d.outcome)
	if d.Fund == "" || source == nil || total < l.size() || c.exceededFund(l, d.Answer, shares) == "" {
		return
	}
	from, to := c.transferEnds(l, &d.outcome)
	correctsEntry, _ := c.entryByRef(d.Settles)
	isNamed := l.Fund != "" || len(c.mentions(l).funds) > 0 || c.applyRules(c.ruleSet, l).Fund != ""
	mayBeCovered := source == from && !l.isPayout() && c.openingMayCover(from, to, d.Fund, l.Date)
	if correctsEntry != nil || isNamed || mayBeCovered {
		return
	}

	d.Answer = Answer{What: AsTransfer, Who: d.Who, Account: d.Account, Settles: d.Settles}
	d.warn("its funds differ from those in the plan, because one of those lacks the money")
}

// fillFromHistory fills in the cells that a file's plan has left empty, if no option names them and the
// payee's earlier entries agree on them. An edited row gets no category, because the user may want none. It
// reports whether it has filled in any cell.
func (c *classifier) fillFromHistory(l *line, a *Answer, unedited bool) bool {
	if !isNewMoney(*a) && a.What != AsFee {
		return false
	}
	lacksAccount := cmp.Or(a.Account, defaultAccount(l.Source, a.What)) == ""
	lacksFund := cmp.Or(a.Fund, l.Source.Fund) == "" && !c.mentions(l).restricted()
	lacksCategory := cmp.Or(a.Category, l.Source.Category) == "" && a.What == AsPayment && unedited

	given := *a
	learned, _ := c.history.learnPayees(c.account).suggest(l)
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

// fillFund handles an answer without a fund. It leaves the usual fund to [classifier.completeAll].
func (c *classifier) fillFund(l *line, d *decision) {
	if mentions := c.mentions(l); mentions.restricted() {
		d.askFund(mentions)
		return
	}

	if d.What == AsTransfer {
		funded := *d
		if !c.namedFundCovers(l, d) {
			c.transferFunds(l, &funded)
		}
		d.Answer = funded.Answer
	}
	if d.Fund == "" && l.Source.Fund == "" && len(c.funds) > 1 && c.usualFund(l) != "" {
		d.warn("nothing names its fund, so it is in the only unrestricted one")
	}
}

// namedFundCovers reports whether a line is a payout in a file's plan, and the import's fund has its money.
func (c *classifier) namedFundCovers(l *line, d *decision) bool {
	if !c.in.FilePlan || !l.isPayout() {
		return false
	}
	_, shares, _ := c.transferShares(l, &d.outcome)
	return shares[l.Source.Fund] >= l.size()
}
