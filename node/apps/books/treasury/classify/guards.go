package classify

import (
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/model"
)

// The guards in this file make a line wait if its text mentions a restricted fund or another account,
// and its rule does not.

// commonLabels are words of account labels that ordinary lines have too, as in "card payment".
const commonLabels banktext.Phrase = " bank card cash credit debit current checking savings account main online deposit " +
	"visa mastercard giro girokonto konto karte kasse compte carte banque other income "

// movingWords describe transfers, both between own accounts and to others.
var movingWords = []banktext.Phrase{" transfer ", " transfers ", " withdrawal ", " ubertrag ", " virement ", " overboeking ",
	" traspaso ", " transferencia ", " giroconto ", " przelew ", " overforing ", " overforsel "}

// names reports whether a line's text or counterparty names the account with a label. A label made of
// common words, such as "Savings", needs more than their occurrence in the text.
func names(said banktext.Phrase, party, label string) bool {
	name := banktext.PhraseOf(label)
	switch {
	case !said.Has(name):
		return false
	case !commonLabels.HasWords(name), said == name, banktext.PhraseOf(party) == name:
		return true
	case said.Has(" to" + name), said.Has(" from" + name):
		return true
	case name == " bank ": // Any payment can be called a "bank transfer".
		return false
	}
	return slices.ContainsFunc(movingWords, said.Has)
}

// guardAccounts makes a gift or a payment wait if it names an own account or an account for earned
// income. Outside a review, it trusts a rule that the user wrote for such lines.
func (c *Classifier) guardAccounts(l *model.Line, d *Decision) {
	var covered banktext.Phrase
	if d.rule != nil {
		covered = banktext.PhraseOf(d.rule.Says)
	}
	isGiftOrPayment := d.What == model.AsGift || d.What == model.AsPayment
	trustsRule := d.rule != nil && d.rule.isSpecific() && !c.in.Review
	if !isGiftOrPayment || c.IsCard() || trustsRule {
		return
	}
	suggest := func(what, label string) {
		if !covered.Has(banktext.PhraseOf(label)) && d.Account != label {
			suggestion := model.Answer{What: what, Who: d.Who, Account: label}
			*d = Decision{Outcome: model.Outcome{Answer: suggestion}, rule: d.rule}
			d.Ask("it mentions your account " + label + ", so say whether it belongs there")
		}
	}
	if l.Units > 0 {
		for _, label := range c.Income(book.Earnings...) {
			if names(l.Said, l.Party(), label) || names(l.Noted, l.Category, label) {
				suggest(model.AsIncome, label)
			}
		}
	}
	for _, a := range c.Others {
		if (a.Class == book.Holding || l.Units < 0) && names(l.Said, l.Party(), a.Label) {
			suggest(model.AsTransfer, a.Label)
		}
	}
}

// guardFunds checks a decision's fund against the funds that the line mentions. If they disagree, the
// line gets the fund that it clearly names, or else waits.
func (c *Classifier) guardFunds(l *model.Line, d *Decision, m fundMentions) {
	isMoneyIn := d.What == model.AsGift || d.What == model.AsIncome
	switch {
	case d.fundKnown && (l.Kind != bank.KindPayment || !m.restrictedBesides(d.Fund, l.Fund)):
	case len(m.funds) == 0, m.only(d.Fund) && !m.limited, d.Fund == "" && !m.restricted():
	case d.rule != nil && d.rule.Fund != "" && m.coveredBy(d.rule.Rule) && !m.limited:
	case m.certain && !d.fundKnown && isMoneyIn:
		d.Fund = m.funds[0].Label
		d.remark = namesFund + d.Fund
		if c.in.Review {
			d.Ask(d.remark)
			d.remark = ""
		}
	default:
		d.askFund(m)
	}
}

// restrictedBesides reports whether a line mentions another restricted fund outside its fund column.
func (m fundMentions) restrictedBesides(label, column string) bool {
	return slices.ContainsFunc(m.funds, func(f model.FundName) bool {
		return f.Restricted && !strings.EqualFold(f.Label, label) && !isHintedIn(&f, model.FoldedWords(column))
	})
}

func (d *Decision) askFund(m fundMentions) {
	d.Fund = ""
	d.FundImplied = false
	d.Why = "its text mentions " + strings.Join(model.LabelsOf(m.funds), " and ") + ", so say which fund it belongs to"
	d.DoubtAbout(model.DoubtFund, "", "")
}

// applyColumns applies a file's fund and category columns. A category is public, so only a person or a
// rule takes it over.
func (c *Classifier) applyColumns(l *model.Line, d *Decision) {
	switch f := c.Fund(l.Fund); {
	case l.Fund == "" || d.fundKnown || len(c.Funds) < 2:
	case f != nil:
		d.Fund = f.Label
		d.fundKnown = true
		d.FundImplied = false
	case l.Kind == bank.KindPayment:
		c.assume(d, unknownCampaign)
	}

	if l.Category != "" && d.What == model.AsPayment && d.Category == "" && !c.hasRuleFor(l, fieldCategory) {
		c.assume(d, newCategory)
		if c.in.Review && len(l.Category) <= book.MaxName {
			d.Category = l.Category
		}
	}
}
