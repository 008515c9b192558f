package classify

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
)

// These reasons for waiting have names, because they affect what the register suggests.
const (
	NoRule              = "no rule says what it is"
	likeEarlierTransfer = "it has the same words as an earlier transfer between your accounts"
	mayBeInterest       = "only a word suggests that it is interest, and that may be part of a name"
	namesFund           = "its text names the fund "
	unknownCampaign     = "no rule says which fund the file's fund or campaign is"
	newCategory         = "the file's category is new, and stays private unless you confirm it"
)

// assume makes a line wait in a review. Otherwise it only warns, because scripts rely on the assumption.
func (c *Classifier) assume(d *Decision, why string) {
	if c.in.Review {
		d.Ask(why)
	} else {
		d.Warning = why
	}
}

// ClaimEntry marks the entry that was booked from a line, so that no other line is matched with it.
func (c *Classifier) ClaimEntry(l *model.Line) {
	if e := c.Account.ByKey[l.Ref]; e != nil {
		e.Taken = true
		e.From = l
	}
}

// StartMatch handles the unbooked lines that need no search for matching book entries. It reports
// whether l still needs that search, which [Classifier.matchEntries] does.
//
// If the import is to book likely duplicates too, l is not matched at all. If l was
// matched before, it gets the same entries again. If it belongs to a batch that another statement
// lists in another form (as a total, or as single payments), it gets that batch's entries as a
// doubtful match.
func (c *Classifier) StartMatch(l *model.Line) (unmatched bool) {
	switch {
	case c.in.Alike:
		l.Matched = nil
	case l.Matched != nil:
		l.Twin.Grade = model.SameID
		for _, key := range l.Matched {
			c.Account.ByKey[key].Taken = true
			l.Twin.Found = append(l.Twin.Found, c.Account.ByKey[key])
		}
	case c.Account.InBatch(l):
		if entries, waits := c.Account.BatchOf(l); !waits {
			l.Twin = model.Match[*model.Entry]{Found: entries, Grade: model.Doubtful}
		}
	default:
		return !l.Distinct && l.Repeats+l.LeftOut == ""
	}
	return false
}

// MatchLines finds the entries that some lines resemble. An entry whose line is answered as a separate
// payment is then offered to the other lines.
func (c *Classifier) MatchLines(lines []*model.Line) {
	c.matchEntries(lines)

	var rest []*model.Line
	released := false
	for _, l := range lines {
		a := c.in.Answers[l.Ref]
		switch {
		case !a.AddsEntries():
			rest = append(rest, l)
		case !l.IsBookedTransfer(a):
			for _, e := range l.Twin.Found {
				e.Taken = false
				released = true
			}
		}
	}
	if released {
		c.matchEntries(rest)
	}
}

// Prepare does the remaining work that needs all unbooked lines at once, and sorts open into the order in
// which to classify them. unmatched is the subset of open that may match any entry.
func (c *Classifier) Prepare(open, unmatched []*model.Line) {
	c.reserveEnds(unmatched)
	c.learnFromAnswers(open)

	// Within a day, a line comes after those that it can depend on.
	later := []string{bank.KindHold, bank.KindRefund, bank.KindReinstated, bank.KindFee, bank.KindTransfer}
	slices.SortStableFunc(open, func(a, b *model.Line) int {
		return cmp.Or(cmp.Compare(a.Date, b.Date), slices.Index(later, a.Kind)-slices.Index(later, b.Kind))
	})
	c.reserveDebts(open)
}

// LeftForLater is the reason for waiting of a line that is answered with [model.AsLater].
const LeftForLater = "you left it for later"

