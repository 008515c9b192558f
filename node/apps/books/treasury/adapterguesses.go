package treasury

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/banktext"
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
func (c *classifier) assumeDebt(l *line, d *decision, fits []*openDebt) bool {
	o := fits[0]
	if c.in.Review || o.isCredit || l.Kind != bank.KindPayment || c.mentions(l).contradicts(o.Fund) {
		return false
	}

	o.Units = 0
	*d = newDecision(debtAnswer(o.OpenDebt, d.Who), ByMatch)

	hasOtherPayee := func(other *openDebt) bool { return banktext.NameWords(other.Who) != banktext.NameWords(o.Who) }
	if slices.ContainsFunc(fits, hasOtherPayee) {
		d.Settles = ""
		d.Answer = d.asUnlinked()
		d.warning = namesNoDebt
		return true
	}

	d.warning = inexactMatch
	c.noteDebtGuess(l, d, o)
	return true
}

// guessDebt lets scripts settle a debt with a waiting line, unless they do that with an earlier line.
func (d *decision) guessDebt(o *openDebt) {
	if o.isGuess {
		d.mayPayNoDebt = true
		return
	}
	o.isGuess = true
	d.guess = new(debtAnswer(o.OpenDebt, d.Who))
}

// assumeNoDebt handles a line that probably settles none of some debts. A review offers them with a
// question. Any other import goes on to classify the line, with a warning.
func (c *classifier) assumeNoDebt(l *line, d *decision, debts []*openDebt, question, warning string) {
	if !c.in.Review {
		d.warning = warning
		return
	}
	c.offerDebts(l, d, debts, nil)
	d.ask(question)
	d.doubtAbout(DoubtSettles, "", "")
	d.mayPayNoDebt = true
}

