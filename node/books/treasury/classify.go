package treasury

import (
	"cmp"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/books"
	"pyvnode/node/books/bank"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/vault"
)

// classify decides how to book a line: by the user's answer if there is one, and otherwise by the
// proposed answer.
func (s *statement) classify(l *bank.Line, ref string) {
	told := ImportedLine{Line: l.Line, Date: l.Date, Amount: s.out.Asset.Text(l.Units), Units: l.Units, State: LineBooked, Ref: s.postingRef(ref), Said: strings.TrimSpace(l.Who + " " + l.Text), bankRef: ref}
	defer func() { s.out.Lines = append(s.out.Lines, told) }()
	answer, answered := s.in.Answers[ref]
	if s.known[told.Ref] {
		told.State = LineKnown
		return
	}
	rule := ruleFor(s.rules, l, ref)
	var twin match
	if !s.in.Alike && (!answered || answer.What == AsSkipped) {
		if twin = s.alike(l, rule); twin.verdict == sameParty {
			told.State, told.Ref, told.Answer = LineAlike, twin.refs, Answer{What: AsSkipped, Who: l.Who}
			told.mark = cmp.Or(answer.since, told.Answer.mark())
			return
		}
	}
	mentions := s.mentions(l)
	proposed, why := s.propose(l, rule, mentions, answered)
	askFund := mentions.proposeFund(&proposed, rule)
	if approved := s.approvedNamed(answer.Settles); approved != nil {
		proposed, askFund = approved.answer(l.Who), false
	} else if approved, certain := s.matchApproved(l, answered); approved != nil {
		proposed, askFund, why, rule = approved.answer(l.Who), false, "", nil
		if told.Remark = "it is the approved payment " + proposed.Settles; !certain {
			why = "it has the amount of the approved payment " + proposed.Settles + ", but not its payee's name. Confirm the line if it is that payment; otherwise clear what it settles"
			told.Doubt, told.Like, told.Remark = DoubtApproved, proposed.Settles, ""
		}
	}
	if !answered {
		answer, told.Rule = proposed, rule != nil && proposed.What == cmp.Or(rule.What, proposed.What) && proposed.Fund == cmp.Or(rule.Fund, proposed.Fund)
		if s.in.LeaveRest {
			answer = Answer{What: AsSkipped, Who: l.Who}
		}
	}
	taken := answered && answer.isUnchanged()
	if answered || answer.What == AsSkipped {
		why, told.Doubt, told.Like = "", "", ""
	} else if why == "" && told.Remark == "" {
		if why, told.Remark = twin.doubt(); why != "" {
			told.Doubt, told.Like = DoubtDuplicate, twin.refs
		}
	}
	if (taken || !answered && why == "") && len(s.answered) > 0 && s.isIncomplete(answer, l) {
		s.borrow(&answer, l, ref, mentions)
	}
	if answer.needsFund() && answer.Fund == "" && (askFund || mentions.restricted()) { // the default fund must not answer this
		if why == "" {
			why, told.Doubt = mentions.question(), DoubtFund
		}
		s.complete(&answer)
		answer.Fund = ""
	} else if option, fit := s.complete(&answer); option != "" && why == "" {
		why = "several fit, so say which: " + strings.Join(fit, ", ")
		if !answered && !s.in.AskPerLine && s.unnamed == nil {
			s.unnamed = problem.Refuse(problem.ClassUsage, "usage", "name one", "there are several to choose from: %s", strings.Join(fit, ", ")).Try(problem.GiveOption, option)
		}
	}
	if mentions.certain && mentions.only(answer.Fund) && mentions.restricted() {
		told.Remark = cmp.Or(told.Remark, "its text names the fund "+answer.Fund)
	}
	told.mark, answer.since = cmp.Or(answer.since, answer.mark()), ""
	told.Answer = answer
	var learned *Rule
	if answered && !taken {
		if s.complete(&proposed); askFund {
			proposed.Fund = ""
		}
		learned = learn(l, ref, answer, proposed, mentions)
	}
	switch why = cmp.Or(why, answer.check(l.Units)); {
	case why != "":
		told.State, told.Why = LineWrong, why
	case answer.What == AsSkipped:
		if told.State = LineSkipped; learned != nil {
			s.learned = append(s.learned, *learned)
		}
		if learned != nil || rule != nil && rule.Says == ref {
			s.noteSkipped(l, ref)
		}
	default:
		post := s.transaction(l, &answer, told.Ref)
		told.Fee, told.Promise = answer.What == AsFee, settledBy(post)
		private := answer
		if approved := s.approvedNamed(answer.Settles); approved != nil && answer.What == AsPayment {
			post, told.Promise = &books.NewTransaction{Ref: post.Ref, Date: post.Date, Proposal: approved.BookProposal.ID.String()}, ""
			if approved.Recipient != "" { // the approved payee stays
				private.Who = ""
			}
		}
		if answer.What == AsTransfer {
			told.Transfer = answer.Account
		}
		act, entries := books.BookAct{Post: post}, s.private(l, &private, told.Ref)
		publish(&act, s.appendEntries(make([]privateEntry, 0, maxLineEntries), entries), s.Vault.Network())
		s.acts = append(s.acts, bankAct{at: len(s.out.Lines), post: act.Post, entries: entries, learned: learned})
	}
}