// Classify decides an unbooked line by the first step that applies: a person has answered it, it matches
// existing entries, a rule classifies it, or it waits. It also returns what the decision has seen. The
// caller must pass the outcome to [model.View.Remember] before it classifies the next line.
func (c *Classifier) Classify(l *model.Line) (Decision, model.Sight) {
	answer, answered := c.in.Answers[l.Ref]
	switch decides := answer.AddsEntries() || answer.What == model.AsSkipped; {
	case c.in.Disputed[l.Ref]:
		return Decision{Outcome: model.Outcome{Answer: answer.WithoutTags(), Why: disputedTransfer}}, model.SeesAll
	case decides && answer.Seen != "":
		return c.takeRow(l, answer)
	case decides:
		return c.adapt(l, answer)
	}

	d := c.link(l)
	switch {
	case d.Matched:
	case answer.What == model.AsLater:
		l.Question = LeftForLater
		d = c.decide(l, c.ruleSet)
		d.Ask(LeftForLater)
	case answered:
		d = c.decide(l, c.ruleSet)
		if !MayBeDecided(answer) {
			d.Ask(answer.Check(l.Units))
		}
	case l.LeftOut != "":
		d = NewDecision(model.Answer{What: model.AsSkipped, Who: l.Party()}, model.ByMatch)
	case c.in.LeaveRest:
		d = NewDecision(model.Answer{What: model.AsSkipped, Who: l.Party()}, "")
	default:
		d = c.decide(l, c.ruleSet)
	}
	return d, model.SeesAll
}

// takeRow passes on a row that is to be booked as written.
func (c *Classifier) takeRow(l *model.Line, a model.Answer) (Decision, model.Sight) {
	d := NewDecision(c.LargestPartFirst(l, a.WithoutTags()), model.ByPerson)
	if !c.in.Once {
		d.Answer = c.fillFromOptions(l, d.Answer)
	}
	return d, model.Sight{List: a.Seen, AllEntries: c.in.Alike}
}

// link matches a line with the entries that it resembles, if the match is certain. Outside a review, it
// also takes a likely match, with a warning.
func (c *Classifier) link(l *model.Line) (d Decision) {
	switch {
	case l.Twin.Grade == model.Unrelated, l.Question == model.AnsweredBeforeMatch && l.Matched == nil:
		return d
	case l.Twin.Certain():
	case l.Twin.Grade == model.Doubtful || c.in.Review:
		return d
	default:
		d.Warning = "only its amount and date show that it is in the book already"
	}
	d.By = model.ByMatch
	d.Match(l)
	return d
}

// applyRules returns what the rules say about a line.
func (c *Classifier) applyRules(rules RuleSet, l *model.Line) (d Decision) {
	found := rules.Matching(l)
	if old := rules.withoutDigits(l); old != nil && !slices.ContainsFunc(found, func(r *numberedRule) bool { return r.number <= old.number }) {
		found = slices.Insert(found, 0, old)
		c.assume(&d, "an old rule matches it only if digits are ignored")
	}
	// A rule that takes the bank for a donor must not turn its interest into a gift.
	if at := slices.IndexFunc(found, func(r *numberedRule) bool { return r.Origin == StarterRule && r.What == model.AsIncome }); at > 0 {
		words := found[at].patterns
		found = slices.DeleteFunc(found, func(r *numberedRule) bool {
			return r.What == model.AsGift && r.Kind == "" && !slices.ContainsFunc(words, banktext.PhraseOf(r.Says).Has)
		})
	}

	if at := slices.IndexFunc(found, func(r *numberedRule) bool { return r.What != "" }); at >= 0 {
		d.rule = found[at]
		d.By = model.ByRule
		d.Answer = d.rule.Answer.Generalise()
		d.Who = d.rule.Who
		d.fundKnown = d.rule.Field == fieldFund && d.Fund != ""
	}
	if d.rule.isLearned() {
		c.followCorrection(l, &d)
	}
	for _, r := range slices.Backward(found) {
		if r.What != "" {
			continue
		}
		d.Who = cmp.Or(r.Who, d.Who)
		d.Fund = cmp.Or(r.Fund, d.Fund)
		d.fundKnown = d.fundKnown || (r.Field == fieldFund && r.Fund != "")
		if l.Kind == bank.KindPayment {
			d.Account = cmp.Or(d.Account, r.Account)
			d.Category = cmp.Or(r.Category, d.Category)
		}
	}
	d.Who = cmp.Or(d.Who, l.Party())
	return d
}

