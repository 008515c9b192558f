package treasury

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/core/records"
)

// approval is an approved payment, with the private name of its payee.
type approval struct {
	books.ProposalOf
	Payee string // empty if this node does not know it
}

// expectedItem is money that the book expects to move: an approved payment, a pledge or a
// commitment. A [debtIndex] has the bills and invoices.
type expectedItem struct {
	Answer
	proposal *approval // nil unless the item is an approved payment
	debt     *openDebt // the debt that the approved payment settles, or nil
	byAge    bool      // The approved payment fits several debts, and names none.
	taken    bool

	// inDebtAccount is set if the approved payment goes to an account for debts or loans.
	inDebtAccount bool
}

// evidence describes the item to a person who is asked whether a line settles it.
func (item *expectedItem) evidence() string {
	if item.proposal == nil || len(item.proposal.Moves) == 1 {
		return item.Who
	}
	return strings.TrimPrefix(item.Who+", "+describeApproved(item.proposal), ", ")
}

// mayPay reports whether booking the item can settle one of some debts.
func (item *expectedItem) mayPay(debts []*openDebt) bool {
	if item.debt != nil {
		return slices.Contains(debts, item.debt)
	}
	return item.inDebtAccount
}

// setExpected lists the items that a line of the account can settle, by amount. It omits those that
// the answers settle. guessed holds the debts that reports only guess to be paid.
func (v *accountView) setExpected(debts, guessed []books.ReportLine, approved []approval, answers map[string]Answer) {
	answered := map[string]bool{}
	for _, a := range answers {
		for _, part := range a.parts() {
			answered[part.Settles] = true
		}
	}
	v.expected = map[int64][]*expectedItem{}
	add := func(units int64, item *expectedItem) {
		if v.fund(item.Fund) != nil && !answered[item.Settles] {
			v.expected[units] = append(v.expected[units], item)
		}
	}

	v.debts = newDebtIndex(debts)
	v.debts.guessed = newDebtIndex(guessed)
	debts = slices.DeleteFunc(slices.Clone(debts), func(o books.ReportLine) bool { return o.Units < 0 })
	v.approved = approved
	debtAccounts := v.accounts(book.Liability, book.Receivable)
	for i := range v.approved {
		p := &v.approved[i]
		if p.SetAside { // It counts only for an answer that gives its ID.
			continue
		}
		units := v.unitsOf(p)
		item := &expectedItem{proposal: p, inDebtAccount: slices.Contains(debtAccounts, p.Moves[0].To)}
		item.Answer = Answer{
			What:     AsPayment,
			Who:      p.Payee,
			Account:  p.Moves[0].To,
			Fund:     p.Moves[0].Fund,
			Category: p.Category,
			Settles:  shortProposalID(p),
		}

		debt, candidates := debtPaidBy(p, debts)
		item.byAge = p.Settles == "" && candidates > 1
		if debt != nil {
			p.Settles = debt.Ref
			item.Who = cmp.Or(p.Payee, debt.Who)
			item.debt = v.debts.named(Answer{What: AsOwed, Account: debt.Of, Fund: debt.Fund, Settles: debt.Ref})
			// Another proposal of the same amount must be for another debt.
			debts = slices.DeleteFunc(debts, func(o books.ReportLine) bool { return o.Ref == p.Settles && o.Units == -units })
			if answered[p.Settles] && debt.Units == -units {
				continue
			}
		}
		add(units, item)
	}
	if v.isCard() {
		return
	}

	for _, promise := range v.balance.Promises {
		units, err := promise.Asset.Units(promise.Open)
		id := promise.ID.String()[:records.ShortBallot]
		switch {
		case err != nil || promise.Asset != v.account.Asset:
		case promise.Account == "":
			add(units, &expectedItem{Answer: Answer{What: AsGift, Who: v.describe(&entry{party: promise.Donor}).Who, Fund: promise.Fund, Settles: id}})
		case promise.Account == v.account.Label:
			add(-units, &expectedItem{Answer: Answer{What: AsPayment, Fund: promise.Fund, Settles: id}})
		}
	}
}