// takeAnswers turns the user's answers into temporary rules for similar lines in the same statement
// that have no answer.
func (s *statement) takeAnswers(lines []bank.Line, refs []string) {
	for i, ref := range refs {
		if a, ok := s.in.Answers[ref]; ok && !a.isUnchanged() && !s.isIncomplete(a, &lines[i]) && a.What != AsSkipped {
			a.since = ""
			if r := learn(&lines[i], ref, a, Answer{}, s.mentions(&lines[i])); r != nil {
				s.answered = append(s.answered, *r)
			}
		}
	}
}

// borrow completes an answer from the user's answer to a similar line of the same statement.
func (s *statement) borrow(a *Answer, l *bank.Line, ref string, mentions fundMentions) {
	same := ruleFor(s.answered, l, ref)
	if same == nil {
		return
	}
	borrowed := same.answer(a.Who).Since(a.since)
	if borrowed.Fund == "" || !mentions.coveredBy(same) {
		borrowed.Fund = a.Fund
	}
	*a = borrowed
}

// isIncomplete reports whether an answer lacks required information.
func (s *statement) isIncomplete(a Answer, l *bank.Line) bool {
	if a.needsFund() && a.Fund == "" && s.mentions(l).restricted() {
		return true
	}
	option, _ := s.complete(&a)
	return option != "" || a.check(l.Units) != ""
}

// propose classifies a line by a rule or by the bank's description. If the user must decide, why
// holds the question.
func (s *statement) propose(l *bank.Line, rule *Rule, mentions fundMentions, answered bool) (a Answer, why string) {
	a.Who = l.Who
	if rule != nil {
		a = rule.answer(l.Who)
	}
	isInterest := l.Units > 0 && interest.in(l)
	if isInterest && a.What == AsGift && !interest.in(&bank.Line{Text: rule.Says}) { // the rule was learned from another kind of line
		a = Answer{Who: a.Who}
	}
	if a.What == "" {
		for _, tell := range []func(*bank.Line) (Answer, string){s.refund, s.exchange, s.transfer, s.owed} {
			if found, why := tell(l); found.What != "" || why != "" {
				found.Who = a.Who
				return found, why
			}
		}
		switch {
		case isInterest && len(s.income(book.Interest)) == 0:
			return a, "it looks like interest, which is not a gift. Add an account for income from interest, or say what the line is"
		case isInterest:
			a.What, a.Account = AsIncome, s.income(book.Interest)[0]
		case l.Units > 0:
			a.What = AsGift
		case s.mapping.IsFee(l) && !s.isCard(): // a card's fee is a debt that is paid later
			a.What = AsFee
		default:
			a.What = AsPayment
		}
	}
	if (a.What == AsGift || a.What == AsPayment) && !answered {
		if settles := s.promise(l.Units < 0, strings.TrimPrefix(s.out.Asset.Text(l.Units), "-"), s.out.Asset, mentions); settles != nil {
			a.Fund, a.Settles = settles.Fund, settles.ID.String()[:records.ShortBallot]
		}
	}
	return a, ""
}

// promise removes and returns the single open pledge, or commitment in this account, with the given
// amount. It returns nil unless there is exactly one, or if the line mentions another fund.
func (s *statement) promise(commits bool, amount string, asset book.Asset, mentions fundMentions) *books.OpenPromise {
	fits := func(p books.OpenPromise) bool {
		account := ""
		if commits {
			account = s.book.Of
		}
		return p.Account == account && p.Asset == asset && p.Open == amount && (!mentions.restricted() || mentions.only(p.Fund))
	}
	i := slices.IndexFunc(s.promises, fits)
	if i < 0 || slices.ContainsFunc(s.promises[i+1:], fits) {
		return nil
	}
	found := s.promises[i]
	s.promises = slices.Delete(slices.Clone(s.promises), i, i+1)
	return &found
}

