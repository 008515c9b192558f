package treasury

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/base/problem"
)

// Values of [ImportedLine.By].
const (
	ByPerson   = "person"
	ByRule     = "rule"
	ByMatch    = "match"
	ByFallback = "fallback" // money in is a gift, and money out a payment
)

// These reasons for waiting have names, because they affect what the register suggests.
const (
	noRule              = "no rule says what it is"
	likeEarlierTransfer = "it has the same words as an earlier transfer between your accounts"
	mayBeInterest       = "only a word suggests that it is interest, and that may be part of a name"
	namesFund           = "its text names the fund "
	unknownCampaign     = "no rule says which fund the file's fund or campaign is"
	newCategory         = "the file's category is new, and stays private unless you confirm it"
)

// outcome is a line's answer, together with the reason if the line waits.
type outcome struct {
	Answer

	// fundImplied is set if the fund follows from the line's original, or from an account's balances.
	fundImplied bool

	// matched is set if the line is the same money as the entries in its twin.
	matched bool

	after *line // the line that must be booked first

	// why is the reason for which the line waits. It is empty if the line can be booked.
	why string

	doubt, like, evidence string // as in [ImportedLine]

	// warning says what was assumed in order to book the line.
	warning string
}

// decision is how a line is booked, or the suggestion for one that waits.
type decision struct {
	outcome
	by   string
	rule *numberedRule

	// fundKnown is set if the fund comes from a column or a related entry, not from the line's
	// text.
	fundKnown bool

	// fundChosen is set if the line had a fund before the defaults were filled in.
	fundChosen bool

	// learned is set if the line is taken for a transfer because it is worded like an earlier one.
	learned bool

	history learning

	// debts are the open debts that the user is offered for the line.
	debts []OpenDebt

	// mayPayNoDebt is set if the line probably settles none of the offered debts.
	mayPayNoDebt bool

	// mayBeOrdinary is set if only a review takes the line for a transfer, or splits it.
	mayBeOrdinary bool

	// guess is the answer that scripts get instead of the suggestion. It may be nil.
	guess *Answer

	// undecided lists the cells that only a guess can fill. It is set only in a review.
	undecided guessedCells

	// planned is the answer that an earlier plan gave to a similar line. It may be nil.
	planned *Answer

	// task is the part of warning that stays under "To do" until a person has checked it; see [Guess].
	task string

	remark string

	// citesNote is set if the line's note may be the evidence for a fund. The report then shows it.
	citesNote bool

	// unnamed is set if several accounts or funds fit the line, and the user has not named a
	// default. The import then fails with this error.
	unnamed error
}

// newDecision returns the decision to book a line with an answer. by is a value of [ImportedLine.By].
func newDecision(a Answer, by string) decision {
	return decision{outcome: outcome{Answer: a}, by: by}
}

// ask makes the line wait. If it already waits, the earlier reason is kept.
func (d *outcome) ask(why string) { d.why = cmp.Or(d.why, why) }

// warn adds a warning.
func (d *outcome) warn(text string) {
	if d.warning == "" {
		d.warning = text
	} else if !strings.Contains(d.warning, text) {
		d.warning += "; " + text
	}
}

// addTask warns of a guess, and asks for it to be checked.
func (d *decision) addTask(text string) {
	d.warn(text)
	d.task = cmp.Or(d.task, text)
}

// match makes the line the same money as the entries that it resembles.
func (d *outcome) match(l *line) {
	d.Answer = Answer{What: AsSkipped, Who: l.Party()}
	d.matched = true
	l.Matched = nil
	for _, e := range l.twin.found {
		l.Matched = append(l.Matched, e.key)
		e.link = l
	}
}

// follow makes the line wait for other lines.
func (d *outcome) follow(why string) {
	d.why = why
	d.doubtAbout(DoubtFollows, "", "")
}

func (d *outcome) doubtAbout(doubt, like, evidence string) {
	if d.why != "" {
		d.doubt = doubt
		d.like = like
		d.evidence = evidence
	}
}

// assume makes a line wait in a review. Otherwise it only warns, because scripts rely on the assumption.
func (c *classifier) assume(d *decision, why string) {
	if c.in.Review {
		d.ask(why)
	} else {
		d.warning = why
	}
}

// claimEntry marks the entry that was booked from a line, so that no other line is matched with it.
func (c *classifier) claimEntry(l *line) {
	if e := c.account.byKey[l.ref]; e != nil {
		e.taken = true
		e.from = l
	}
}