// unitsOf returns the amount of the statement line that would show a proposed payment.
func (v *accountView) unitsOf(p *approval) (units int64) {
	for _, m := range p.Moves {
		if m.From == v.account.Label && m.Asset == v.account.Asset {
			units -= m.Units
		}
	}
	return units
}

// debtPaidBy returns the open debt that an approved payment is for, or else the number of debts in
// the payment's account and fund. A payment that names no debt is for its payee's oldest debt of the
// same amount, or for the payee's only debt if that is larger.
func debtPaidBy(p *approval, debts []books.ReportLine) (debt *books.ReportLine, candidates int) {
	if len(p.Moves) != 1 {
		return nil, 0
	}

	m := p.Moves[0]
	var payees []books.ReportLine
	for _, o := range debts {
		if o.What != string(report.Owes) || o.Of != m.To || o.Fund != m.Fund {
			continue
		}
		candidates++
		if o.Ref == p.Settles {
			return &o, 0
		}
		if p.Settles == "" && p.Payee != "" && banktext.NameWords(o.Who) == banktext.NameWords(p.Payee) {
			payees = append(payees, o)
		}
	}

	for _, o := range payees {
		if o.Units == m.Units || (len(payees) == 1 && o.Units > m.Units) {
			return &o, 0
		}
	}
	return nil, candidates
}

// approvedFor returns the approved payment that an answer books, or nil. The answer names either the
// proposal or the debt that the proposal pays.
func (v *accountView) approvedFor(a Answer, units int64) *approval {
	if a.What == AsPayment {
		return v.approvedNamed(a.Settles)
	}
	for i := range v.approved {
		p := &v.approved[i]
		namesItsDebt := a.What == AsOwed && a.Settles != "" && p.Settles == a.Settles
		if namesItsDebt && !p.SetAside && v.unitsOf(p) == units {
			return p
		}
	}
	return nil
}

// approvedNamed returns the approved payment whose ID starts with prefix, or nil.
func (v *accountView) approvedNamed(prefix string) *approval {
	for i := range v.approved {
		if prefix != "" && books.Names(prefix, v.approved[i].BookProposal.ID, "") {
			return &v.approved[i]
		}
	}
	return nil
}

const (
	onlyAmount      = "only its amount shows which pledge, commitment or bill it settles"
	matchesApproval = "it matches an approved payment, so confirm that it is that payment"
)

