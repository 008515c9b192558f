package treasury

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/banktext"
)

// exactMatch returns the debt that a line settles without a question, or nil. That is the only due debt
// with the line's amount and its payee's full name.
func exactMatch(l *line, alias string, payees []*openDebt) *openDebt {
	equal := slices.DeleteFunc(slices.Clone(payees), func(o *openDebt) bool { return o.Units != l.size() })
	m := best(preferEarlier(equal, l), func(o *openDebt) grade { return gradeName(o.Who, l, alias) })
	if !m.certain() || m.found[0].suggested > 0 {
		return nil
	}
	return m.found[0]
}

// mayBeExpected reports whether a line can settle something: it is not in the book, and nobody has
// rejected a match for it, except one with debts.
func (c *classifier) mayBeExpected(l *line) bool {
	isPlain := l.Kind == bank.KindPayment || l.Kind == bank.KindRefund
	isRejected := l.Distinct && !l.PaysNoDebt
	return isPlain && !isRejected && l.twin.grade == unrelated && !c.asksAboutRepeat(l)
}

// reserveDebts deducts the answered lines from the debts, and then assigns the exact matches. Both
// take precedence over a suggestion for an earlier line. The lines must be sorted by date.
func (c *classifier) reserveDebts(lines []*line) {
	if len(c.debts.lines) == 0 {
		return
	}
	for _, l := range lines {
		a := c.withSettledDetails(l, c.in.Answers[l.ref])
		if a.What == AsLater {
			continue
		}
		amounts, _ := c.partUnits(l, a)
		for i, units := range amounts {
			if o := c.debts.named(a.parts()[i]); o != nil {
				o.Units -= max(units, -units)
			}
		}
	}

	// A line that precedes a debt gets it only if no later line is its payment.
	for _, inAdvance := range []bool{false, true} {
		for _, l := range lines {
			if o := c.exactDebt(l); o != nil && (inAdvance || o.Date <= l.Date) {
				c.debts.exact[l] = o
				o.Units = 0
			}
		}
	}
}

// exactDebt returns the debt that an unanswered line matches exactly, or nil if it has one already.
func (c *classifier) exactDebt(l *line) *openDebt {
	_, answered := c.in.Answers[l.ref]
	isLeftOut := c.in.LeaveRest || l.LeftOut != ""
	if answered || isLeftOut || l.PaysNoDebt || c.debts.exact[l] != nil || !c.mayBeExpected(l) {
		return nil
	}
	ruled := c.applyRules(c.ruleSet, l)
	if ruled.What == AsSkipped {
		return nil
	}
	return exactMatch(l, ruled.Who, c.debts.ofPayee(l, ruled.Who))
}

// matchDebts lets a line settle the debt that matches it exactly. Otherwise it asks about the debts of
// the line's payee, about those with the line's amount, or about those that fit a cut-off name.
func (c *classifier) matchDebts(l *line, d *decision, mentions fundMentions) {
	if c.matchPayeesDebts(l, d) || d.warning == otherAmounts || d.warning == similarPayee {
		return
	}

	isRuled := d.isRuledAsNoDebt()
	sameAmount := slices.Clone(c.debts.byAmount[l.size()])
	if !c.in.Review {
		sameAmount = append(sameAmount, c.debts.mayBeUnpaid(c.debts.guessed.byAmount[l.size()])...)
	}
	sameAmount = slices.DeleteFunc(sameAmount, func(o *openDebt) bool {
		// If both have a name, the names differ. Otherwise the debt would be in payees.
		isOthers := o.Who != "" && l.Party() != ""
		return !o.isOpenFor(l) || o.available() != l.size() || o.isCredit || isOthers || mentions.contradicts(o.Fund)
	})
	if len(sameAmount) > 0 && !isRuled && l.Kind == bank.KindPayment {
		c.askAboutSameAmount(l, d, sameAmount)
	}

	if d.by != ByMatch && !d.overridesDebts() {
		cut := c.debts.ofCutName(l, d.Who)
		hasLastingRule := isRuled && d.rule.Origin != PlanRule
		mustAsk := !hasLastingRule || debtsAddingUpTo(cut, l.size()) != nil
		c.noteSimilarDebts(l, d, cut, c.in.Review && mustAsk)
	}
}

