package treasury

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// Values of [ImportedLine.By].
const (
	ByPerson   = "person"
	ByRule     = "rule"
	ByMatch    = "match"
	ByFallback = "fallback" // money in is a gift, and money out a payment
)

// Reasons for waiting that the register tells apart.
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
	by         string
	rule       *numberedRule
	fundKnown  bool   // the fund does not depend on the line's text
	fundChosen bool   // the fund is not merely the default
	after      *line  // the line that must be booked first
	refunds    *entry // the target of a refund
	learned    bool   // it repeats an earlier transfer

	why                   string // why it waits
	doubt, like, evidence string
	warning               string // what was assumed
	remark                string
}

// ask makes the line wait. The first reason stays.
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
func (s *statement) assume(d *decision, why string) {
	if s.in.Review {
		d.ask(why)
	} else {
		d.warning = why
	}
}

// classifyAll takes each line through the first step that applies: it is known, a person has answered
// it, it matches an entry, a rule classifies it, or it waits.
func (s *statement) classifyAll() {
	var open, unmatched []*line
	s.out.Lines = slices.Grow(s.out.Lines, len(s.lines))
	for _, l := range s.lines {
		l.at = len(s.out.Lines)
		s.out.Lines = append(s.out.Lines, ImportedLine{
			Line:    l.Line.Line,
			Date:    l.Date,
			Amount:  s.account.Asset.Text(l.Units),
			Units:   l.Units,
			State:   LineKnown,
			Ref:     s.postingRef(l.ref),
			Said:    vault.Clean(strings.Join([]string{l.Party(), l.Text, l.Fund, l.Category}, " ")),
			bankRef: l.ref,
		})
		if e := s.account.byKey[l.ref]; e != nil {
			e.taken = true
			e.from = l
		}
		if told := &s.out.Lines[l.at]; s.known[told.Ref] {
			if l.rewordedAs != "" {
				told.State = LineAlike
				told.bankRef = l.rewordedAs // so that a plan can book it after all
				told.record(&decision{Answer: Answer{What: AsSkipped, Who: l.Party()}, by: ByMatch})
				told.mark = told.Answer.mark()
			}
			continue
		}
		open = append(open, l)

		answer, answered := s.in.Answers[l.ref]
		switch {
		case s.in.Alike, answered && answer.What != AsSkipped && answer.What != "":
			l.Matched = nil
		case l.Matched != nil:
			l.twin.grade = sameID
			for _, key := range l.Matched {
				s.account.byKey[key].taken = true
				l.twin.found = append(l.twin.found, s.account.byKey[key])
			}
		case s.account.inBatch(l):
			if entries, waits := s.account.batchOf(l); !waits {
				l.twin = match[*entry]{found: entries, grade: doubtful}
			}
		case !l.Distinct && l.Repeats+l.LeftOut == "":
			unmatched = append(unmatched, l)
		}
	}
	s.matchEntries(unmatched)
	s.reserveEnds(unmatched)
	s.learnFromAnswers(open)

	// Within a day, a line comes after those that it can depend on.
	later := []string{bank.KindHold, bank.KindRefund, bank.KindReinstated, bank.KindFee, bank.KindTransfer}
	slices.SortStableFunc(open, func(a, b *line) int {
		return cmp.Or(cmp.Compare(a.Date, b.Date), slices.Index(later, a.Kind)-slices.Index(later, b.Kind))
	})
	for _, l := range open {
		s.classify(l)
	}
}

