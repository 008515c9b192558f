package classify

import (
	"cmp"
	"slices"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/model"
)

// exactMatch returns the debt that a line settles without a question, or nil. That is the only due debt
// with the line's amount and its payee's full name.
func exactMatch(l *model.Line, alias string, payees []*model.Debt) *model.Debt {
	equal := slices.DeleteFunc(slices.Clone(payees), func(o *model.Debt) bool { return o.Units != l.Size() })
	m := best(model.PreferEarlier(equal, l), func(o *model.Debt) model.Grade { return model.GradeName(o.Who, l, alias) })
	if !m.Certain() || m.Found[0].Suggested > 0 {
		return nil
	}
	return m.Found[0]
}

// mayBeExpected reports whether a line can settle something: it is not in the book, and nobody has
// rejected a match for it, except one with debts.
func (c *Classifier) mayBeExpected(l *model.Line) bool {
	isPlain := l.Kind == bank.KindPayment || l.Kind == bank.KindRefund
	isRejected := l.Distinct && !l.PaysNoDebt
	return isPlain && !isRejected && l.Twin.Grade == model.Unrelated && !c.asksAboutRepeat(l)
}

// reserveDebts deducts the answered lines from the debts, and then assigns the exact matches. Both
// take precedence over a suggestion for an earlier line. The lines must be sorted by date.
func (c *Classifier) reserveDebts(lines []*model.Line) {
	if len(c.Debts.Lines) == 0 {
		return
	}
	for _, l := range lines {
		a := c.WithSettledDetails(l, c.in.Answers[l.Ref])
		if a.What == model.AsLater {
			continue
		}
		amounts, _ := c.PartUnits(l, a)
		for i, units := range amounts {
			if o := c.Debts.Named(a.Parts()[i]); o != nil {
				o.Units -= max(units, -units)
			}
		}
	}

	// A line that precedes a debt gets it only if no later line is its payment.
	for _, inAdvance := range []bool{false, true} {
		for _, l := range lines {
			if o := c.exactDebt(l); o != nil && (inAdvance || o.Date <= l.Date) {
				c.Debts.Exact[l] = o
				o.Units = 0
			}
		}
	}
}

// exactDebt returns the debt that an unanswered line matches exactly, or nil if it has one already.
func (c *Classifier) exactDebt(l *model.Line) *model.Debt {
	_, answered := c.in.Answers[l.Ref]
	isLeftOut := c.in.LeaveRest || l.LeftOut != ""
	if answered || isLeftOut || l.PaysNoDebt || c.Debts.Exact[l] != nil || !c.mayBeExpected(l) {
		return nil
	}
	ruled := c.applyRules(c.ruleSet, l)
	if ruled.What == model.AsSkipped {
		return nil
	}
	return exactMatch(l, ruled.Who, c.Debts.OfPayee(l, ruled.Who))
}

// matchDebts lets a line settle the debt that matches it exactly. Otherwise it asks about the debts of
// the line's payee, about those with the line's amount, or about those that fit a cut-off name.
func (c *Classifier) matchDebts(l *model.Line, d *Decision, mentions fundMentions) {
	if c.matchPayeesDebts(l, d) || d.Warning == otherAmounts || d.Warning == similarPayee {
		return
	}

	isRuled := d.isRuledAsNoDebt()
	sameAmount := slices.Clone(c.Debts.ByAmount[l.Size()])
	if !c.in.Review {
		sameAmount = append(sameAmount, c.Debts.MayBeUnpaid(c.Debts.Guessed.ByAmount[l.Size()])...)
	}
	sameAmount = slices.DeleteFunc(sameAmount, func(o *model.Debt) bool {
		// If both have a name, the names differ. Otherwise the debt would be in payees.
		isOthers := o.Who != "" && l.Party() != ""
		return !o.IsOpenFor(l) || o.Available() != l.Size() || o.IsCredit || isOthers || mentions.contradicts(o.Fund)
	})
	if len(sameAmount) > 0 && !isRuled && l.Kind == bank.KindPayment {
		c.askAboutSameAmount(l, d, sameAmount)
	}

	if d.By != model.ByMatch && !d.overridesDebts() {
		cut := c.Debts.OfCutName(l, d.Who)
		hasLastingRule := isRuled && d.rule.Origin != PlanRule
		mustAsk := !hasLastingRule || model.DebtsAddingUpTo(cut, l.Size()) != nil
		c.noteSimilarDebts(l, d, cut, c.in.Review && mustAsk)
	}
}

// noteSimilarDebts handles debts whose names only resemble a line's payee. If ask is set, it offers them
// and suggests none. Otherwise it warns of them. It reports whether it has made the line wait.
func (c *Classifier) noteSimilarDebts(l *model.Line, d *Decision, debts []*model.Debt, ask bool) bool {
	if len(debts) == 0 {
		return false
	}
	if !ask {
		d.Warning = cmp.Or(d.Warning, similarPayee)
		return false
	}

	c.offerDebts(l, d, debts, nil)
	d.Ask("some open debts have a similar name, so compare the names and say whether it settles any of them")
	d.DoubtAbout(model.DoubtSettles, "", "")
	d.mayPayNoDebt = model.DebtsAddingUpTo(debts, l.Size()) == nil
	return true
}