// noteSimilarDebts handles debts whose names only resemble a line's payee. If ask is set, it offers them
// and suggests none. Otherwise it warns of them. It reports whether it has made the line wait.
func (c *classifier) noteSimilarDebts(l *line, d *decision, debts []*openDebt, ask bool) bool {
	if len(debts) == 0 {
		return false
	}
	if !ask {
		d.warning = cmp.Or(d.warning, similarPayee)
		return false
	}

	c.offerDebts(l, d, debts, nil)
	d.ask("some open debts have a similar name, so compare the names and say whether it settles any of them")
	d.doubtAbout(DoubtSettles, "", "")
	d.mayPayNoDebt = debtsAddingUpTo(debts, l.size()) == nil
	return true
}

// overridesDebts reports whether a rule has given a line a kind that takes precedence over its payee's
// debts, as for a loan's instalments.
func (d *decision) overridesDebts() bool {
	return d.What == AsOwed || d.What == AsTransfer || d.What == AsFee
}

// isRuledAsNoDebt reports whether a specific rule books a line as something other than a debt's payment.
func (d *decision) isRuledAsNoDebt() bool {
	return d.What != "" && d.What != AsOwed && !d.rule.catchesAll()
}

// hasNameOfAny reports whether a line has the full name that is on one of some debts.
func (l *line) hasNameOfAny(debts []*openDebt, alias string) bool {
	return slices.ContainsFunc(debts, func(o *openDebt) bool { return gradeName(o.Who, l, alias) == exact })
}

// matchPayeesDebts is the part of matchDebts that looks at the debts of a line's payee. It reports
// whether it has matched the line or made it wait. Otherwise it may set a warning.
func (c *classifier) matchPayeesDebts(l *line, d *decision) bool {
	payees := c.debts.ofPayee(l, d.Who)
	guessed := c.debts.guessed.ofPayee(l, d.Who)
	if o := cmp.Or(c.debts.exact[l], exactMatch(l, d.Who, payees)); o != nil {
		o.Units = 0
		*d = newDecision(debtAnswer(o.OpenDebt, d.Who), ByMatch)
		c.noteDebtGuess(l, d, o)
		return true
	}
	if d.overridesDebts() {
		return false
	}

	// A rule for the line's exact name outweighs debts that have neither that name nor its amount.
	all := withGuessed(payees, guessed)
	isExactRule := d.rule != nil && d.rule.Origin != PlanRule && banktext.PhraseOf(d.rule.Says) == banktext.PhraseOf(l.subject())
	if isExactRule && c.in.Review && !l.hasNameOfAny(all, d.Who) && debtsAddingUpTo(all, l.size()) == nil {
		return c.noteSimilarDebts(l, d, all, false)
	}

	isCovered := d.rule != nil && d.What != ""
	if isCovered && len(all) > 0 && exceedsAll(l, all) {
		d.warning = otherAmounts
		return false
	}
	return c.askAboutDebts(l, d, payees, guessed)
}

// askAboutDebts asks which of a payee's open and guessed debts a line settles. Its result is that of
// [classifier.matchPayeesDebts].
func (c *classifier) askAboutDebts(l *line, d *decision, payees, guessed []*openDebt) bool {
	if mayPayGuessed(l, payees, guessed) {
		if c.in.Review {
			c.askAboutGuessedDebts(l, d, payees, guessed)
			return true
		}
		d.warning = onlyGuessed // scripts rely on such a line being booked
		payees = withGuessed(payees, c.debts.mayBeUnpaid(guessed))
	}
	if len(payees) > 0 {
		c.askAboutPayeesDebts(l, d, payees)
	}
	return d.by == ByMatch
}

