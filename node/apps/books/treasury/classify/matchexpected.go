package classify

import (
	"slices"
	"strings"

	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/model"
)

// describeExpected describes the item to a person who is asked whether a line settles it.
func describeExpected(item *model.ExpectedItem) string {
	if item.Proposal == nil || len(item.Proposal.Moves) == 1 {
		return item.Who
	}
	return strings.TrimPrefix(item.Who+", "+model.DescribeApproved(item.Proposal), ", ")
}

// mayPay reports whether booking the item can settle one of some debts.
func mayPay(item *model.ExpectedItem, debts []*model.Debt) bool {
	if item.Debt != nil {
		return slices.Contains(debts, item.Debt)
	}
	return item.InDebtAccount
}

const onlyAmount = "only its amount shows which pledge, commitment or bill it settles"

// MatchesApproval is the reason for waiting of an inbox line that matches an approved payment.
const MatchesApproval = "it matches an approved payment, so confirm that it is that payment"

// matchExpected matches a line with an approved payment, a pledge or a commitment of the same amount.
func (c *Classifier) matchExpected(l *model.Line, d *Decision, mentions fundMentions) {
	if len(c.Expected[l.Units]) == 0 {
		return
	}
	payeesDebts := c.Debts.OfPayee(l, d.Who)
	m := best(c.Expected[l.Units], func(item *model.ExpectedItem) model.Grade {
		g := model.GradeName(item.Who, l, d.Who)
		switch {
		case item.Taken, c.Debts.Exact[l] != nil && c.Debts.Exact[l] != item.Debt:
			return model.Unrelated
		case l.PaysNoDebt && mayPay(item, payeesDebts):
			return model.Unrelated
		case g == model.Exact && item.What != model.AsGift:
			return g
		case item.Proposal != nil:
			return model.Doubtful
		case d.What != "" && d.What != item.What && !d.rule.catchesAll(), mentions.contradicts(item.Fund):
			return model.Unrelated
		case item.What == model.AsGift:
			return gradePledge(item, l, g)
		case l.Party() == "", g == model.Likely:
			return model.Likely
		}
		return model.Unrelated
	})
	if m.Grade == model.Unrelated {
		return
	}
	if c.askAboutDebtsFirst(l, d, m.Found[0], payeesDebts) {
		return
	}
	isPledge := m.Found[0].What == model.AsGift
	isAmbiguous := m.Tied && (m.Grade == model.Likely || isPledge)
	if isAmbiguous && !c.in.Review {
		return
	}

	item, ruled := m.Found[0], d.Answer
	debtWarning := ""
	if d.Warning == onlyGuessed || d.Warning == otherAmounts || d.Warning == similarPayee {
		debtWarning = d.Warning
	}
	item.Taken = m.Grade > model.Doubtful
	*d = NewDecision(item.Answer, model.ByMatch)
	d.Warning = debtWarning
	d.Who = ruled.Who
	if item.Debt != nil && item.Taken && c.Debts.Exact[l] == nil {
		item.Debt.Units -= l.Size()
	}
	if item.Account == "" && ruled.What == item.What {
		d.Account = ruled.Account
		d.Category = ruled.Category
	}
	switch {
	case m.Grade == model.Doubtful && isPledge:
		d.Ask("it has the amount of a pledge, but not its donor's name, so say whether it settles that pledge")
		d.DoubtAbout(model.DoubtSettles, item.Settles, describeExpected(item))
	case m.Grade == model.Doubtful:
		d.Ask("it has the amount of an approved payment, but not its payee's name. Confirm the line if it is that payment; otherwise clear what it settles")
		d.DoubtAbout(model.DoubtApproved, item.Settles, describeExpected(item))
	case item.Debt != nil && !item.Debt.IsDueBy(l):
		d.Ask("it seems to be an approved payment, but that settles a debt which is dated after it")
		d.DoubtAbout(model.DoubtApproved, item.Settles, describeExpected(item))
	case m.Certain() && isPledge: // a donor can also give besides their pledge
		c.assume(d, "its amount and donor suggest that it settles a pledge")
		d.DoubtAbout(model.DoubtSettles, item.Settles, describeExpected(item))
	case !m.Certain():
		c.assume(d, onlyAmount)
		d.DoubtAbout(model.DoubtSettles, item.Settles, describeExpected(item))
	case item.ByAge:
		c.assume(d, "the approved payment names no bill, and several are open, so reports will guess which one it settles")
		d.DoubtAbout(model.DoubtSettles, item.Settles, describeExpected(item))
	case item.Proposal != nil && !c.in.FromFile:
		// The line is in the inbox, where answering another line must not use up an approval.
		d.Ask(MatchesApproval)
		d.DoubtAbout(model.DoubtApproved, item.Settles, describeExpected(item))
	case item.Proposal != nil:
		d.remark = "it is the approved payment " + item.Settles
	}

	if item.Debt != nil && item.Debt.Date > l.Date {
		d.Warn(paysLaterDebt)
	}
	c.noteApprovedPart(l, d)
}