// startMatch handles the unbooked lines that need no search for matching book entries. It reports
// whether l still needs that search, which [classifier.matchEntries] does.
//
// If the import is to book likely duplicates too, l is not matched at all. If l was
// matched before, it gets the same entries again. If it belongs to a batch that another statement
// lists in another form (as a total, or as single payments), it gets that batch's entries as a
// doubtful match.
func (c *classifier) startMatch(l *line) (unmatched bool) {
	switch {
	case c.in.Alike:
		l.Matched = nil
	case l.Matched != nil:
		l.twin.grade = sameID
		for _, key := range l.Matched {
			c.account.byKey[key].taken = true
			l.twin.found = append(l.twin.found, c.account.byKey[key])
		}
	case c.account.inBatch(l):
		if entries, waits := c.account.batchOf(l); !waits {
			l.twin = match[*entry]{found: entries, grade: doubtful}
		}
	default:
		return !l.Distinct && l.Repeats+l.LeftOut == ""
	}
	return false
}

// matchLines finds the entries that some lines resemble. An entry whose line is answered as a separate
// payment is then offered to the other lines.
func (c *classifier) matchLines(lines []*line) {
	c.matchEntries(lines)

	var rest []*line
	released := false
	for _, l := range lines {
		a := c.in.Answers[l.ref]
		switch {
		case !a.books():
			rest = append(rest, l)
		case !l.isBookedTransfer(a):
			for _, e := range l.twin.found {
				e.taken = false
				released = true
			}
		}
	}
	if released {
		c.matchEntries(rest)
	}
}

// prepare does the remaining work that needs all unbooked lines at once, and sorts open into the order in
// which to classify them. unmatched is the subset of open that may match any entry.
func (c *classifier) prepare(open, unmatched []*line) {
	c.reserveEnds(unmatched)
	c.learnFromAnswers(open)

	// Within a day, a line comes after those that it can depend on.
	later := []string{bank.KindHold, bank.KindRefund, bank.KindReinstated, bank.KindFee, bank.KindTransfer}
	slices.SortStableFunc(open, func(a, b *line) int {
		return cmp.Or(cmp.Compare(a.Date, b.Date), slices.Index(later, a.Kind)-slices.Index(later, b.Kind))
	})
	c.reserveDebts(open)
}

// leftForLater is the reason for waiting of a line that is answered with [AsLater].
const leftForLater = "you left it for later"

// classify decides an unbooked line by the first step that applies: a person has answered it, it matches
// existing entries, a rule classifies it, or it waits. It also returns what the decision has seen. The
// caller must pass the outcome to [accountView.remember] before it classifies the next line.
func (c *classifier) classify(l *line) (decision, sight) {
	answer, answered := c.in.Answers[l.ref]
	switch decides := answer.books() || answer.What == AsSkipped; {
	case c.in.Disputed[l.ref]:
		return decision{outcome: outcome{Answer: answer.cells(), why: disputedTransfer}}, seesAll
	case decides && answer.seenOf() != "":
		return c.takeRow(l, answer)
	case decides:
		return c.adapt(l, answer)
	}

	d := c.link(l)
	switch {
	case d.matched:
	case answer.What == AsLater:
		l.Question = leftForLater
		d = c.decide(l, c.ruleSet)
		d.ask(leftForLater)
	case answered:
		d = c.decide(l, c.ruleSet)
		if !answer.mayBeDecided() {
			d.ask(answer.check(l.Units))
		}
	case l.LeftOut != "":
		d = newDecision(Answer{What: AsSkipped, Who: l.Party()}, ByMatch)
	case c.in.LeaveRest:
		d = newDecision(Answer{What: AsSkipped, Who: l.Party()}, "")
	default:
		d = c.decide(l, c.ruleSet)
	}
	return d, seesAll
}

// takeRow passes on a row that is to be booked as written.
func (c *classifier) takeRow(l *line, a Answer) (decision, sight) {
	d := newDecision(a.cells(), ByPerson)
	if !c.in.Once {
		d.Answer = c.fillFromOptions(l, d.Answer)
	}
	return d, sight{list: a.seenOf(), allEntries: c.in.Alike}
}

func refsOf(entries []*entry) string {
	refs := make([]string, len(entries))
	for i, e := range entries {
		refs[i] = e.ref
	}
	return strings.Join(refs, ", ")
}

// link matches a line with the entries that it resembles, if the match is certain. Outside a review, it
// also takes a likely match, with a warning.
func (c *classifier) link(l *line) (d decision) {
	switch {
	case l.twin.grade == unrelated, l.Question == answeredBeforeMatch && l.Matched == nil:
		return d
	case l.twin.certain():
	case l.twin.grade == doubtful || c.in.Review:
		return d
	default:
		d.warning = "only its amount and date show that it is in the book already"
	}
	d.by = ByMatch
	d.match(l)
	return d
}