// guessFor returns the answer that scripts get instead of a waiting line's suggestion, or nil. A guess may
// lack its fund or account, because the command that books a plan can name them.
func (c *classifier) guessFor(l *line, d *decision, rules ruleSet) *Answer {
	var guess *Answer
	switch {
	case d.doubt == DoubtDuplicate:
		guess = c.guessAboutTwin(l, d, rules)
	case d.doubt == DoubtSettles && (d.mayPayNoDebt || d.why == onlyGuessed || c.ruleOutweighsDebts(l, d.debts)):
		guess = c.guessWithoutDebts(l, d, rules)
	case d.doubt == DoubtSettles && d.guess != nil:
		guess = d.guess
	case c.in.FilePlan && d.mayBeOrdinary:
		ordinary := *l
		ordinary.Line = new(*l.Line)
		ordinary.Parts = nil
		if guess = c.guessAsNew(&ordinary, d, rules); guess != nil && l.isTopUp() { // Those words name no donor.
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
func (c *classifier) guessAboutTwin(l *line, d *decision, rules ruleSet) *Answer {
	switch sharesWord := c.twinSharesWord(l); {
	case d.What != "" || l.twin.grade == unrelated:
		return nil
	case sharesWord && !c.in.FilePlan:
		return &Answer{What: AsSkipped, Who: d.Who}
	case !sharesWord && c.in.FilePlan:
		return c.guessAsNew(l, d, rules)
	}
	return nil
}

// guessForFile revises a line's guess, which may be nil, to what an import without a review would book. It
// publishes no category of the file, and takes a payout from the import's fund.
func (c *classifier) guessForFile(l *line, d *decision, guess *Answer) *Answer {
	a := *cmp.Or(guess, &d.Answer)
	switch {
	case a.What == AsPayment && !a.isSplit() && a.Category != "" && a.Category == l.Category && d.why == newCategory:
		a.Category = l.Source.Category
	case a.What == AsTransfer && a.isSplit() && d.fundImplied && c.namedFundCovers(l, d):
		a = Answer{What: AsTransfer, Who: a.Who, Account: a.Account, Fund: l.Source.Fund, Settles: a.Settles}
	default:
		return guess
	}
	return &a
}

// guessFromHistory returns the guess that follows from a payee's earlier answers, or nil.
func (c *classifier) guessFromHistory(l *line, d *decision) *Answer {
	if d.planned != nil {
		guess := *d.planned
		if guess.Who == l.Party() { // Earlier entries may have a better name than the bank's.
			guess.Who = d.Who
		}
		if guess.mark() == d.mark() {
			return nil
		}
		return &guess
	}

	before := d.history.before
	if before == nil || (d.why == unknownCampaign && !c.in.FilePlan) {
		return nil
	}

	// Where the payee's earlier entries disagree with each other, with the direction of the money, or with
	// the fund that the import named, the line is guessed as a new payee's would be.
	guess := d.Answer
	isNamedAccount := before.Account != "" && (d.by == ByFallback || before.Account == defaultAccount(l.Source, before.What))
	differs := guess.What != before.What || guess.Account != before.Account
	if guess.What == "" || (isNamedAccount && differs) {
		guess.What = before.What
		guess.Account = before.Account
		guess.Category = before.Category
	}
	if guess.Fund == "" || l.Source.Fund != "" {
		guess.Fund = before.Fund
	}

	if guess.mark() == d.mark() || guess.check(l.Units) != "" {
		return nil
	}
	return &guess
}

// plannedAnswer returns the answer that an earlier plan gave to a similar line, or nil. d is the review's
// decision, which ignores the rules from plans.
func (c *classifier) plannedAnswer(l *line, d *decision) *Answer {
	if d.why != noRule && !strings.HasPrefix(d.why, namesFund) {
		return nil
	}
	ruled := c.applyRules(c.withPlanRules(), l)
	if ruled.rule == nil || ruled.rule.Origin != PlanRule {
		return nil
	}

	if d.fundChosen { // The line itself names its fund.
		ruled.Fund = d.Fund
	}
	c.complete(l, &ruled.Answer, d.doubt != DoubtFund)
	if ruled.check(l.Units) != "" {
		return nil
	}
	return new(ruled.Answer)
}

// ruleOutweighsDebts reports whether a rule, even one from a plan, explains a line better than the debts
// that it is offered. That is so unless it has the full name on one of them, or may be an approved payment.
func (c *classifier) ruleOutweighsDebts(l *line, offered []OpenDebt) bool {
	isApproval := func(item *expectedItem) bool { return item.proposal != nil }
	if len(offered) == 0 || slices.ContainsFunc(c.expected[l.Units], isApproval) {
		return false
	}
	ruled := c.applyRules(c.withPlanRules(), l)
	hasFullName := func(o OpenDebt) bool { return gradeName(o.Who, l, ruled.Who) == exact }
	return ruled.isRuledAsNoDebt() && !slices.ContainsFunc(offered, hasFullName)
}

// guessWithoutDebts returns the answer that a line would get once a person has rejected its debts. It
// returns nil if that would raise another question.
func (c *classifier) guessWithoutDebts(l *line, d *decision, rules ruleSet) *Answer {
	if l.Kind != bank.KindPayment {
		return nil
	}
	rejected := *l
	rejected.PaysNoDebt = true

	// A guess must not use up an approval or a pledge that a later line may match.
	free := slices.DeleteFunc(slices.Clone(c.expected[l.Units]), func(item *expectedItem) bool { return item.taken })
	guess := c.guessAsNew(&rejected, d, rules)
	for _, item := range free {
		item.taken = false
	}

	if guess == nil || !slices.Contains([]string{AsGift, AsIncome, AsPayment, AsFee, AsOwed}, guess.What) {
		return nil
	}
	return guess
}

// guessAsNew returns the answer that a line would get once a person has rejected its match, and sets the
// undecided cells of d to that answer's. It returns nil if the line would raise another question.
func (c *classifier) guessAsNew(l *line, d *decision, rules ruleSet) *Answer {
	rejected := *l
	rejected.Distinct = true
	rejected.twin = match[*entry]{}
	again := c.decide(&rejected, rules)

	guess := cmp.Or(again.guess, &again.Answer)
	// Such a line was offered debts only because of the approved payment that it may be.
	isApproved := again.doubt == DoubtApproved && len(c.debts.ofPayee(l, again.Who)) == 0
	if (again.doubt != "" && !isApproved) || guess.check(l.Units) != "" {
		return nil
	}
	d.undecided = again.undecided
	return new(*guess)
}

// FillGuesses replaces the suggestions of some lines with their guesses, so that a script can
// book their plan unedited.
func FillGuesses(lines []ImportedLine) {
	for i := range lines {
		l := &lines[i]
		l.internals().leftEmpty = l.internals().undecided
		if l.internals().guess != nil && l.Doubt != DoubtFollows && l.Doubt != DoubtRefused {
			l.Answer = *l.internals().guess
			l.internals().mark = l.Answer.mark()
			l.internals().guessed = true
			l.internals().history.repeats = false
		}
	}
}

// inGroup returns the line with the suggestion that accepting its whole group books.
func (l *ImportedLine) inGroup() *ImportedLine {
	if l.internals().planned == nil {
		return l.withoutHistory()
	}
	return l.suggesting(*l.internals().planned)
}

// FillGuess makes a group acceptable if it is a single line with a guess. Only a line that is asked
// about debts or an entry needs that, because other groups ignore their payees' earlier entries.
func (g *InboxGroup) FillGuess() {
	first := &g.Lines[0]
	isAsked := g.Doubt == DoubtSettles || g.Doubt == DoubtDuplicate
	if !isAsked || first.internals().guess == nil || !first.internals().guess.isComplete(first.Units) {
		return
	}
	FillGuesses(g.Lines)
	g.Suggestion = first.Answer.general()
	g.Acceptable = true
}

// IsGuess reports whether [InboxGroup.FillGuess] has made the group's suggestion.
func (g *InboxGroup) IsGuess() bool { return g.Lines[0].internals().guessed }

// isGuess reports whether nothing but a line's direction or wording supports its suggested category, or
// [FillGuesses] has completed it. The register leaves such a category empty.
func (l *ImportedLine) isGuess() bool {
	if l.internals().guessed {
		return true
	}
	isPlain := !isMatch(l.Doubt) && l.Doubt != DoubtFollows && !isComplex(l.Answer, l.Why)
	if l.State != LineWrong || l.Answer.What == "" || !isPlain {
		return false
	}
	return !l.internals().history.hasCategory || l.Doubt == DoubtRefused
}

// DropGuesses makes the plan of some lines show the rows of the register, which are booked exactly as
// written. Other plans have guesses, because scripts book them unedited.
func DropGuesses(lines []ImportedLine) {
	for i := range lines {
		lines[i].internals().withoutGuesses = true
	}
}

// CountGuesses returns the number of lines that an unedited plan would book with a guess.
func CountGuesses(lines []ImportedLine) (n int) {
	for i := range lines {
		if l := &lines[i]; l.isGuess() && l.acceptable() && !l.internals().withoutGuesses {
			n++
		}
	}
	return n
}

// CountPossibleRepeats returns the number of lines that an unedited plan would skip, because they may be in
// the book already.
func CountPossibleRepeats(lines []ImportedLine) (n int) {
	for i := range lines {
		if l := &lines[i]; l.State == LineWrong && l.Doubt == DoubtDuplicate && l.Answer.What == AsSkipped {
			n++
		}
	}
	return n
}