// askAboutDebtsFirst asks about the debts of a line's payee before the line is matched with an item
// that settles none of them, which could count the same money twice. It reports whether it has asked.
// A pledge or commitment gives way only to debts that add up to the line.
func (c *Classifier) askAboutDebtsFirst(l *model.Line, d *Decision, item *model.ExpectedItem, debts []*model.Debt) bool {
	if l.PaysNoDebt || mayPay(item, debts) {
		return false
	}
	if item.Proposal == nil && model.DebtsAddingUpTo(debts, l.Size()) == nil {
		return false
	}

	isNewSpending := item.Proposal != nil && !item.InDebtAccount && item.Who != ""
	hasFullName := model.GradeName(item.Who, l, d.Who) == model.Exact
	open, guessed := c.debtsOfApproved(l, d, item)
	var similar []*model.Debt // These give way to the approval, unless they add up to the line.
	if item.Proposal != nil && !item.InDebtAccount {
		similar = c.DebtsOfCutNames(l, d.Who, item.Who)
	}

	var asked bool
	switch {
	case isNewSpending && hasFullName && !hasNameOfAny(l, slices.Concat(open, guessed), d.Who):
		similar = withGuessed(model.JoinDebts(similar, open), guessed)
	case isNewSpending && hasFullName && model.ExceedsAll(l, withGuessed(open, guessed)):
		d.Warning = otherAmounts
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
		asked = c.noteSimilarDebts(l, d, similar, model.DebtsAddingUpTo(similar, l.Size()) != nil)
	}
	if asked && d.Why != "" {
		d.Why += "; if it settles no debt, it may settle " + item.Settles + ", which has its amount"
	}
	return asked
}

// debtsOfApproved returns the open and the guessed debts of both a line's payee and an approval's.
func (c *Classifier) debtsOfApproved(l *model.Line, d *Decision, item *model.ExpectedItem) (open, guessed []*model.Debt) {
	named := l.PaidTo(item.Who)
	return c.Debts.OfEither(l, d.Who, named), c.Debts.Guessed.OfEither(l, d.Who, named)
}

// askWhetherApprovedPayee offers the debts of an approval's payee for a line that shares only the
// approval's amount, such as a cheque. It reports whether that payee has any.
func (c *Classifier) askWhetherApprovedPayee(l *model.Line, d *Decision, item *model.ExpectedItem) bool {
	open, guessed := c.debtsOfApproved(l, d, item)
	paysGuessed := mayPayGuessed(l, open, guessed)
	if len(open) == 0 && !paysGuessed {
		return false
	}

	namesOther := l.Party() != "" && model.GradeName(item.Who, l, d.Who) < model.Likely
	if !namesOther {
		d.Who = item.Who
	}
	if namesOther && !paysGuessed { // The debts are offered, but none is suggested.
		c.assumeNoDebt(l, d, open, otherAmounts, "")
		d.mayPayNoDebt = model.DebtsAddingUpTo(open, l.Size()) == nil
	} else {
		c.askAboutDebts(l, d, open, guessed)
	}
	d.Why = "it may be the approved payment " + item.Settles + ", whose payee has open debts; choose any that it pays"
	return true
}

// gradePledge refines the comparison of a pledge's donor with a line.
func gradePledge(pledge *model.ExpectedItem, l *model.Line, byName model.Grade) model.Grade {
	if byName == model.Likely && pledge.Who != "" && startsWithOtherName(l.Party(), pledge.Who) {
		return model.Doubtful
	}
	if byName >= model.Likely || l.Party() != "" {
		return byName
	}

	fund := banktext.PhraseOf(pledge.Fund)
	words := slices.DeleteFunc(banktext.StableWords(l.Text), func(w string) bool { return banktext.IsGeneric(w) || fund.Has(banktext.PhraseOf(w)) })
	if len(words) == 0 || banktext.Shortens(words, banktext.NameWords(pledge.Who).Words()) {
		return model.Likely
	}
	return model.Doubtful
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