// complete fills in an answer's account and fund if there is only one candidate. Otherwise it
// returns the candidates, and the option that selects one for all lines.
func (s *statement) complete(a *Answer) (option string, fit []string) {
	choose := func(into *string, given, by string, all []string) {
		if *into = cmp.Or(*into, given); *into == "" && len(all) == 1 {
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
		choose(&a.Account, s.label(s.in.From), "from", gifts)
	case AsIncome:
		choose(&a.Account, "", "from", s.income(book.Earnings...))
	case AsPayment, AsFee:
		choose(&a.Account, s.label(s.in.To), "to", s.accounts(book.Spending))
	}
	if a.What == AsPayment {
		a.Category = cmp.Or(a.Category, s.in.Category)
	}
	var funds []string
	for _, f := range s.balance.Funds {
		if !f.Retired {
			funds = append(funds, f.Label)
		}
	}
	choose(&a.Fund, s.label(s.in.Fund), "fund", funds)
	return option, fit
}

// interest lists the words with which banks describe interest.
var interest = newPhraseSet([]string{"interest", "interests", "zinsen", "habenzinsen", "intérêts", "intereses", "rente", "interessi", "faiz",
	"intérêt", "gross int", "net int", "credit int", "int paid", "int earned", "dividend", "dividends", "zins", "zinsgutschrift", "zinsertrag", "zinszahlung",
	"guthabenzinsen", "habenzins", "creditrente", "spaarrente", "renter", "ränta", "korko", "odsetki", "juros", "úrok", "kamat"})

// income returns the labels of the active income accounts of the given types. The type "" means
// gifts.
func (s *statement) income(sorts ...book.Earning) (labels []string) {
	for _, a := range s.balance.Accounts {
		if a.Class == book.Income && slices.Contains(sorts, a.Income) && a.Asset == s.account.Asset && !a.Retired {
			labels = append(labels, a.Label)
		}
	}
	return labels
}

// accounts returns the labels of the other active accounts of the given classes, in the statement's
// currency.
func (s *statement) accounts(classes ...book.Class) (labels []string) {
	for _, a := range s.balance.Accounts {
		if slices.Contains(classes, a.Class) && a.Asset == s.account.Asset && a.ID != s.account.ID && !a.Retired {
			labels = append(labels, a.Label)
		}
	}
	return labels
}

// label resolves the ID of an account or a fund to its label. Other names are returned unchanged,
// for the book to validate.
func (s *statement) label(name string) string {
	for _, a := range s.balance.Accounts {
		if a.ID.String() == name {
			return a.Label
		}
	}
	for _, f := range s.balance.Funds {
		if f.ID.String() == name {
			return f.Label
		}
	}
	return name
}

// transaction builds the transaction for a line.
func (s *statement) transaction(l *bank.Line, a *Answer, ref string) *books.NewTransaction {
	t := &books.NewTransaction{Ref: ref, Date: l.Date.String(), Units: max(l.Units, -l.Units), Fund: a.Fund, Category: a.Category, From: s.book.Of, To: a.Account}
	if l.Units > 0 {
		t.From, t.To = t.To, t.From
	}
	switch a.What {
	case AsGift, AsIncome:
		t.Type = string(book.Donation)
	case AsPayment:
		t.Type = string(book.Payment)
	case AsFee:
		if t.Type = string(book.Fee); s.isCard() {
			t.Type = string(book.Payment)
		}
	case AsTransfer:
		if t.Type = string(book.Transfer); s.isCard() || slices.Contains(s.accounts(book.Payable), a.Account) { // payment of a card bill
			t.Type = string(book.Payment)
		}
	case AsOwed:
		s.settlesOwed(t, l, a)
	case AsExchange:
		exchanged(t, l.Units, a.Settles, s.out.Asset)
	case AsRefund:
		return &books.NewTransaction{Type: string(book.Refund), Ref: t.Ref, Date: t.Date, Units: t.Units, Target: a.Settles}
	}
	if a.What == AsGift || a.What == AsPayment {
		t.Promise = a.Settles
		if i := slices.IndexFunc(s.balance.Promises, func(p books.OpenPromise) bool { return a.Settles != "" && books.Names(a.Settles, p.ID, "") }); i >= 0 {
			t.Promise = s.balance.Promises[i].ID.String()
		}
	}
	return t
}

// lineEntry is the compact form of a line's vault entry. An import holds those of all lines at once,
// and a [vault.Entry] is five times as large.
type lineEntry struct {
	id       uuid.UUID
	salt     vault.Salt
	as, text string // text is the counterparty's name, or for asPaper the bank's description
}

// maxLineEntries is the number of vault entries that a line can have.
const maxLineEntries = 2

func (e *lineEntry) person() vault.Person {
	if e.as == asPaper {
		return vault.Person{Name: statementNote, Notes: e.text}
	}
	return vault.Person{Name: e.text}
}

// appendEntries appends the full form of a line's entries.
func (s *statement) appendEntries(all []privateEntry, line []lineEntry) []privateEntry {
	for i := range line {
		e := &line[i]
		all = append(all, privateEntry{Entry: vault.Entry{ID: e.id, Ballot: s.bookID, Salt: e.salt, Person: e.person()}, as: e.as})
	}
	return all
}

// private builds a line's vault entries: the counterparty and the bank's description.
func (s *statement) private(l *bank.Line, a *Answer, ref string) (all []lineEntry) {
	add := func(as, text string) {
		what := as + "0"
		if as != asPaper && text != l.Who { // a name that differs from the bank's gets its own entry
			what += " " + text
		}
		derived := s.deriver.Entry(s.bookID, ref, what, vault.Person{})
		all = append(all, lineEntry{derived.ID, derived.Salt, as, text})
	}
	if a.Who != "" {
		switch a.What {
		case AsGift:
			add(asDonor, a.Who)
		case AsPayment, AsFee, AsOwed, AsIncome:
			add(asRecipient, a.Who)
		}
	}
	if l.Text != "" {
		add(asPaper, l.Text)
	}
	return all
}
