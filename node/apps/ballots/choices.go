package ballots

import "pyvnode/ledger/election"

// ChosenIn lists the options chosen in one question. A blank vote has no labels.
type ChosenIn struct {
	Question string   `json:"question"`
	Labels   []string `json:"labels"`
}

// ChosenIn returns the labels of the chosen options for each question.
func (d *BallotDraft) ChosenIn(choices election.Choices) (all []ChosenIn) {
	for i := range d.Questions {
		q := &d.Questions[i]
		c := ChosenIn{Question: q.Text, Labels: []string{}}
		c.Labels = append(c.Labels, q.of().Labels(choices)...)
		all = append(all, c)
	}
	return all
}

// of returns a question with just the fields needed to interpret choices.
func (q *DraftQuestion) of() *election.Question {
	out := &election.Question{ID: q.ID, Rule: q.Rule}
	for _, o := range q.Options {
		out.Options = append(out.Options, election.Option{ID: o.ID, Label: o.Label})
	}
	return out
}

// ChosenIn returns the labels chosen in an event, or nil if the event is not a vote.
func (t *ToldEvent) ChosenIn(d *BallotDraft) []ChosenIn {
	if t.Chosen == "" {
		return nil
	}
	all := d.ChosenIn(t.Choices)
	if t.Choices == nil && len(all) == 1 { // the choice matches no option
		all[0].Labels = []string{t.Chosen}
	}
	return all
}