// overridesDebts reports whether a rule has given a line a kind that takes precedence over its payee's
// debts, as for a loan's instalments.
func (d *Decision) overridesDebts() bool {
	return d.What == model.AsOwed || d.What == model.AsTransfer || d.What == model.AsFee
}

// isRuledAsNoDebt reports whether a specific rule books a line as something other than a debt's payment.
func (d *Decision) isRuledAsNoDebt() bool {
	return d.What != "" && d.What != model.AsOwed && !d.rule.catchesAll()
}

// hasNameOfAny reports whether a line has the full name that is on one of some debts.
func hasNameOfAny(l *model.Line, debts []*model.Debt, alias string) bool {
	return slices.ContainsFunc(debts, func(o *model.Debt) bool { return model.GradeName(o.Who, l, alias) == model.Exact })
}

// matchPayeesDebts is the part of matchDebts that looks at the debts of a line's payee. It reports
// whether it has matched the line or made it wait. Otherwise it may set a warning.
func (c *Classifier) matchPayeesDebts(l *model.Line, d *Decision) bool {
	payees := c.Debts.OfPayee(l, d.Who)
	guessed := c.Debts.Guessed.OfPayee(l, d.Who)
	if o := cmp.Or(c.Debts.Exact[l], exactMatch(l, d.Who, payees)); o != nil {
		o.Units = 0
		*d = NewDecision(o.OpenDebt.Answer(d.Who), model.ByMatch)
		c.noteDebtGuess(l, d, o)
		return true
	}
	if d.overridesDebts() {
		return false
	}

	// A rule for the line's exact name outweighs debts that have neither that name nor its amount.
	all := withGuessed(payees, guessed)
	isExactRule := d.rule != nil && d.rule.Origin != PlanRule && banktext.PhraseOf(d.rule.Says) == banktext.PhraseOf(l.Subject())
	if isExactRule && c.in.Review && !hasNameOfAny(l, all, d.Who) && model.DebtsAddingUpTo(all, l.Size()) == nil {
		return c.noteSimilarDebts(l, d, all, false)
	}

	isCovered := d.rule != nil && d.What != ""
	if isCovered && len(all) > 0 && model.ExceedsAll(l, all) {
		d.Warning = otherAmounts
		return false
	}
	return c.askAboutDebts(l, d, payees, guessed)
}

// askAboutDebts asks which of a payee's open and guessed debts a line settles. Its result is that of
// [Classifier.matchPayeesDebts].
func (c *Classifier) askAboutDebts(l *model.Line, d *Decision, payees, guessed []*model.Debt) bool {
	if mayPayGuessed(l, payees, guessed) {
		if c.in.Review {
			c.askAboutGuessedDebts(l, d, payees, guessed)
			return true
		}
		d.Warning = onlyGuessed // scripts rely on such a line being booked
		payees = withGuessed(payees, c.Debts.MayBeUnpaid(guessed))
	}
	if len(payees) > 0 {
		c.askAboutPayeesDebts(l, d, payees)
	}
	return d.By == model.ByMatch
}

const onlyGuessed = "it may settle a debt of its payee that reports only guess to be paid"

// withGuessed joins open debts with guessed ones. A debt that is in both lists keeps its guessed amount,
// which is the larger.
func withGuessed(open, guessed []*model.Debt) []*model.Debt {
	isGuessed := func(o *model.Debt) bool {
		return slices.ContainsFunc(guessed, func(g *model.Debt) bool { return g.Ref == o.Ref })
	}
	return append(slices.DeleteFunc(slices.Clone(open), isGuessed), guessed...)
}

// mayPayGuessed reports whether a line's amount fits the guessed debts of its payee better than the
// open ones. A guessed debt counts as paid only because reports guess so; see [model.DebtIndex].
func mayPayGuessed(l *model.Line, open, guessed []*model.Debt) bool {
	if len(guessed) == 0 || model.DebtsAddingUpTo(open, l.Size()) != nil {
		return false
	}
	covers := func(o *model.Debt) bool { return o.Units >= l.Size() }
	isPartPayment := slices.ContainsFunc(guessed, covers) && !slices.ContainsFunc(open, covers)
	return isPartPayment || model.DebtsAddingUpTo(slices.Concat(guessed, open), l.Size()) != nil
}

// askAboutGuessedDebts offers a payee's debts, including those that reports only guess to be paid.
// It suggests none, because the guess may be right.
func (c *Classifier) askAboutGuessedDebts(l *model.Line, d *Decision, open, guessed []*model.Debt) {
	c.offerDebts(l, d, withGuessed(open, guessed), nil)
	d.Ask(onlyGuessed)
	d.DoubtAbout(model.DoubtSettles, "", "")
}

