package inspect

import (
	"slices"
	"strconv"

	"pyvnode/ledger/election"
	"pyvnode/ledger/recount"
	"pyvnode/ledger/recount/wording"
)

// Question holds the outcome of a question, as its result page states it.
type Question struct {
	Text    string           `json:"text"`
	Motion  bool             `json:"motion"`
	Outcome []wording.Phrase `json:"outcome"`
	Figures *Figures         `json:"figures,omitempty"` // nil if the chair declared the outcome
}

// Figures holds the numbers that decide a question. In a weighted ballot, votes are weights.
type Figures struct {
	Options []Option `json:"options"` // in the order of the definition
	Rounds  int      `json:"rounds"`  // of a ranked count, up to the deciding round, whose totals the options have

	Base   int64 `json:"base,omitempty"` // the total that the threshold refers to, if there is one
	Needed int64 `json:"needed"`         // the fewest votes that pass the threshold

	Voted         int64  `json:"voted"`
	Registered    int64  `json:"registered"`
	TurnoutNeeded *int64 `json:"turnout_needed,omitempty"`

	Sums         election.Totals         `json:"sums"`
	WeightsAlone bool                    `json:"weights_alone"` // see [election.DocumentTotals.WeightsAlone]
	Tellers      *election.TellersTotals `json:"tellers,omitempty"`
}

// Option holds the total of an option.
type Option struct {
	Label string `json:"label"`
	Total string `json:"total"` // a decimal, because a ranked count transfers fractions of votes
	Base  int64  `json:"base"`  // see [wording.ShareBase]
}

// describeQuestion describes the question at an index.
func describeQuestion(b *recount.Ballot, details *recount.Details, i int) Question {
	asked := &b.Questions[i]
	settled := details.Outcomes[i]
	result := settle(details.Results[i], &settled)

	var applied []election.Decision
	for _, n := range settled.Decisions {
		applied = append(applied, details.Decisions[n])
	}
	words := wording.Question{
		Result:    result,
		Settled:   settled,
		Labels:    func(ids []string) []string { return labelsOf(asked, ids) },
		Motion:    asked.Motion,
		Amendment: wording.IsAmendment(b.Rewords, b.Number),
		Ranked:    asked.Rule != "",
		Weights:   b.Weights,
		Closed:    true,
	}

	q := Question{Text: asked.Text, Motion: asked.Motion}
	q.Outcome = append(words.Outcome(), wording.Decisions(applied)...)
	if slices.ContainsFunc(details.Pending, func(d election.Decision) bool { return d.Question == asked.ID }) {
		q.Outcome = append(q.Outcome, wording.DecisionPending)
	}
	if b.Decryption == election.DecryptionContradicted {
		q.Outcome = []wording.Phrase{wording.InDoubt}
	}
	if b.Totals == nil {
		return q
	}

	q.Figures = figuresOf(asked, result, b.Weights)
	if tellers := details.Item.Tellers; tellers != nil {
		q.Figures.Tellers = &tellers.Totals[i]
	}
	return q
}

// settle returns a result with the winners, ties and rounds of its outcome.
func settle(r election.QuestionResult, o *election.QuestionOutcome) *election.QuestionResult {
	r.Elected = o.Elected
	r.Motion = o.Motion
	r.Tied = o.Tied
	if o.Ranked != nil {
		r.Ranked = o.Ranked
	}
	return &r
}

func labelsOf(q *election.Question, ids []string) []string {
	labels := slices.Clone(ids)
	for _, o := range q.Options {
		if i := slices.Index(ids, o.ID); i >= 0 {
			labels[i] = o.Label
		}
	}
	return labels
}

func figuresOf(asked *election.Question, r *election.QuestionResult, weights bool) *Figures {
	f := &Figures{
		Voted:        r.All.Voted().Measure(weights),
		Registered:   r.All.Registered.Measure(weights),
		Sums:         r.All.Totals,
		WeightsAlone: r.All.WeightsAlone(),
	}
	if r.Threshold != nil {
		f.Base = r.Base(weights)
		f.Needed = r.Threshold.Needed(f.Base)
	}
	if r.Turnout != nil {
		f.TurnoutNeeded = new(r.Turnout.Needed(f.Registered))
	}
	if r.Ranked != nil && len(r.Ranked.Rounds) > 0 {
		f.Rounds = wording.DecidingRound(r.Ranked) + 1
	}

	for n, got := range r.All.Options {
		total := strconv.FormatInt(got.Measure(weights), 10)
		if f.Rounds > 1 {
			total = r.Ranked.Rounds[f.Rounds-1].Votes[n]
		}
		f.Options = append(f.Options, Option{asked.Options[n].Label, total, wording.ShareBase(r, n, weights)})
	}
	return f
}
