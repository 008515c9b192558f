package classify

import "pyvnode/node/apps/books/treasury/model"

// Decision is how a line is booked, or why it waits.
type Decision struct {
	model.Outcome
	By string // a value of [model.ImportedLine.By], or empty

	// Shown is what facts and rules say about the line, without a person's answer.
	Shown      model.Answer
	Candidates []model.Candidate
	// NamesFund is set if the fund is not a default.
	NamesFund bool

	rule *numberedRule
	// hint is the answer of a rule that may only suggest. It may be nil.
	hint *model.Suggestion

	seen      model.SeenList // what the person who answered was shown
	saysNone  bool           // The answer rules out the candidates in seen.
	hasPicked bool           // The answer has picked among the candidates.
	isFinal   bool           // The line is matched or left out, whatever else is open.
}

// stopping returns the candidates that the line must pick or rule out.
func (d *Decision) stopping() (all []*model.Candidate) {
	for i := range d.Candidates {
		if d.Candidates[i].Stops {
			all = append(all, &d.Candidates[i])
		}
	}
	return all
}

// Record copies the decision into a line's report. A line that waits also gets a suggestion, if it has one.
func (c *Classifier) Record(l *model.Line, d *Decision, told *model.ImportedLine) {
	told.Answer = d.Answer
	told.Shown = d.Shown
	told.Candidates = d.Candidates
	told.By = d.By
	if d.IsSplit() {
		told.Parts = d.Parts()
	} else {
		told.Answer.Amount = ""
	}
	if d.rule != nil {
		told.Rule = d.rule.Origin != StarterRule
		told.RuleNumber = d.rule.number
	}

	if d.Why != "" {
		told.MakeWait(d.Why, d.Doubt)
		told.Suggestion = c.suggest(l, d)
	}
}
