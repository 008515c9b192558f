package classify

import (
	"strings"

	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/vault"
)

// RulesToSave returns the rules that follow from a line's answer, or why it cannot be remembered.
func (c *Classifier) RulesToSave(l *model.Line, d *Decision) (rules []Rule, why string) {
	if d.What == model.AsSkipped && d.By == model.ByPerson && d.Same == nil && !l.Merges {
		// Deleting this rule offers the line again at its next import.
		rules = []Rule{{Says: l.Ref, Way: WayOf(l), Answer: model.Answer{What: model.AsSkipped}}}
	}

	row := c.in.Answers[l.Ref]
	if row.Remember == "" || d.Why != "" {
		return rules, ""
	}
	remembered, why := c.remembered(l, c.lastingAnswer(l, d, row), row.Remember)
	return append(rules, remembered...), why
}

// lastingAnswer returns the cells of a row that can apply to later lines too. It has no kind if there are none.
func (c *Classifier) lastingAnswer(l *model.Line, d *Decision, row model.Answer) model.Answer {
	switch {
	case len(d.Same) == 1 && d.Same[0].Crosses && row.What != model.AsExchange:
		return model.Answer{What: model.AsTransfer, Account: d.Same[0].Other, Fund: row.Fund}
	case d.Same != nil, l.Merges, row.IsSplit(), d.What == model.AsRefund, d.What == model.AsExchange:
		return model.Answer{}
	case d.What == model.AsOwed:
		return model.Answer{What: model.AsOwed, Who: d.Who, Account: d.Account}
	}

	a := d.Generalise()
	a.Who = d.Who
	switch {
	case d.Splits:
		a.Fund = model.AllFunds
	case !d.NamesFund, c.Fund(l.Fund) != nil: // The next line's own column or default decides.
		a.Fund = ""
	}
	return a
}

// remembered returns the rules that give an answer to the lines like l. scope is a value of
// [model.Answer.Remember].
func (c *Classifier) remembered(l *model.Line, a model.Answer, scope string) (rules []Rule, why string) {
	const cannot = "it cannot be remembered, because "
	if a.What == "" {
		return nil, cannot + "a rule cannot split a line, refund an entry or pick one"
	}

	r := Rule{Says: stableText(l.Text), Way: WayOf(l), Field: FieldWording, Answer: a.Generalise()}
	if scope == model.RememberPayee {
		r.Name = stableText(l.Party())
		if a.Who != l.Party() {
			r.Who = a.Who
		}
	}
	if a.What == model.AsTransfer {
		r.Statement = c.Account.Label
	}
	if !r.suits(l) {
		r.Kind = l.Kind
	}

	campaign := Rule{Says: vault.Clean(LiteralText.Replace(l.Fund)), Way: r.Way, Field: fieldFund}
	switch hasCampaign := c.hasUnknownCampaign(l); {
	case hasCampaign && scope == model.RememberText: // The campaign is the text that these lines share.
		campaign.Answer = r.Answer
		return []Rule{campaign}, campaign.Check()
	case hasCampaign:
		campaign.Fund = r.Fund
		r.Fund = ""
		rules = append(rules, campaign)
	}

	switch hasWords := r.Says+r.Name != ""; {
	case !hasWords && l.Kind != bank.KindPayment:
		r.Says = anyText
		r.Field = ""
		r.Kind = l.Kind
	case !hasWords, l.Kind == bank.KindPayment && !l.IsRecognisable():
		return nil, cannot + "only its numbers tell it from other lines"
	}
	return append(rules, r), ""
}

// stableText returns a text's folded words, without numbers and months.
func stableText(text string) string { return strings.Join(banktext.StableWords(text), " ") }