// matchExpected matches a line with an approved payment, a pledge or a commitment of the same amount.
func (c *classifier) matchExpected(l *line, d *decision, mentions fundMentions) {
	if len(c.expected[l.Units]) == 0 {
		return
	}
	payeesDebts := c.debts.ofPayee(l, d.Who)
	m := best(c.expected[l.Units], func(item *expectedItem) grade {
		g := gradeName(item.Who, l, d.Who)
		switch {
		case item.taken, c.debts.exact[l] != nil && c.debts.exact[l] != item.debt:
			return unrelated
		case l.PaysNoDebt && item.mayPay(payeesDebts):
			return unrelated
		case g == exact && item.What != AsGift:
			return g
		case item.proposal != nil:
			return doubtful
		case d.What != "" && d.What != item.What && !d.rule.catchesAll(), mentions.contradicts(item.Fund):
			return unrelated
		case item.What == AsGift:
			return gradePledge(item, l, g)
		case l.Party() == "", g == likely:
			return likely
		}
		return unrelated
	})
	if m.grade == unrelated {
		return
	}
	if c.askAboutDebtsFirst(l, d, m.found[0], payeesDebts) {
		return
	}
	isPledge := m.found[0].What == AsGift
	isAmbiguous := m.tied && (m.grade == likely || isPledge)
	if isAmbiguous && !c.in.Review {
		return
	}

	item, ruled := m.found[0], d.Answer
	debtWarning := ""
	if d.warning == onlyGuessed || d.warning == otherAmounts || d.warning == similarPayee {
		debtWarning = d.warning
	}
	item.taken = m.grade > doubtful
	*d = newDecision(item.Answer, ByMatch)
	d.warning = debtWarning
	d.Who = ruled.Who
	if item.debt != nil && item.taken && c.debts.exact[l] == nil {
		item.debt.Units -= l.size()
	}
	if item.Account == "" && ruled.What == item.What {
		d.Account = ruled.Account
		d.Category = ruled.Category
	}
	switch {
	case m.grade == doubtful && isPledge:
		d.ask("it has the amount of a pledge, but not its donor's name, so say whether it settles that pledge")
		d.doubtAbout(DoubtSettles, item.Settles, item.evidence())
	case m.grade == doubtful:
		d.ask("it has the amount of an approved payment, but not its payee's name. Confirm the line if it is that payment; otherwise clear what it settles")
		d.doubtAbout(DoubtApproved, item.Settles, item.evidence())
	case item.debt != nil && !item.debt.isDueBy(l):
		d.ask("it seems to be an approved payment, but that settles a debt which is dated after it")
		d.doubtAbout(DoubtApproved, item.Settles, item.evidence())
	case m.certain() && isPledge: // a donor can also give besides their pledge
		c.assume(d, "its amount and donor suggest that it settles a pledge")
		d.doubtAbout(DoubtSettles, item.Settles, item.evidence())
	case !m.certain():
		c.assume(d, onlyAmount)
		d.doubtAbout(DoubtSettles, item.Settles, item.evidence())
	case item.byAge:
		c.assume(d, "the approved payment names no bill, and several are open, so reports will guess which one it settles")
		d.doubtAbout(DoubtSettles, item.Settles, item.evidence())
	case item.proposal != nil && !c.in.FromFile:
		// The line is in the inbox, where answering another line must not use up an approval.
		d.ask(matchesApproval)
		d.doubtAbout(DoubtApproved, item.Settles, item.evidence())
	case item.proposal != nil:
		d.remark = "it is the approved payment " + item.Settles
	}

	if item.debt != nil && item.debt.Date > l.Date {
		d.warn(paysLaterDebt)
	}
	c.noteApprovedPart(l, d)
}

// askAboutDebtsFirst asks about the debts of a line's payee before the line is matched with an item
// that settles none of them, which could count the same money twice. It reports whether it has asked.
// A pledge or commitment gives way only to debts that add up to the line.
func (c *classifier) askAboutDebtsFirst(l *line, d *decision, item *expectedItem, debts []*openDebt) bool {
	if l.PaysNoDebt || item.mayPay(debts) {
		return false
	}
	if item.proposal == nil && debtsAddingUpTo(debts, l.size()) == nil {
		return false
	}

	isNewSpending := item.proposal != nil && !item.inDebtAccount && item.Who != ""
	hasFullName := gradeName(item.Who, l, d.Who) == exact
	open, guessed := c.debtsOfApproved(l, d, item)
	var similar []*openDebt // These give way to the approval, unless they add up to the line.
	if item.proposal != nil && !item.inDebtAccount {
		similar = c.debtsOfCutNames(l, d.Who, item.Who)
	}

	var asked bool
	switch {
	case isNewSpending && hasFullName && !l.hasNameOfAny(slices.Concat(open, guessed), d.Who):
		similar = withGuessed(joinDebts(similar, open), guessed)
	case isNewSpending && hasFullName && exceedsAll(l, withGuessed(open, guessed)):
		d.warning = otherAmounts
	// Only a review can offer debts. In any other import, a line that lacks the approved payee's name
	// waits anyway, so the inbox asks about them.
	case !isNewSpending, !c.in.Review && !hasFullName, exactMatch(l, d.Who, debts) != nil:
		asked = c.matchPayeesDebts(l, d)
	case !hasFullName && len(debts) == 0:
		if c.askWhetherApprovedPayee(l, d, item) {
			return true
		}
	default:
		asked = c.askAboutDebts(l, d, open, guessed)
	}
	if !asked {
		asked = c.noteSimilarDebts(l, d, similar, debtsAddingUpTo(similar, l.size()) != nil)
	}
	if asked && d.why != "" {
		d.why += "; if it settles no debt, it may settle " + item.Settles + ", which has its amount"
	}
	return asked
}

