package ballots

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ranked"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// DecisionState says whether a decision affects the outcome.
type DecisionState string

// The states of a decision.
const (
	DecisionApplied DecisionState = "applied"
	DecisionPending DecisionState = "pending" // it waits for cosigners to confirm it
	DecisionUnused  DecisionState = "unused"  // it matches no tie, or that tie was already settled
)

// RecordedDecision is a decision on a tie. It is the registrar's statement: the ledger cannot prove that
// a lot was fair, or that the chair had a casting vote.
type RecordedDecision struct {
	election.Decision
	State DecisionState  `json:"state"`
	At    records.Place  `json:"at"`
	Time  problem.Moment `json:"time"` // by the registrar's clock
	// An applied lot or casting vote has Winners or, in a ranked count, may exclude an option instead.
	Winners  []string `json:"winners,omitempty"`
	Excluded string   `json:"excluded,omitempty"`
}

// setEffect sets Winners or Excluded, given the options that are elected once the decision applies.
func (d *RecordedDecision) setEffect(q *DraftQuestion, elected []string) {
	last := d.Options[len(d.Options)-1]
	switch {
	case d.By == election.ByRunOff:
	case q.Rule != "" && !slices.Contains(elected, last): // only elected options tie for a surplus
		d.Excluded = last
	case q.Rule != "" || q.Motion:
		d.Winners = d.Options[:1]
	default:
		d.Winners = slices.DeleteFunc(slices.Clone(d.Options), func(id string) bool { return !slices.Contains(elected, id) })
	}
}

// addOutcomes adds the outcomes of a count and the decisions about it. at names the entry up to which
// decisions count; if it is empty, all confirmed ones do.
func (o *OfficeReader) addOutcomes(ctx context.Context, t *Tally, r *election.Result, at string) error {
	if t.hasNoOutcome() {
		return nil
	}
	var upTo *election.Place
	if at != "" {
		place, err := o.entry(ctx, at)
		if err != nil {
			return err
		}
		upTo = &place
	}
	return o.addOutcomesUpTo(ctx, t, r, upTo)
}

// addOutcomesUpTo is like [OfficeReader.addOutcomes], with the entry as a place or nil.
func (o *OfficeReader) addOutcomesUpTo(ctx context.Context, t *Tally, r *election.Result, upTo *election.Place) error {
	decisions, err := o.tallies.Decisions(ctx, r, t.Digest, upTo)
	if err != nil {
		return err
	}
	var counting []election.Decision // a prefix of all, because entries are confirmed in log order
	for i, d := range decisions {
		when, err := o.timeOf(ctx, d.At)
		if err != nil {
			return err
		}
		state := DecisionPending
		if !d.Pending && len(counting) == i {
			state, counting = DecisionUnused, append(counting, d.Decision)
		}
		t.Decisions = append(t.Decisions, RecordedDecision{Decision: d.Decision, State: state, At: records.Place(d.At), Time: problem.Moment{Time: when}})
	}
	if c := t.Tellers(); c != nil {
		r = r.Attested(c)
		if t.Attested, err = r.QuestionResults(); err != nil {
			return err
		}
	}
	if t.Outcomes, err = r.Outcomes(counting); err != nil {
		return err
	}
	for question, outcome := range t.Outcomes {
		for _, i := range outcome.Decisions {
			t.Decisions[i].State = DecisionApplied
			t.Decisions[i].setEffect(&t.Definition.Questions[question], outcome.Elected)
		}
	}
	return nil
}

// hasNoOutcome reports whether the ballot decides nothing: it is a meeting, or a void item of one.
func (t *Tally) hasNoOutcome() bool { return t.IsMeeting || t.Item.Void() }

// OutcomeOf returns the outcome of the question at an index. It is the zero value while the totals
// are encrypted.
func (t *Tally) OutcomeOf(question int) election.QuestionOutcome {
	if question < len(t.Outcomes) {
		return t.Outcomes[question]
	}
	return election.QuestionOutcome{}
}

