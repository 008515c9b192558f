package classify

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/model"
)

// Scripts rely on lines being booked that a review asks about. This file holds the guesses that they get
// instead of the question, each with a warning. An import without a review books a guess at once. A plan
// and an accepted group use the guess that a review keeps beside its question. The register shows none.

const (
	inexactMatch = "it settles a debt of the same amount, although it is no exact match"
	namesNoDebt  = "it has the amount of several payees' debts, so it names none and reports guess which it settles"
	otherFund    = "it settles its payee's debt of the same amount, although it names another fund"
	otherAmounts = "its payee has open debts of other amounts, but it settles none of them"
	otherPayees  = "it has the amount of other payees' debts, but settles none of them"
	similarPayee = "it may pay an open debt that has a similar name, but it settles none"

	paysLaterDebt = "it settles a debt that is dated after it"
)

// assumeDebt lets a line settle the first of the debts that fit it. If they belong to several payees,
// the line is booked against that debt's account but names no debt, so that the book's check asks
// about it. assumeDebt reports false if the line needs a person's answer.
func (c *Classifier) assumeDebt(l *model.Line, d *Decision, fits []*model.Debt) bool {
	o := fits[0]
	if c.in.Review || o.IsCredit || l.Kind != bank.KindPayment || c.mentions(l).contradicts(o.Fund) {
		return false
	}

	o.Units = 0
	*d = NewDecision(o.OpenDebt.Answer(d.Who), model.ByMatch)

	hasOtherPayee := func(other *model.Debt) bool { return banktext.NameWords(other.Who) != banktext.NameWords(o.Who) }
	if slices.ContainsFunc(fits, hasOtherPayee) {
		d.Settles = ""
		d.Answer.Unlinked = true
		d.Warning = namesNoDebt
		return true
	}

	d.Warning = inexactMatch
	c.noteDebtGuess(l, d, o)
	return true
}

// guessDebt lets scripts settle a debt with a waiting line, unless they do that with an earlier line.
func (d *Decision) guessDebt(o *model.Debt) {
	if o.IsGuess {
		d.mayPayNoDebt = true
		return
	}
	o.IsGuess = true
	d.guess = new(o.OpenDebt.Answer(d.Who))
}

// assumeNoDebt handles a line that probably settles none of some debts. A review offers them with a
// question. Any other import goes on to classify the line, with a warning.
func (c *Classifier) assumeNoDebt(l *model.Line, d *Decision, debts []*model.Debt, question, warning string) {
	if !c.in.Review {
		d.Warning = warning
		return
	}
	c.offerDebts(l, d, debts, nil)
	d.Ask(question)
	d.DoubtAbout(model.DoubtSettles, "", "")
	d.mayPayNoDebt = true
}

// guessFor returns the answer that scripts get instead of a waiting line's suggestion, or nil. A guess may
// lack its fund or account, because the command that books a plan can name them.
func (c *Classifier) guessFor(l *model.Line, d *Decision, rules RuleSet) *model.Answer {
	var guess *model.Answer
	switch {
	case d.Doubt == model.DoubtDuplicate:
		guess = c.guessAboutTwin(l, d, rules)
	case d.Doubt == model.DoubtSettles && (d.mayPayNoDebt || d.Why == onlyGuessed || c.ruleOutweighsDebts(l, d.Debts)):
		guess = c.guessWithoutDebts(l, d, rules)
	case d.Doubt == model.DoubtSettles && d.guess != nil:
		guess = d.guess
	case c.in.FilePlan && d.mayBeOrdinary:
		ordinary := *l
		ordinary.Line = new(*l.Line)
		ordinary.Parts = nil
		if guess = c.guessAsNew(&ordinary, d, rules); guess != nil && isTopUp(l) { // Those words name no donor.
			guess.Who = d.Who
		}
	default:
		guess = c.guessFromHistory(l, d)
	}

	if c.in.FilePlan {
		return c.guessForFile(l, d, guess)
	}
	return guess
}

// guessAboutTwin returns the guess for a line that resembles an entry of another name. The inbox merges the
// two if their names share a word. A file's plan books the line if they do not.
func (c *Classifier) guessAboutTwin(l *model.Line, d *Decision, rules RuleSet) *model.Answer {
	switch sharesWord := c.twinSharesWord(l); {
	case d.What != "" || l.Twin.Grade == model.Unrelated:
		return nil
	case sharesWord && !c.in.FilePlan:
		return &model.Answer{What: model.AsSkipped, Who: d.Who}
	case !sharesWord && c.in.FilePlan:
		return c.guessAsNew(l, d, rules)
	}
	return nil
}

// guessForFile revises a line's guess, which may be nil, to what an import without a review would book. It
// publishes no category of the file, and takes a payout from the import's fund.
func (c *Classifier) guessForFile(l *model.Line, d *Decision, guess *model.Answer) *model.Answer {
	a := *cmp.Or(guess, &d.Answer)
	switch {
	case a.What == model.AsPayment && !a.IsSplit() && a.Category != "" && a.Category == l.Category && d.Why == newCategory:
		a.Category = l.Source.Category
	case a.What == model.AsTransfer && a.IsSplit() && d.FundImplied && c.namedFundCovers(l, d):
		a = model.Answer{What: model.AsTransfer, Who: a.Who, Account: a.Account, Fund: l.Source.Fund, Settles: a.Settles}
	default:
		return guess
	}
	return &a
}

