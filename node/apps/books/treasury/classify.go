package treasury

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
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
)

// decision is how a line is booked, or the suggestion for one that waits.
type decision struct {
	Answer
	by   string
	rule *numberedRule

	// fundKnown is set if the fund comes from a column or a related entry, not from the line's
	// text.
	fundKnown bool

	// fundChosen is set if the line had a fund before the defaults were filled in.
	fundChosen bool

	after   *line  // the line that must be booked first
	refunds *entry // the target of a refund

	// learned is set if the line is taken for a transfer because it is worded like an earlier one.
	learned bool

	history learning

	// debts are the open debts that the user is offered for the line.
	debts []OpenDebt

	// mayPayNoDebt is set if the line probably settles none of the offered debts.
	mayPayNoDebt bool

	// guess is the answer that scripts get instead of the suggestion. It may be nil.
	guess *Answer

	// undecided lists the cells that only a guess can fill. It is set only in a review.
	undecided guessedCells

	// planned is the answer that an earlier plan gave to a similar line. It may be nil.
	planned *Answer

	// why is the reason for which the line waits. It is empty if the line can be booked.
	why string

	doubt, like, evidence string

	// warning says what was assumed in order to book the line.
	warning string

	remark string

	// citesNote is set if the line's note may be the evidence for a fund. The report then shows it.
	citesNote bool

	// unnamed is set if several accounts or funds fit the line, and the user has not named a
	// default. The import then fails with this error.
	unnamed error
}

// ask makes the line wait. If it already waits, the earlier reason is kept.
func (d *decision) ask(why string) { d.why = cmp.Or(d.why, why) }

// follow makes the line wait for other lines.
func (d *decision) follow(why string) {
	d.why = why
	d.doubtAbout(DoubtFollows, "", "")
}