const onlyGuessed = "it may settle a debt of its payee that reports only guess to be paid"

// withGuessed joins open debts with guessed ones. A debt that is in both lists keeps its guessed amount,
// which is the larger.
func withGuessed(open, guessed []*openDebt) []*openDebt {
	isGuessed := func(o *openDebt) bool {
		return slices.ContainsFunc(guessed, func(g *openDebt) bool { return g.Ref == o.Ref })
	}
	return append(slices.DeleteFunc(slices.Clone(open), isGuessed), guessed...)
}

// mayPayGuessed reports whether a line's amount fits the guessed debts of its payee better than the
// open ones. A guessed debt counts as paid only because reports guess so; see [debtIndex].
func mayPayGuessed(l *line, open, guessed []*openDebt) bool {
	if len(guessed) == 0 || debtsAddingUpTo(open, l.size()) != nil {
		return false
	}
	covers := func(o *openDebt) bool { return o.Units >= l.size() }
	isPartPayment := slices.ContainsFunc(guessed, covers) && !slices.ContainsFunc(open, covers)
	return isPartPayment || debtsAddingUpTo(slices.Concat(guessed, open), l.size()) != nil
}

// askAboutGuessedDebts offers a payee's debts, including those that reports only guess to be paid.
// It suggests none, because the guess may be right.
func (c *classifier) askAboutGuessedDebts(l *line, d *decision, open, guessed []*openDebt) {
	c.offerDebts(l, d, withGuessed(open, guessed), nil)
	d.ask(onlyGuessed)
	d.doubtAbout(DoubtSettles, "", "")
}

const onlyLaterDebts = "the debts that it may settle are dated after it, so say whether it pays one in advance"

// askAboutPayeesDebts offers a payee's debts, and suggests the earlier ones that explain the line's
// amount.
func (c *classifier) askAboutPayeesDebts(l *line, d *decision, debts []*openDebt) {
	earlier := slices.DeleteFunc(slices.Clone(debts), func(o *openDebt) bool { return o.Date > l.Date || o.available() <= 0 })
	chosen := debtsAddingUpTo(earlier, l.size())
	hasAmount := func(o *openDebt) bool { return o.Units == l.size() }
	if chosen == nil {
		earlier = slices.DeleteFunc(slices.Clone(debts), func(o *openDebt) bool { return !o.isDueBy(l) || o.available() != l.size() })
		chosen = debtsAddingUpTo(earlier, l.size())
	}
	followsRule := !c.in.Review && d.isRuledAsNoDebt() && !l.hasNameOfAny(chosen, d.Who)

	switch {
	case chosen != nil && followsRule:
		d.warning = similarPayee
		return
	case len(chosen) == 1:
		fits := slices.DeleteFunc(slices.Clone(earlier), func(o *openDebt) bool { return o.available() != l.size() })
		if c.assumeDebt(l, d, fits) {
			return
		}
		c.offerDebts(l, d, debts, chosen)
		d.ask("its payee and amount suggest which bill, invoice or loan it settles")
	case len(chosen) > 1:
		c.offerDebts(l, d, debts, chosen)
		d.ask("it adds up to several of its payee's debts, so confirm its parts")
	case slices.ContainsFunc(debts, func(o *openDebt) bool { return o.Date > l.Date && hasAmount(o) }):
		c.offerDebts(l, d, debts, nil)
		d.ask(onlyLaterDebts)
	default:
		c.assumeNoDebt(l, d, debts, "its payee has open debts, so say whether it settles any of them", otherAmounts)
		return
	}
	d.doubtAbout(DoubtSettles, d.Settles, "")
}