// applyRules returns what the rules say about a line.
func (c *classifier) applyRules(rules ruleSet, l *line) (d decision) {
	found := rules.matching(l)
	if old := rules.withoutDigits(l); old != nil && !slices.ContainsFunc(found, func(r *numberedRule) bool { return r.number <= old.number }) {
		found = slices.Insert(found, 0, old)
		c.assume(&d, "an old rule matches it only if digits are ignored")
	}
	// A rule that takes the bank for a donor must not turn its interest into a gift.
	if at := slices.IndexFunc(found, func(r *numberedRule) bool { return r.Origin == StarterRule && r.What == AsIncome }); at > 0 {
		words := found[at].patterns
		found = slices.DeleteFunc(found, func(r *numberedRule) bool {
			return r.What == AsGift && r.Kind == "" && !slices.ContainsFunc(words, banktext.PhraseOf(r.Says).Has)
		})
	}

	if at := slices.IndexFunc(found, func(r *numberedRule) bool { return r.What != "" }); at >= 0 {
		d.rule = found[at]
		d.by = ByRule
		d.Answer = d.rule.general()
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
func (c *classifier) fallBack(l *line, d *decision) {
	switch {
	case l.Kind != bank.KindPayment:
		d.ask(cmp.Or(l.Why, "no rule says how to book the kind "+l.Kind))
	case l.Units > 0 && c.isCard():
		d.What = AsTransfer
		d.ask("it came into a card's account: a transfer if it paid the card's bill, and income if a shop gave it back")
	case l.isTopUp() && c.in.Review && len(c.others) > 0 && !l.Distinct:
		d.What = AsTransfer
		d.mayBeOrdinary = true
	case l.Units > 0:
		d.What = AsGift
		d.by = ByFallback
		if l.isTopUp() {
			c.assume(d, "it may be a top-up with your own money")
		}
	default:
		d.What = AsPayment
		d.by = ByFallback
	}
}

// completeAll fills in the accounts and funds that a decision leaves open.
func (c *classifier) completeAll(l *line, d *decision) {
	parts := d.parts()
	for i := range parts {
		option, fit := c.complete(l, &parts[i], d.doubt != DoubtFund)
		if option == "" {
			continue
		}
		if _, answered := c.in.Answers[l.ref]; !answered && d.why == "" && !c.in.AskPerLine {
			d.unnamed = problem.Refuse(problem.ClassUsage, "usage", "name one", "there are several to choose from: %s", strings.Join(fit, ", ")).
				Try(problem.GiveOption, option)
		}
		d.ask(severalFit + strings.Join(fit, ", "))
	}
	d.Answer = parts[0].And(parts[1:]...)
}

// complete fills in an answer's account and fund from the import's defaults, or if there is only one
// candidate. Otherwise it returns the candidates, and the option that selects one for all lines.
func (c *classifier) complete(l *line, a *Answer, withFund bool) (option string, fit []string) {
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
	case AsSkipped, AsRefund, "":
		return "", nil
	case AsGift:
		choose(&a.Account, l.Source.From, "from", c.accountsFor(l, a))
	case AsOwed:
		side := "to"
		if l.Units > 0 {
			side = "from"
		}
		choose(&a.Account, "", side, c.accountsFor(l, a))
	case AsIncome:
		a.Account = c.inCurrency(a.Account)
		choose(&a.Account, "", "from", c.accountsFor(l, a))
	case AsPayment:
		a.Category = cmp.Or(a.Category, l.Source.Category)
		fallthrough
	case AsFee:
		choose(&a.Account, l.Source.To, "to", c.accountsFor(l, a))
	}
	if withFund {
		choose(&a.Fund, c.usualFund(l), "fund", labelsOf(c.funds))
	}
	if a.What == AsFee && a.Category == "" {
		a.Category = feeCategory(c.fund(a.Fund))
	}
	return option, fit
}

// inCurrency returns the income account to use in the statement's currency. If label names one in
// another currency, it returns an account of the same type, or "" if there is none.
func (c *classifier) inCurrency(label string) string {
	at := slices.IndexFunc(c.balance.Accounts, func(a books.BookAccount) bool { return a.Label == label && a.Income != "" })
	if at < 0 {
		return label
	}
	switch same := c.income(c.balance.Accounts[at].Income); {
	case slices.Contains(same, label), starterAccounts[label].Label != "":
		return label
	case len(same) > 0:
		return same[0]
	}
	return ""
}

// usualFund returns the import's default fund. In a review, that defaults to the only unrestricted one.
func (c *classifier) usualFund(l *line) string {
	if l.Source.Fund == "" && c.in.Review {
		if free := slices.DeleteFunc(slices.Clone(c.funds), func(f fundName) bool { return f.Restricted }); len(free) == 1 {
			return free[0].Label
		}
	}
	return l.Source.Fund
}