const onlyLaterDebts = "the debts that it may settle are dated after it, so say whether it pays one in advance"

// askAboutPayeesDebts offers a payee's debts, and suggests the earlier ones that explain the line's
// amount.
func (c *Classifier) askAboutPayeesDebts(l *model.Line, d *Decision, debts []*model.Debt) {
	earlier := slices.DeleteFunc(slices.Clone(debts), func(o *model.Debt) bool { return o.Date > l.Date || o.Available() <= 0 })
	chosen := model.DebtsAddingUpTo(earlier, l.Size())
	hasAmount := func(o *model.Debt) bool { return o.Units == l.Size() }
	if chosen == nil {
		earlier = slices.DeleteFunc(slices.Clone(debts), func(o *model.Debt) bool { return !o.IsDueBy(l) || o.Available() != l.Size() })
		chosen = model.DebtsAddingUpTo(earlier, l.Size())
	}
	followsRule := !c.in.Review && d.isRuledAsNoDebt() && !hasNameOfAny(l, chosen, d.Who)

	switch {
	case chosen != nil && followsRule:
		d.Warning = similarPayee
		return
	case len(chosen) == 1:
		fits := slices.DeleteFunc(slices.Clone(earlier), func(o *model.Debt) bool { return o.Available() != l.Size() })
		if c.assumeDebt(l, d, fits) {
			return
		}
		c.offerDebts(l, d, debts, chosen)
		d.Ask("its payee and amount suggest which bill, invoice or loan it settles")
	case len(chosen) > 1:
		c.offerDebts(l, d, debts, chosen)
		d.Ask("it adds up to several of its payee's debts, so confirm its parts")
	case slices.ContainsFunc(debts, func(o *model.Debt) bool { return o.Date > l.Date && hasAmount(o) }):
		c.offerDebts(l, d, debts, nil)
		d.Ask(onlyLaterDebts)
	default:
		c.assumeNoDebt(l, d, debts, "its payee has open debts, so say whether it settles any of them", otherAmounts)
		return
	}
	d.DoubtAbout(model.DoubtSettles, d.Settles, "")
}

// askAboutSameAmount offers debts that share only their amount with a line.
func (c *Classifier) askAboutSameAmount(l *model.Line, d *Decision, debts []*model.Debt) {
	isDue := func(o *model.Debt) bool { return o.IsDueBy(l) }
	mayBePayees := func(o *model.Debt) bool {
		isRuled := d.What == model.AsOwed && d.Account == o.Account
		return isRuled || l.Said.Has(banktext.PhraseOf(o.Ref)) || !model.NamesOtherPayee(o.Who, &books.PrivateDetails{Text: l.Text})
	}
	fits := model.PreferEarlier(slices.DeleteFunc(slices.Clone(debts), func(o *model.Debt) bool { return !mayBePayees(o) }), l)
	const lacksName = "it has the amount of a debt, but not its payee's name, so say whether it settles that debt"

	switch {
	case len(fits) > 0:
		if c.assumeDebt(l, d, fits) {
			return
		}
		c.offerDebts(l, d, debts, fits[:1])
		d.Ask(onlyAmount)
	case len(debts) > 1 && !slices.ContainsFunc(debts, mayBePayees): // A common amount is no evidence.
		c.assumeNoDebt(l, d, debts, lacksName, otherPayees)
		return
	case len(debts) == 1 && isDue(debts[0]):
		if c.assumeDebt(l, d, debts) {
			return
		}
		c.offerDebts(l, d, debts, nil)
		d.Ask(lacksName)
		d.guessDebt(debts[0])
	case slices.ContainsFunc(debts, isDue):
		c.offerDebts(l, d, debts, nil)
		d.Ask(lacksName)
	default:
		c.offerDebts(l, d, debts, nil)
		d.Ask(onlyLaterDebts)
	}
	d.DoubtAbout(model.DoubtSettles, d.Settles, "")
}

// offerDebts replaces a decision with the offer of some debts, and suggests settling the chosen ones.
func (c *Classifier) offerDebts(l *model.Line, d *Decision, offered, chosen []*model.Debt) {
	*d = NewDecision(model.Answer{Who: d.Who}, model.ByMatch)
	for _, o := range offered[:min(len(offered), model.MaxOffered)] {
		shown := o.OpenDebt
		shown.Amount = c.Account.Asset.Text(o.Units)
		d.Debts = append(d.Debts, shown)
	}

	var shares []model.OpenDebt
	for _, o := range chosen {
		share := o.OpenDebt
		share.Units = min(o.Available(), l.Size())
		o.Suggested += share.Units
		shares = append(shares, share)
	}
	if shares != nil {
		d.Answer = model.AnswerSettling(shares, l.Units, c.Account.Asset, d.Who)
	}
}