// askAboutSameAmount offers debts that share only their amount with a line.
func (c *classifier) askAboutSameAmount(l *line, d *decision, debts []*openDebt) {
	isDue := func(o *openDebt) bool { return o.isDueBy(l) }
	mayBePayees := func(o *openDebt) bool {
		isRuled := d.What == AsOwed && d.Account == o.Account
		return isRuled || l.said.Has(banktext.PhraseOf(o.Ref)) || !namesOtherPayee(o.Who, &books.PrivateDetails{Text: l.Text})
	}
	fits := preferEarlier(slices.DeleteFunc(slices.Clone(debts), func(o *openDebt) bool { return !mayBePayees(o) }), l)
	const lacksName = "it has the amount of a debt, but not its payee's name, so say whether it settles that debt"

	switch {
	case len(fits) > 0:
		if c.assumeDebt(l, d, fits) {
			return
		}
		c.offerDebts(l, d, debts, fits[:1])
		d.ask(onlyAmount)
	case len(debts) > 1 && !slices.ContainsFunc(debts, mayBePayees): // A common amount is no evidence.
		c.assumeNoDebt(l, d, debts, lacksName, otherPayees)
		return
	case len(debts) == 1 && isDue(debts[0]):
		if c.assumeDebt(l, d, debts) {
			return
		}
		c.offerDebts(l, d, debts, nil)
		d.ask(lacksName)
		d.guessDebt(debts[0])
	case slices.ContainsFunc(debts, isDue):
		c.offerDebts(l, d, debts, nil)
		d.ask(lacksName)
	default:
		c.offerDebts(l, d, debts, nil)
		d.ask(onlyLaterDebts)
	}
	d.doubtAbout(DoubtSettles, d.Settles, "")
}

// maxOffered bounds the debts that are offered for one line.
const maxOffered = MaxParts - 1

// offerDebts replaces a decision with the offer of some debts, and suggests settling the chosen ones.
func (c *classifier) offerDebts(l *line, d *decision, offered, chosen []*openDebt) {
	*d = newDecision(Answer{Who: d.Who}, ByMatch)
	for _, o := range offered[:min(len(offered), maxOffered)] {
		shown := o.OpenDebt
		shown.Amount = c.account.Asset.Text(o.Units)
		d.debts = append(d.debts, shown)
	}

	var shares []OpenDebt
	for _, o := range chosen {
		share := o.OpenDebt
		share.Units = min(o.available(), l.size())
		o.suggested += share.Units
		shares = append(shares, share)
	}
	if shares != nil {
		d.Answer = settling(shares, l.Units, c.account.Asset, d.Who)
	}
}

// settling returns the answer that pays some debts in order, with one part for each. If the line has
// more money than they need, a further part becomes the payee's credit.
func settling(debts []OpenDebt, units int64, asset book.Asset, who string) Answer {
	rest := max(units, -units)
	sign := units / rest
	var parts []Answer
	for _, o := range debts {
		if share := min(o.Units, rest); share > 0 {
			part := debtAnswer(o, who)
			part.Amount = asset.Text(sign * share)
			parts = append(parts, part)
			rest -= share
		}
	}

	if rest > 0 {
		last := debts[len(debts)-1]
		credit := debtAnswer(last, cmp.Or(who, last.Who))
		credit.Settles = books.NoDebt
		credit.Amount = asset.Text(sign * rest)
		parts = append(parts, credit)
	}
	return parts[0].And(parts[1:]...)
}

// debtsAddingUpTo returns debts whose available amounts add up to units, or nil. It prefers a single
// debt, and then the oldest ones.
func debtsAddingUpTo(debts []*openDebt, units int64) []*openDebt {
	if at := slices.IndexFunc(debts, func(o *openDebt) bool { return o.available() == units }); at >= 0 {
		return debts[at : at+1]
	}

	var sum int64
	for i, o := range debts[:min(len(debts), maxOffered)] {
		if sum += o.available(); sum == units {
			return debts[:i+1]
		}
	}

	return subsetAddingUpTo(debts, (*openDebt).available, units)
}
