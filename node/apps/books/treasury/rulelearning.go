package treasury

import (
	"slices"

	"pyvnode/node/apps/books/bank"
	"pyvnode/node/base/vault"
)

// learnFromAnswers derives rules from the edited rows of a plan. They are stored if their lines are
// booked.
func (c *classifier) learnFromAnswers(lines []*line) {
	c.lessons = map[*line]Rule{}
	c.isLesson = map[Rule]bool{}
	var fresh []Rule
	for _, l := range lines {
		a, ok := c.in.Answers[l.ref]
		if !ok || c.in.Once || a.isUnchanged() {
			continue
		}
		a, _ = c.in.withoutReplacedCells(a)
		if a.Settles != "" {
			a = c.withSettledDetails(l, a)
		}
		if !c.canBecomeRule(l, a) {
			continue
		}

		r := ruleFrom(l, a)
		r.Origin = PlanRule
		if a.seenOf() == "" {
			r.Origin = ScriptRule
		}
		// A fund that follows from this line's text, column or gift says nothing about the payee's
		// other lines.
		if !c.mentions(l).coveredBy(&r) || l.Fund != "" || l.Kind == bank.KindFee {
			r.Fund = ""
		}
		if r.check() != "" {
			continue
		}

		c.lessons[l] = r
		// The plan's other rows are still asked which debt they settle.
		if r.Origin == ScriptRule && c.debts.named(a) == nil {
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
func (c *classifier) canBecomeRule(l *line, a Answer) bool {
	if a.isSplit() || a.check(l.Units) != "" || l.Kind == bank.KindAsk {
		return false
	}
	switch a.What {
	case AsSkipped, AsRefund, AsExchange:
		return false
	case AsOwed:
		debt := c.debts.named(a)
		isInstalment := debt != nil && !debt.isCredit && debt.Units > l.size()
		return a.Settles == "" || isInstalment
	}
	return true
}

// followCorrection revises a decision by a learned rule if a correction has changed how its payee is
// booked: the payee's newest entry is a corrected one, or repeats one. The rule is revised too, once
// the line is booked.
func (c *classifier) followCorrection(l *line, d *decision) {
	history := c.history.learnPayees(c.account).history(l)
	repeatsNewest := func(p precedent) bool { return p.amended && p.general() == history[0].general() }
	if !slices.ContainsFunc(history, repeatsNewest) || history[0].What == "" {
		return
	}

	revised := *d.rule.Rule
	revised.Answer = history[0].general()
	revised.Who = d.rule.Who
	if d.rule.Fund == "" { // The rule leaves the fund to each line.
		revised.Fund = ""
	}
	if revised != *d.rule.Rule && revised.check() == "" {
		who := d.Who
		d.Answer = revised.Answer
		d.Who = who
		c.revised[l] = revised
	}
}

// with returns a copy of the rules, with more added.
func (r Rules) with(more ...Rule) *Rules {
	r.Rules = slices.Clone(r.Rules)
	r.add(more...)
	return &r
}

// learned returns the rules that follow from a person's answer to a line. told is the line's report.
func (c *classifier) learned(l *line, told *ImportedLine) (rules []Rule) {
	if r, ok := c.revised[l]; ok && told.State == LineBooked && told.By == ByRule && told.RuleNumber > 0 {
		return []Rule{r}
	}
	switch {
	case told.By != ByPerson || told.Parts != nil:
		return nil
	case told.State == LineAlike || l.isMerged(told): // The answer only says that it is a duplicate.
		return nil
	case told.State == LineSkipped: // skipping does not carry over to similar lines
		return []Rule{{Says: l.ref, Way: l.way(), Answer: Answer{What: AsSkipped}}}
	}
	if r, ok := c.lessons[l]; ok {
		rules = append(rules, r)
	}

	// Each value of a fund or category column is asked about once.
	column := func(field string, a Answer) {
		r := Rule{Says: vault.Clean(literal.Replace(l.field(field))), Way: BothWays, Field: field, Answer: a}
		if r.check() == "" && l.Kind == bank.KindPayment && !c.hasRuleFor(l, field) {
			rules = append(rules, r)
		}
	}
	if told.Answer.Fund != "" && c.fund(l.Fund) == nil {
		column(fieldFund, Answer{Fund: told.Answer.Fund})
	}
	if told.Answer.What == AsPayment {
		column(fieldCategory, Answer{Category: told.Answer.Category})
	}
	return rules
}

func (c *classifier) hasRuleFor(l *line, field string) bool {
	return slices.ContainsFunc(c.ruleSet.matching(l), func(r *numberedRule) bool { return r.Field == field })
}