// debtsOfApproved returns the open and the guessed debts of both a line's payee and an approval's.
func (c *classifier) debtsOfApproved(l *line, d *decision, item *expectedItem) (open, guessed []*openDebt) {
	named := l.paidTo(item.Who)
	return c.debts.ofEither(l, d.Who, named), c.debts.guessed.ofEither(l, d.Who, named)
}

// debtsOfCutNames returns the debts that [debtIndex.ofCutName] finds for a line or an approval's payee.
func (v *accountView) debtsOfCutNames(l *line, alias, payee string) []*openDebt {
	return joinDebts(v.debts.ofCutName(l, alias), v.debts.ofCutName(l.paidTo(payee), ""))
}

// askWhetherApprovedPayee offers the debts of an approval's payee for a line that shares only the
// approval's amount, such as a cheque. It reports whether that payee has any.
func (c *classifier) askWhetherApprovedPayee(l *line, d *decision, item *expectedItem) bool {
	open, guessed := c.debtsOfApproved(l, d, item)
	paysGuessed := mayPayGuessed(l, open, guessed)
	if len(open) == 0 && !paysGuessed {
		return false
	}

	namesOther := l.Party() != "" && gradeName(item.Who, l, d.Who) < likely
	if !namesOther {
		d.Who = item.Who
	}
	if namesOther && !paysGuessed { // The debts are offered, but none is suggested.
		c.assumeNoDebt(l, d, open, otherAmounts, "")
		d.mayPayNoDebt = debtsAddingUpTo(open, l.size()) == nil
	} else {
		c.askAboutDebts(l, d, open, guessed)
	}
	d.why = "it may be the approved payment " + item.Settles + ", whose payee has open debts; choose any that it pays"
	return true
}

// lineNaming returns a line that has nothing but a payee's name.
func lineNaming(payee string) *line {
	named := &line{Line: &bank.Line{Who: payee}}
	named.prepare()
	return named
}

// paidTo returns a line with l's date and amount that names only a payee.
func (l *line) paidTo(payee string) *line {
	named := lineNaming(payee)
	named.Date = l.Date
	named.Units = l.Units
	return named
}

// gradePledge refines the comparison of a pledge's donor with a line.
func gradePledge(pledge *expectedItem, l *line, byName grade) grade {
	if byName == likely && pledge.Who != "" && startsWithOtherName(l.Party(), pledge.Who) {
		return doubtful
	}
	if byName >= likely || l.Party() != "" {
		return byName
	}

	fund := banktext.PhraseOf(pledge.Fund)
	words := slices.DeleteFunc(banktext.StableWords(l.Text), func(w string) bool { return banktext.IsGeneric(w) || fund.Has(banktext.PhraseOf(w)) })
	if len(words) == 0 || banktext.Shortens(words, banktext.NameWords(pledge.Who).Words()) {
		return likely
	}
	return doubtful
}

// startsWithOtherName reports whether a payer's name starts with a word that the donor's lacks,
// ignoring titles. "Mary Ann Lee" is probably not Ann Lee, whereas "Ann Mary Lee" probably is.
func startsWithOtherName(payer, donor string) bool {
	untitled := banktext.NameWords(payer).Words()
	for _, word := range banktext.PhraseOf(payer).Words() {
		if !banktext.IsNameWord(word) || banktext.IsGeneric(word) || !slices.Contains(untitled, word) {
			continue
		}
		return !slices.ContainsFunc(banktext.NameWords(donor).Words(), func(part string) bool {
			return banktext.Shortens([]string{part}, []string{word})
		})
	}
	return false
}