// guessFromHistory returns the guess that follows from a payee's earlier answers, or nil.
func (c *Classifier) guessFromHistory(l *model.Line, d *Decision) *model.Answer {
	if d.planned != nil {
		guess := *d.planned
		if guess.Who == l.Party() { // Earlier entries may have a better name than the bank's.
			guess.Who = d.Who
		}
		if guess.Mark() == d.Answer.Mark() {
			return nil
		}
		return &guess
	}

	before := d.history.Before
	if before == nil || (d.Why == unknownCampaign && !c.in.FilePlan) {
		return nil
	}

	// Where the payee's earlier entries disagree with each other, with the direction of the money, or with
	// the fund that the import named, the line is guessed as a new payee's would be.
	guess := d.Answer
	isNamedAccount := before.Account != "" && (d.By == model.ByFallback || before.Account == defaultAccount(l.Source, before.What))
	differs := guess.What != before.What || guess.Account != before.Account
	if guess.What == "" || (isNamedAccount && differs) {
		guess.What = before.What
		guess.Account = before.Account
		guess.Category = before.Category
	}
	if guess.Fund == "" || l.Source.Fund != "" {
		guess.Fund = before.Fund
	}

	if guess.Mark() == d.Answer.Mark() || guess.Check(l.Units) != "" {
		return nil
	}
	return &guess
}

// plannedAnswer returns the answer that an earlier plan gave to a similar line, or nil. d is the review's
// decision, which ignores the rules from plans.
func (c *Classifier) plannedAnswer(l *model.Line, d *Decision) *model.Answer {
	if d.Why != NoRule && !strings.HasPrefix(d.Why, namesFund) {
		return nil
	}
	ruled := c.applyRules(c.withPlanRules(), l)
	if ruled.rule == nil || ruled.rule.Origin != PlanRule {
		return nil
	}

	if d.fundChosen { // The line itself names its fund.
		ruled.Fund = d.Fund
	}
	c.complete(l, &ruled.Answer, d.Doubt != model.DoubtFund)
	if ruled.Answer.Check(l.Units) != "" {
		return nil
	}
	return new(ruled.Answer)
}

// ruleOutweighsDebts reports whether a rule, even one from a plan, explains a line better than the debts
// that it is offered. That is so unless it has the full name on one of them, or may be an approved payment.
func (c *Classifier) ruleOutweighsDebts(l *model.Line, offered []model.OpenDebt) bool {
	isApproval := func(item *model.ExpectedItem) bool { return item.Proposal != nil }
	if len(offered) == 0 || slices.ContainsFunc(c.Expected[l.Units], isApproval) {
		return false
	}
	ruled := c.applyRules(c.withPlanRules(), l)
	hasFullName := func(o model.OpenDebt) bool { return model.GradeName(o.Who, l, ruled.Who) == model.Exact }
	return ruled.isRuledAsNoDebt() && !slices.ContainsFunc(offered, hasFullName)
}

// guessWithoutDebts returns the answer that a line would get once a person has rejected its debts. It
// returns nil if that would raise another question.
func (c *Classifier) guessWithoutDebts(l *model.Line, d *Decision, rules RuleSet) *model.Answer {
	if l.Kind != bank.KindPayment {
		return nil
	}
	rejected := *l
	rejected.PaysNoDebt = true

	// A guess must not use up an approval or a pledge that a later line may match.
	free := slices.DeleteFunc(slices.Clone(c.Expected[l.Units]), func(item *model.ExpectedItem) bool { return item.Taken })
	guess := c.guessAsNew(&rejected, d, rules)
	for _, item := range free {
		item.Taken = false
	}

	if guess == nil || !slices.Contains([]string{model.AsGift, model.AsIncome, model.AsPayment, model.AsFee, model.AsOwed}, guess.What) {
		return nil
	}
	return guess
}

// guessAsNew returns the answer that a line would get once a person has rejected its match, and sets the
// undecided cells of d to that answer's. It returns nil if the line would raise another question.
func (c *Classifier) guessAsNew(l *model.Line, d *Decision, rules RuleSet) *model.Answer {
	rejected := *l
	rejected.Distinct = true
	rejected.Twin = model.Match[*model.Entry]{}
	again := c.decide(&rejected, rules)

	guess := cmp.Or(again.guess, &again.Answer)
	// Such a line was offered debts only because of the approved payment that it may be.
	isApproved := again.Doubt == model.DoubtApproved && len(c.Debts.OfPayee(l, again.Who)) == 0
	if (again.Doubt != "" && !isApproved) || guess.Check(l.Units) != "" {
		return nil
	}
	d.undecided = again.undecided
	return new(*guess)
}
