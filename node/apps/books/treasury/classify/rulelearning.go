package classify

import (
	"slices"

	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/vault"
)

// learnFromAnswers derives rules from the edited rows of a plan. They are stored if their lines are
// booked.
func (c *Classifier) learnFromAnswers(lines []*model.Line) {
	c.lessons = map[*model.Line]Rule{}
	c.isLesson = map[Rule]bool{}
	var fresh []Rule
	for _, l := range lines {
		a, ok := c.in.Answers[l.Ref]
		if !ok || c.in.Once || a.IsUnchanged() {
			continue
		}
		a, _ = c.in.withoutReplacedCells(a)
		if a.Settles != "" {
			a = c.WithSettledDetails(l, a)
		}
		if !c.canBecomeRule(l, a) {
			continue
		}

		r := RuleFrom(l, a)
		r.Origin = PlanRule
		if a.Seen == "" {
			r.Origin = ScriptRule
		}
		// A fund that follows from this line's text, column or gift says nothing about the payee's
		// other lines.
		if !c.mentions(l).coveredBy(&r) || l.Fund != "" || l.Kind == bank.KindFee {
			r.Fund = ""
		}
		if r.Check() != "" {
			continue
		}

		c.lessons[l] = r
		// The plan's other rows are still asked which debt they settle.
		if r.Origin == ScriptRule && c.Debts.Named(a) == nil {
			fresh = append(fresh, r)
			c.isLesson[r] = true
		}
	}

	c.taught = c.ruleSet
	if len(fresh) > 0 {
		c.taught = c.applicableRules(fresh...)
	}
}

// canBecomeRule reports whether the answer to a line is valid, and can apply to similar lines too.
func (c *Classifier) canBecomeRule(l *model.Line, a model.Answer) bool {
	if a.IsSplit() || a.Check(l.Units) != "" || l.Kind == bank.KindAsk {
		return false
	}
	switch a.What {
	case model.AsSkipped, model.AsRefund, model.AsExchange:
		return false
	case model.AsOwed:
		debt := c.Debts.Named(a)
		isInstalment := debt != nil && !debt.IsCredit && debt.Units > l.Size()
		return a.Settles == "" || isInstalment
	}
	return true
}

// followCorrection revises a decision by a learned rule if a correction has changed how its payee is
// booked: the payee's newest entry is a corrected one, or repeats one. The rule is revised too, once
// the line is booked.
func (c *Classifier) followCorrection(l *model.Line, d *Decision) {
	history := c.history.learnPayees(c.Account).history(l)
	repeatsNewest := func(p precedent) bool {
		return p.amended && p.Answer.Generalise() == history[0].Answer.Generalise()
	}
	if !slices.ContainsFunc(history, repeatsNewest) || history[0].What == "" {
		return
	}

	revised := *d.rule.Rule
	revised.Answer = history[0].Answer.Generalise()
	revised.Who = d.rule.Who
	if d.rule.Fund == "" { // The rule leaves the fund to each line.
		revised.Fund = ""
	}
	if revised != *d.rule.Rule && revised.Check() == "" {
		who := d.Who
		d.Answer = revised.Answer
		d.Who = who
		c.revised[l] = revised
	}
}

// LearnedRules returns the rules that follow from a person's answer to a line. told is the line's report.
func (c *Classifier) LearnedRules(l *model.Line, told *model.ImportedLine) (rules []Rule) {
	if r, ok := c.revised[l]; ok && told.State == model.LineBooked && told.By == model.ByRule && told.RuleNumber > 0 {
		return []Rule{r}
	}
	switch {
	case told.By != model.ByPerson || told.Parts != nil:
		return nil
	case told.State == model.LineAlike || l.IsMerged(told): // The answer only says that it is a duplicate.
		return nil
	case told.State == model.LineSkipped: // skipping does not carry over to similar lines
		return []Rule{{Says: l.Ref, Way: WayOf(l), Answer: model.Answer{What: model.AsSkipped}}}
	}
	if r, ok := c.lessons[l]; ok {
		rules = append(rules, r)
	}

	// Each value of a fund or category column is asked about once.
	column := func(field string, a model.Answer) {
		r := Rule{Says: vault.Clean(LiteralText.Replace(fieldOf(l, field))), Way: BothWays, Field: field, Answer: a}
		if r.Check() == "" && l.Kind == bank.KindPayment && !c.hasRuleFor(l, field) {
			rules = append(rules, r)
		}
	}
	if told.Answer.Fund != "" && c.Fund(l.Fund) == nil {
		column(fieldFund, model.Answer{Fund: told.Answer.Fund})
	}
	if told.Answer.What == model.AsPayment {
		column(fieldCategory, model.Answer{Category: told.Answer.Category})
	}
	return rules
}

func (c *Classifier) hasRuleFor(l *model.Line, field string) bool {
	return slices.ContainsFunc(c.ruleSet.Matching(l), func(r *numberedRule) bool { return r.Field == field })
}