func (s *statement) classify(l *line) {
	told := &s.out.Lines[l.at]
	answer, answered := s.in.Answers[l.ref]
	d, linked := s.link(l, answer.What == AsSkipped)
	switch {
	case linked:
	case answer.What == AsLater:
		l.Question = "you left it for later"
		d = s.decide(l, s.ruleSet)
	case answered:
		d = s.takeAnswer(l, answer)
		if answer.What != AsSkipped && !answer.isUnchanged() { // so it is another payment
			l.Repeats = ""
		}
	case l.LeftOut != "":
		d = decision{Answer: Answer{What: AsSkipped, Who: l.Party()}, by: ByMatch}
	case s.in.LeaveRest:
		d = decision{Answer: Answer{What: AsSkipped, Who: l.Party()}}
	default:
		d = s.decide(l, s.ruleSet)
	}
	told.mark = cmp.Or(answer.since, d.mark())
	d.since = ""

	switch {
	case linked:
		told.State = LineAlike
		told.Ref = refsOf(l.twin.found)
	case d.doubt == DoubtDuplicate && l.Repeats != "" && l.Doubt == likelyRepeat && !s.in.Review:
		told.State = LineAlike
		told.Ref = d.like
		d = decision{Answer: d.Answer, by: ByMatch, warning: "it seems to repeat a line of another statement, but may be a second payment, so it waits in the inbox"}
	case d.why == "" && d.What == AsSkipped:
		told.State = LineSkipped
	default:
		told.State = LineBooked
		if d.why == "" {
			d.why = s.addAct(l, &d)
		}
	}
	told.record(&d)
	if d.What != AsSkipped && d.doubt != DoubtDuplicate {
		s.trackFunds(l, &d)
		s.addOriginal(l, &d)
	}
}

func (l *ImportedLine) record(d *decision) {
	l.Answer = d.Answer
	if d.more == nil {
		l.Answer.Amount = ""
	}
	l.By = d.by
	l.unruled = d.by == ByFallback
	l.fundChosen = d.fundChosen
	l.Remark = cmp.Or(d.warning, d.remark)
	l.assumed = d.warning != ""
	if d.more != nil {
		l.Parts = d.parts()
	}
	if d.rule != nil {
		l.Rule = d.rule.Origin != StarterRule
		l.RuleNumber = d.rule.number
	}
	if d.why != "" {
		l.wait(d.why, d.doubt)
		l.Like = d.like
		l.Evidence = d.evidence
	}
}

func (l *ImportedLine) wait(why, doubt string) {
	l.State = LineWrong
	l.Why = why
	l.Doubt = doubt
	l.By = ""
}

func refsOf(entries []*entry) string {
	refs := make([]string, len(entries))
	for i, e := range entries {
		refs[i] = e.ref
	}
	return strings.Join(refs, ", ")
}