func (d *decision) doubtAbout(doubt, like, evidence string) {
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
// If the user has asked for l to be booked as a new entry, it is not matched at all. If l was
// matched before, it gets the same entries again. If it belongs to a batch that another statement
// lists in another form (as a total, or as single payments), it gets that batch's entries as a
// doubtful match.
func (c *classifier) startMatch(l *line) (unmatched bool) {
	answer, answered := c.in.Answers[l.ref]
	switch {
	case c.in.Alike, answered && answer.What != AsSkipped && answer.What != "" && !answer.acceptsTransfer():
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

// prepare does the work that needs all unbooked lines at once, and sorts open into the order in
// which to classify them. unmatched is the subset of open that may match any entry.
func (c *classifier) prepare(open, unmatched []*line) {
	c.matchEntries(unmatched)
	c.reserveEnds(unmatched)
	c.learnFromAnswers(open)

	// Within a day, a line comes after those that it can depend on.
	later := []string{bank.KindHold, bank.KindRefund, bank.KindReinstated, bank.KindFee, bank.KindTransfer}
	slices.SortStableFunc(open, func(a, b *line) int {
		return cmp.Or(cmp.Compare(a.Date, b.Date), slices.Index(later, a.Kind)-slices.Index(later, b.Kind))
	})
	c.reserveDebts(open)
}

// classify decides an unbooked line by the first step that applies: it matches existing entries
// (linked), a person has answered it, a rule classifies it, or it waits. The caller must pass the
// outcome to [classifier.remember] before it classifies the next line.
func (c *classifier) classify(l *line) (d decision, linked bool) {
	answer, answered := c.in.Answers[l.ref]
	isOtherEnd := answer.acceptsTransfer() && l.twin.grade != unrelated && l.twin.found[0].crosses
	d, linked = c.link(l, answer.What == AsSkipped || isOtherEnd)
	switch {
	case linked:
	case answer.What == AsLater:
		l.Question = "you left it for later"
		d = c.decide(l, c.ruleSet)
	case answered:
		d = c.takeAnswer(l, answer)
		if answer.What != AsSkipped && !answer.isUnchanged() { // The user says that it is a separate payment.
			l.Repeats = ""
		}
	case l.LeftOut != "":
		d = decision{Answer: Answer{What: AsSkipped, Who: l.Party()}, by: ByMatch}
	case c.in.LeaveRest:
		d = decision{Answer: Answer{What: AsSkipped, Who: l.Party()}}
	default:
		d = c.decide(l, c.ruleSet)
	}
	return d, linked
}

// remember makes the final decision about a line available to later lines. ref is the line's
// reference in the book.
func (c *classifier) remember(l *line, d *decision, ref string) {
	l.waits = d.why != ""
	if d.What != AsSkipped && d.doubt != DoubtDuplicate {
		c.trackFunds(l, d)
		c.addOriginal(l, d, ref)
	}
}

func refsOf(entries []*entry) string {
	refs := make([]string, len(entries))
	for i, e := range entries {
		refs[i] = e.ref
	}
	return strings.Join(refs, ", ")
}

// link matches a line with the entries that it resembles, if the match is certain or a person has
// confirmed it. Outside a review, it also takes a likely match, with a warning.
func (c *classifier) link(l *line, confirmed bool) (d decision, ok bool) {
	d = decision{Answer: Answer{What: AsSkipped, Who: l.Party()}, by: ByMatch}
	switch {
	case l.twin.grade == unrelated:
		return d, false
	case l.twin.certain():
	case confirmed:
		d.by = ByPerson
	case l.twin.grade == doubtful || c.in.Review:
		return d, false
	default:
		d.warning = "only its amount and date show that it is in the book already"
	}
	l.Matched = nil
	for _, e := range l.twin.found {
		l.Matched = append(l.Matched, e.key)
		e.link = l
	}
	return d, true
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
			return r.What == AsGift && r.Kind == "" && !slices.ContainsFunc(words, phraseOf(r.Says).has)
		})
	}

	if at := slices.IndexFunc(found, func(r *numberedRule) bool { return r.What != "" }); at >= 0 {
		d.rule = found[at]
		d.by = ByRule
		d.Answer = d.rule.general()
		d.Who = d.rule.Who
		d.fundKnown = d.rule.Field == fieldFund && d.Fund != ""
	}
	if d.rule != nil && d.rule.Origin == PlanRule && !c.in.Review {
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
	case l.isTopUp() && c.in.Review && len(c.others) > 0:
		d.What = AsTransfer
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
		d.ask("several fit, so say which: " + strings.Join(fit, ", "))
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
		gifts := c.income("")
		if len(gifts) == 0 {
			gifts = c.accounts(book.Income)
		}
		choose(&a.Account, l.Source.From, "from", gifts)
	case AsOwed:
		if a.Settles == books.NoDebt && l.Units > 0 {
			choose(&a.Account, "", "from", c.accounts(book.Receivable))
		} else if a.Settles == books.NoDebt {
			choose(&a.Account, "", "to", c.accounts(book.Liability))
		}
	case AsIncome:
		a.Account = c.inCurrency(a.Account)
		choose(&a.Account, "", "from", c.income(book.Earnings...))
	case AsPayment:
		a.Category = cmp.Or(a.Category, l.Source.Category)
		fallthrough
	case AsFee:
		choose(&a.Account, l.Source.To, "to", c.accounts(book.Spending))
	}
	if withFund {
		choose(&a.Fund, c.usualFund(l), "fund", labelsOf(c.funds))
	}
	if a.What == AsFee && a.Category == "" {
		a.Category = feeCategory(c.fund(a.Fund))
	}
	return option, fit
}

// feeCategory returns the category under which a fund's terms allow a fee. It returns "" if the fund
// needs none, or has none. The fund may be nil.
func feeCategory(f *books.BookFund) string {
	if f == nil || f.Terms == nil || len(f.Terms.Categories) == 0 {
		return ""
	}
	for _, category := range f.Terms.Categories {
		if strings.EqualFold(category, report.FeeCategory) {
			return category
		}
	}
	return f.Terms.Administration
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
