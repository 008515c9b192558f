package classify

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/model"
)

// Read returns a line's answer: the person's row if there is one, and otherwise what facts and rules say.
func (c *Classifier) Read(l *model.Line) Decision {
	if d := c.picked[l]; d != nil {
		return *d
	}
	if l.Matched != nil && !c.in.Alike {
		return c.matchedBefore(l)
	}
	l.Matched = nil

	d := c.withoutPerson(l)
	d.Shown = d.Answer
	if row, answered := c.in.Answers[l.Ref]; answered {
		c.takeRow(l, &d, row)
	}
	return d
}

// matchedBefore returns the decision about a line that an earlier answer has matched.
func (c *Classifier) matchedBefore(l *model.Line) Decision {
	d := Decision{By: model.ByMatch, isFinal: true}
	var entries []*model.Entry
	for _, key := range l.Matched {
		entries = append(entries, c.Account.ByKey[key])
	}
	d.Match(l, entries)
	return d
}

// withoutPerson returns what is known about a line without a new answer.
func (c *Classifier) withoutPerson(l *model.Line) (d Decision) {
	switch {
	case l.LeftOut != "":
		d.Answer = model.Answer{What: model.AsSkipped, Who: l.Party()}
		d.By = model.ByMatch
		d.isFinal = true
		return d
	case l.TransferWith != "":
		d.Answer = model.Answer{What: model.AsTransfer, Who: l.Party(), Account: l.TransferWith, Fund: l.TransferFund}
		d.By = model.ByPerson
		return d
	}

	d = c.applyRules(l)
	c.applyFundColumn(l, &d)
	if other := c.OtherAccount(l.Account); other != nil && d.What == model.AsTransfer {
		d.Account = other.Label
	}

	// A person must decide these lines, so the rule only suggests.
	if why := cmp.Or(l.Question, splitInFile(l)); why != "" {
		if d.What != "" && l.Question != model.WasCancelled {
			d.hint = &model.Suggestion{Answer: d.Answer, Why: fmt.Sprintf("rule %d says so", d.rule.number)}
		}
		d.Answer = model.Answer{Who: d.Who}
		d.isFinal = false
		d.Ask(why)
	}
	return d
}

func splitInFile(l *model.Line) (why string) {
	if l.Parts == nil {
		return ""
	}
	return "the file splits it, so confirm its parts"
}

// applyRules returns what the rules say about a line. The first rule with a kind decides, or suggests if
// nobody has saved it. The rules without a kind add details.
func (c *Classifier) applyRules(l *model.Line) (d Decision) {
	found := c.rules.Matching(l)
	at := slices.IndexFunc(found, func(r *numberedRule) bool { return r.What != "" })
	for i, r := range found {
		// If the rule were skipped, a wider one would book its lines.
		wouldApply := i == at || r.What == ""
		if r.isOrphan && wouldApply {
			d.Who = l.Party()
			d.Ask(fmt.Sprintf("rule %d is for the account %q, which the book does not have, so correct that rule", r.number, r.Statement))
			return d
		}
	}

	if at >= 0 {
		r := found[at]
		a := r.Generalise()
		a.Who = r.Who
		if why := r.onlySuggests(l); why != "" {
			d.hint = &model.Suggestion{Answer: a, Why: why}
		} else {
			d.Answer = a
			d.By = model.ByRule
			d.rule = r
			d.isFinal = a.What == model.AsSkipped && r.Says == l.Ref
		}
	}

	for _, r := range slices.Backward(found) {
		if r.What != "" {
			continue
		}
		d.Who = cmp.Or(r.Who, d.Who)
		if l.FollowsPayment() { // Its original decides the fund.
			continue
		}
		d.Fund = cmp.Or(r.Fund, d.Fund)
		if l.Kind == bank.KindPayment {
			d.Account = cmp.Or(d.Account, r.Account)
			d.Category = cmp.Or(r.Category, d.Category)
		}
	}
	d.Who = cmp.Or(d.Who, l.Party())

	if d.Fund != "" && !c.rulesCoverFund(l, d.Fund, found) {
		d.Fund = ""
	}
	return d
}

// takeRow replaces a decision with a person's answer. A row that only repeats the cells that were filled
// in adds nothing, so an unedited plan books nothing.
func (c *Classifier) takeRow(l *model.Line, d *Decision, row model.Answer) {
	if row.What == model.AsLater {
		l.Question = LeftForLater
		l.TransferWith = ""
		*d = c.withoutPerson(l)
		d.Shown = d.Answer
		return
	}

	if row.Holds {
		d.isFinal = false
		d.Ask(RuleDecides)
		return
	}
	if row.IsOutdated {
		l.OverrulesShown = true
		d.Ask(outdatedSuggestion)
		return
	}

	d.seen = row.Seen
	a, saysNone := withoutNone(row.Cells())
	d.saysNone = saysNone || (a.What == model.AsExchange && a.Settles != "")
	if a.What == "" && a.Settles == "" {
		a = a.Filled(d.Shown)
		if a.What == "" && a.Category != "" && l.Units < 0 {
			a.What = model.AsPayment
		}
	}
	if a.Mark() == d.Shown.Mark() || a.IsEmpty() {
		return
	}

	l.OverrulesShown = true
	d.Outcome = model.Outcome{Answer: c.LargestPartFirst(l, a)}
	d.By = model.ByPerson
	d.rule = nil
	d.isFinal = false
}

// withoutNone removes [model.None] from an answer, and reports whether it had it. The word stays in the
// payment of a debt, where it also says that the money is a deposit or a new loan.
func withoutNone(a model.Answer) (_ model.Answer, found bool) {
	parts := a.Parts()
	for i := range parts {
		if !strings.EqualFold(parts[i].Settles, model.None) {
			continue
		}
		found = true
		parts[i].Settles = ""
		if parts[i].What == model.AsOwed {
			parts[i].Settles = model.None
		}
	}
	return parts[0].And(parts[1:]...), found
}