// link matches a line with the entry that it resembles, if the evidence or a person says so.
func (s *statement) link(l *line, confirmed bool) (d decision, ok bool) {
	d = decision{Answer: Answer{What: AsSkipped, Who: l.Party()}, by: ByMatch}
	switch {
	case l.twin.grade == unrelated:
		return d, false
	case l.twin.certain():
	case confirmed:
		d.by = ByPerson
	case l.twin.grade == doubtful || s.in.Review:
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

// decide classifies a line that no person has answered.
func (s *statement) decide(l *line, rules ruleSet) decision {
	d := s.applyRules(rules, l)
	if d.What == AsSkipped && d.why == "" {
		if l.Question == leftOutBefore {
			s.assume(&d, l.Question)
		}
		return d
	}
	if r := d.rule; r != nil && r.Origin == StarterRule && r.Kind == "" && r.What == AsIncome && !slices.Contains(r.patterns, phraseOf(l.Text)) {
		s.assume(&d, mayBeInterest)
	}
	mentions := s.mentions(l)
	if len(mentions.funds) > 0 && l.Note != "" { // the note may be the evidence
		s.out.Lines[l.at].Said += " " + excerpt(l.Note)
	}
	if l.Kind == bank.KindPayment && !l.Distinct && l.twin.grade == unrelated && !s.asksAboutRepeat(l) && len(s.expected[l.Units]) > 0 {
		s.matchExpected(l, &d, mentions)
	}
	s.repeatTransfer(l, &d)
	if d.What == "" {
		s.fallBack(l, &d)
	}

	switch {
	case d.by == ByMatch:
	case l.Parts != nil:
		s.suggestParts(l, &d)
	case d.What == AsRefund:
		s.matchRefund(l, &d)
	case d.What == AsExchange:
		s.findExchange(l, &d)
	case l.Kind == bank.KindFee, l.Kind == bank.KindHold, l.Kind == bank.KindReinstated:
		s.followRelated(l, &d)
	default:
		s.guardAccounts(l, &d)
		if d.What == AsTransfer && d.Account == "" {
			s.transferAccount(l, &d)
		}
		if !l.Distinct && !s.asksAboutRepeat(l) {
			s.matchOtherEnd(l, &d)
		}
	}
	if d.by != ByMatch && d.more == nil && d.needsFund() {
		s.applyColumns(l, &d)
		s.guardFunds(l, &d, mentions)
		if d.What == AsTransfer && d.doubt != DoubtFund && !d.fundKnown {
			s.transferFunds(l, &d)
		}
	}
	if d.by == ByFallback && s.in.Review && l.Question != detailsErased {
		d.ask(noRule)
	}
	d.ask(l.Question)
	if d.learned {
		s.assume(&d, likeEarlierTransfer)
	}
	d.fundChosen = d.Fund != ""
	s.completeAll(l, &d)
	if d.more == nil && s.missingAccount(d.Answer) {
		d.ask("it needs the account " + d.Account + ", which confirming the line adds to the book")
	}

	if l.Repeats != "" {
		s.askAboutRepeat(l, &d)
	}
	if l.twin.grade != unrelated {
		d.why = "the book has an entry with this amount. Skip the line if it is the same money; otherwise say what it is"
		if s.in.Review { // an unedited plan must not book it again
			d.Answer = Answer{What: AsSkipped, Who: d.Who}
		}
		var evidence []string
		for _, e := range l.twin.found {
			evidence = append(evidence, s.summary(s.account, e))
		}
		d.doubtAbout(DoubtDuplicate, refsOf(l.twin.found), strings.Join(evidence, "; "))
	}
	if s.account.inBatch(l) && !s.in.Alike {
		s.askAboutBatch(l, &d)
	}
	return d
}

// applyRules returns what the rules say about a line.
func (s *statement) applyRules(rules ruleSet, l *line) (d decision) {
	found := rules.matching(l)
	if old := rules.withoutDigits(l); old != nil && !slices.ContainsFunc(found, func(r *numberedRule) bool { return r.number <= old.number }) {
		found = slices.Insert(found, 0, old)
		s.assume(&d, "an old rule matches it only if digits are ignored")
	}
	// A bank that once made a gift still pays interest.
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
	for _, r := range slices.Backward(found) {
		if r.What != "" {
			continue
		}
		d.Who = cmp.Or(r.Who, d.Who)
		d.Fund = cmp.Or(r.Fund, d.Fund)
		d.fundKnown = d.fundKnown || r.Field == fieldFund && r.Fund != ""
		if l.Kind == bank.KindPayment {
			d.Account = cmp.Or(d.Account, r.Account)
			d.Category = cmp.Or(r.Category, d.Category)
		}
	}
	d.Who = cmp.Or(d.Who, l.Party())
	return d
}

// fallBack classifies a line that no rule matches by its direction, unless that is known to be wrong.
func (s *statement) fallBack(l *line, d *decision) {
	switch {
	case l.Kind != bank.KindPayment:
		d.ask(cmp.Or(l.Why, "no rule says how to book the kind "+l.Kind))
	case l.Units > 0 && s.isCard():
		d.What = AsTransfer
		d.ask("it came into a card's account: a transfer if it paid the card's bill, and income if a shop gave it back")
	case l.isTopUp() && s.in.Review && len(s.others) > 0:
		d.What = AsTransfer
	case l.Units > 0:
		d.What = AsGift
		d.by = ByFallback
		if l.isTopUp() {
			s.assume(d, "it may be a top-up with your own money")
		}
	default:
		d.What = AsPayment
		d.by = ByFallback
	}
}

// takeAnswer completes a person's answer. A plan's row that was neither complete nor edited is no answer,
// but the answer to a similar line applies to it.
func (s *statement) takeAnswer(l *line, a Answer) decision {
	d := decision{Answer: a, by: ByPerson}
	if a.isUnchanged() && l.Kind == bank.KindFee && s.applyRules(s.ruleSet, l).Fund == "" { // its gift's fund may have been edited
		d.Fund = ""
		s.followRelated(l, &d)
		d.Fund = cmp.Or(d.Fund, a.Fund)
	}
	if p := s.approvedNamed(a.Settles); p != nil {
		d.Account = cmp.Or(d.Account, p.Moves[0].To)
		d.Fund = cmp.Or(d.Fund, p.Moves[0].Fund)
	}
	if d.more == nil && d.needsFund() && d.Fund == "" {
		if mentions := s.mentions(l); mentions.restricted() {
			d.askFund(mentions)
		} else if d.What == AsTransfer {
			funded := d
			s.transferFunds(l, &funded)
			d.Answer = funded.Answer
		}
	}
	s.completeAll(l, &d)
	if a.isUnchanged() && a.more == nil && (d.why != "" || d.check(l.Units) != "") {
		return s.decide(l, s.taught)
	}
	return d
}

// completeAll fills in the accounts and funds that a decision leaves open.
func (s *statement) completeAll(l *line, d *decision) {
	parts := d.parts()
	for i := range parts {
		option, fit := s.complete(l, &parts[i], d.doubt != DoubtFund)
		if option == "" {
			continue
		}
		if _, answered := s.in.Answers[l.ref]; !answered && d.why == "" && !s.in.AskPerLine && s.unnamed == nil {
			s.unnamed = problem.Refuse(problem.ClassUsage, "usage", "name one", "there are several to choose from: %s", strings.Join(fit, ", ")).
				Try(problem.GiveOption, option)
		}
		d.ask("several fit, so say which: " + strings.Join(fit, ", "))
	}
	d.Answer = parts[0].And(parts[1:]...)
}

// complete fills in an answer's account and fund from the import's defaults, or if there is only one
// candidate. Otherwise it returns the candidates, and the option that selects one for all lines.
func (s *statement) complete(l *line, a *Answer, withFund bool) (option string, fit []string) {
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
		gifts := s.income("")
		if len(gifts) == 0 {
			gifts = s.accounts(book.Income)
		}
		choose(&a.Account, l.Source.From, "from", gifts)
	case AsIncome:
		a.Account = s.inCurrency(a.Account)
		choose(&a.Account, "", "from", s.income(book.Earnings...))
	case AsPayment:
		a.Category = cmp.Or(a.Category, l.Source.Category)
		fallthrough
	case AsFee:
		choose(&a.Account, l.Source.To, "to", s.accounts(book.Spending))
	}
	if withFund {
		choose(&a.Fund, s.usualFund(l), "fund", labelsOf(s.funds))
	}
	return option, fit
}

// inCurrency replaces an income account in another currency with one of its type in the statement's.
func (s *statement) inCurrency(label string) string {
	at := slices.IndexFunc(s.balance.Accounts, func(a books.BookAccount) bool { return a.Label == label && a.Income != "" })
	if at < 0 {
		return label
	}
	switch same := s.income(s.balance.Accounts[at].Income); {
	case slices.Contains(same, label), starterAccounts[label].Label != "":
		return label
	case len(same) > 0:
		return same[0]
	}
	return ""
}

// usualFund returns the import's default fund. In a review, that defaults to the only unrestricted one.
func (s *statement) usualFund(l *line) string {
	if l.Source.Fund == "" && s.in.Review {
		if free := slices.DeleteFunc(slices.Clone(s.funds), func(f fundName) bool { return f.Restricted }); len(free) == 1 {
			return free[0].Label
		}
	}
	return l.Source.Fund
}