// ResultOf returns the totals of the question at an index, with its outcome in place of the result
// document's winners, ties and rounds. Everything that shows a result to people uses it.
func (t *Tally) ResultOf(question int) *election.QuestionResult {
	r := *t.counted(question)
	if t.hasNoOutcome() {
		r.Elected, r.Tied, r.Motion, r.Ranked, r.Threshold, r.OutcomeDepends = nil, nil, "", nil, nil, 0
	}
	if question >= len(t.Outcomes) {
		return &r
	}
	o := &t.Outcomes[question]
	r.Elected, r.Motion, r.OutcomeDepends = o.Elected, o.Motion, 0
	if o.Motion == "" {
		r.Tied = o.Tied
	}
	if o.Ranked != nil {
		r.Ranked = o.Ranked
	}
	if o.Depends {
		r.OutcomeDepends = 1
	}
	return &r
}

// DecisionsOn returns the decisions about the question at an index.
func (t *Tally) DecisionsOn(question int) []RecordedDecision {
	id := t.Document.Questions[question].ID
	return slices.DeleteFunc(slices.Clone(t.Decisions), func(d RecordedDecision) bool { return d.Question != id })
}

// Unvoted returns the IDs of the options without a vote that the result document elects or ties, and
// that the outcome leaves out, and those that the outcome elects all the same.
func (t *Tally) Unvoted(question int) (leftOut, elected []string) {
	o, counted := t.OutcomeOf(question), &t.Document.Questions[question]
	for _, id := range o.NoVotes {
		switch {
		case slices.Contains(o.Elected, id):
			elected = append(elected, id)
		case !t.Definition.Unopposed && (slices.Contains(counted.Elected, id) || slices.Contains(counted.Tie(), id)):
			leftOut = append(leftOut, id)
		}
	}
	return leftOut, elected
}

func (t *Tally) inRunOff(question, option string) bool {
	return slices.ContainsFunc(t.Outcomes, func(o election.QuestionOutcome) bool {
		return o.Question == question && slices.Contains(o.RunOff, option)
	})
}

// Labels returns the labels of options. An unknown ID stands for itself.
func (q DraftQuestion) Labels(ids []string) []string {
	labels := slices.Clone(ids)
	for _, o := range q.Options {
		if i := slices.Index(ids, o.ID); i >= 0 {
			labels[i] = o.Label
		}
	}
	return labels
}

// DescribeDecision says in English how a decision settles a tie.
func (q *DraftQuestion) DescribeDecision(d *RecordedDecision) string {
	list := func(ids ...string) string { return strings.Join(q.Labels(ids), "; ") }
	text := "the tie (" + list(d.Options...) + ")" + map[election.DecidedBy]string{
		election.ByLot: " is settled by lot", election.ByChair: " is settled by the chair's casting vote", election.ByRunOff: " goes to a run-off",
	}[d.By]
	switch {
	case d.Excluded != "":
		text += ", which excludes " + list(d.Excluded)
	case len(d.Winners) > 0:
		text += ", in favour of " + list(d.Winners...)
	}
	if d.Note != "" {
		text += fmt.Sprintf(" (note: %q)", d.Note)
	}
	return text
}

// DescribeTie says in English what a decision on an outcome's open tie has to settle.
func (q *DraftQuestion) DescribeTie(o *election.QuestionOutcome) string {
	labels := strings.Join(q.Labels(o.Tied), "; ")
	switch {
	case q.Motion:
		return "the votes for and against are equal"
	case o.TiedAction == ranked.Exclusion:
		return "one of these must be excluded before the count can go on: " + labels
	case o.TiedAction == ranked.Surplus:
		return "the surplus of one of these must be transferred first: " + labels
	case o.TiedSeats == 1:
		return fmt.Sprintf("%d options are tied for the last seat: %s", len(o.Tied), labels)
	}
	return fmt.Sprintf("%d options are tied for the last %d seats: %s", len(o.Tied), o.TiedSeats, labels)
}