// fallBack classifies a line that no rule matches: money in is a gift, and money out a payment. It
// makes exceptions for special kinds of line, for credits on a card and for top-ups.
func (c *Classifier) fallBack(l *model.Line, d *Decision) {
	switch {
	case l.Kind != bank.KindPayment:
		d.Ask(cmp.Or(l.Why, "no rule says how to book the kind "+l.Kind))
	case l.Units > 0 && c.IsCard():
		d.What = model.AsTransfer
		d.Ask("it came into a card's account: a transfer if it paid the card's bill, and income if a shop gave it back")
	case isTopUp(l) && c.in.Review && len(c.Others) > 0 && !l.Distinct:
		d.What = model.AsTransfer
		d.mayBeOrdinary = true
	case l.Units > 0:
		d.What = model.AsGift
		d.By = model.ByFallback
		if isTopUp(l) {
			c.assume(d, "it may be a top-up with your own money")
		}
	default:
		d.What = model.AsPayment
		d.By = model.ByFallback
	}
}

// completeAll fills in the accounts and funds that a decision leaves open.
func (c *Classifier) completeAll(l *model.Line, d *Decision) {
	parts := d.Answer.Parts()
	for i := range parts {
		option, fit := c.complete(l, &parts[i], d.Doubt != model.DoubtFund)
		if option == "" {
			continue
		}
		if _, answered := c.in.Answers[l.Ref]; !answered && d.Why == "" && !c.in.AskPerLine {
			d.Unnamed = problem.Refuse(problem.ClassUsage, "usage", "name one", "there are several to choose from: %s", strings.Join(fit, ", ")).
				Try(problem.GiveOption, option)
		}
		d.Ask(model.SeveralFit + strings.Join(fit, ", "))
	}
	d.Answer = parts[0].And(parts[1:]...)
}

// complete fills in an answer's account and fund from the import's defaults, or if there is only one
// candidate. Otherwise it returns the candidates, and the option that selects one for all lines.
func (c *Classifier) complete(l *model.Line, a *model.Answer, withFund bool) (option string, fit []string) {
	choose := func(into *string, given, by string, all []string) {
		*into = cmp.Or(*into, given)
		if *into == "" && len(all) == 1 {
			*into = all[0]
		}
		if *into == "" && len(all) > 1 && option == "" {
			option, fit = by, all
		}
	}
	switch a.What {
	case model.AsSkipped, model.AsRefund, "":
		return "", nil
	case model.AsGift:
		choose(&a.Account, l.Source.From, "from", c.AccountsFor(l, a))
	case model.AsOwed:
		side := "to"
		if l.Units > 0 {
			side = "from"
		}
		choose(&a.Account, "", side, c.AccountsFor(l, a))
	case model.AsIncome:
		a.Account = c.inCurrency(a.Account)
		choose(&a.Account, "", "from", c.AccountsFor(l, a))
	case model.AsPayment:
		a.Category = cmp.Or(a.Category, l.Source.Category)
		fallthrough
	case model.AsFee:
		choose(&a.Account, l.Source.To, "to", c.AccountsFor(l, a))
	}
	if withFund {
		choose(&a.Fund, c.usualFund(l), "fund", model.LabelsOf(c.Funds))
	}
	if a.What == model.AsFee && a.Category == "" {
		a.Category = model.FeeCategory(c.Fund(a.Fund))
	}
	return option, fit
}

// inCurrency returns the income account to use in the statement's currency. If label names one in
// another currency, it returns an account of the same type, or "" if there is none.
func (c *Classifier) inCurrency(label string) string {
	at := slices.IndexFunc(c.Balance.Accounts, func(a books.BookAccount) bool { return a.Label == label && a.Income != "" })
	if at < 0 {
		return label
	}
	switch same := c.Income(c.Balance.Accounts[at].Income); {
	case slices.Contains(same, label), model.StarterAccounts[label].Label != "":
		return label
	case len(same) > 0:
		return same[0]
	}
	return ""
}

// usualFund returns the import's default fund. In a review, that defaults to the only unrestricted one.
func (c *Classifier) usualFund(l *model.Line) string {
	if l.Source.Fund == "" && c.in.Review {
		return c.OnlyUnrestricted()
	}
	return l.Source.Fund
}

const disputedTransfer = "one row says that it is an end of a transfer, and another row gives it another kind or fund. Change one of them"
