package published

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/ledger/recount/wording"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/announce"
)

// Question is a ballot question with its options, sorted by votes in descending order.
type Question struct {
	ballots.DraftQuestion
	Ballot  *ballots.BallotDraft // the ballot that asks it
	Result  *election.QuestionResult
	Options []Option
	Weights bool
	Closed  bool
	// InMeeting marks a question of an item, whose roll is the members who are present.
	InMeeting bool
	Rounds    []Round // for a ranked question
	Valid     int64   // valid votes, or their weight in a weighted ballot
	Figures   ballots.Figures
	Tellers   *election.TellersTotals // set if tellers counted the votes
	Declared  bool                    // the chair declared the outcome, so there are no figures

	Announced []announce.Sentence // the outcome in words
	Outcome   election.QuestionOutcome
	Decisions []Decision
	// LeftOut and Unvoted are the labels of candidates without a vote: those whom only the result
	// document elects, and those who are elected all the same.
	LeftOut, Unvoted []string
	Differs          bool // the result document names other winners

	Tally        *ballots.Tally // of the whole ballot; nil without a count
	InDoubt      bool           // the count cannot be trusted, so no winner is highlighted
	Decryption   election.Decryption
	ProvedTotals []int64 // if the totals are contradicted: blank, then each option in ballot order
	Zone         string  // for the times of tie-breaks; empty for the organisation's
}

// Decision is a decision on a tie, with labels instead of IDs.
type Decision struct {
	ballots.RecordedDecision
	Tied, Winners, Excluded []string
}

// AwaitsDecision reports whether the organiser can record a decision on a tie now.
func (q Question) AwaitsDecision() bool {
	return q.Closed && len(q.Outcome.Tied) > 0 && q.Decryption != election.DecryptionContradicted &&
		!slices.ContainsFunc(q.Decisions, func(d Decision) bool { return d.State == ballots.DecisionPending })
}

// TiedOptions returns the options of the open tie.
func (q Question) TiedOptions() []ballots.DraftOption {
	return slices.DeleteFunc(slices.Clone(q.DraftQuestion.Options), func(o ballots.DraftOption) bool { return !slices.Contains(q.Outcome.Tied, o.ID) })
}

// addOutcome adds the outcome of the question at an index, and how it came about.
func (q *Question) addOutcome(t *ballots.Tally, i int) {
	q.Outcome = t.OutcomeOf(i)
	q.InDoubt = t.InDoubt()
	q.Announced = announce.Outcome(t, i)

	q.Tally = t
	q.Decryption = t.Decryption
	if t.ProvedTotals != nil {
		q.ProvedTotals = t.ProvedTotals[i]
	}
	leftOut, unvoted := t.Unvoted(i)
	q.LeftOut, q.Unvoted = q.Labels(leftOut), q.Labels(unvoted)
	signed := &t.Document.Questions[i]
	q.Differs = signed.Motion != q.Result.Motion ||
		!slices.Equal(slices.Sorted(slices.Values(signed.Elected)), slices.Sorted(slices.Values(q.Result.Elected)))
	if c := t.Tellers(); c != nil {
		q.Differs, q.Declared = false, c.Declared != "" // the document has no outcome
		if !q.Declared {
			q.Tellers = &c.Totals[i]
		}
	}
	for _, d := range t.DecisionsOn(i) {
		shown := Decision{RecordedDecision: d, Tied: q.Labels(d.Options), Winners: q.Labels(d.Winners)}
		if d.Excluded != "" {
			shown.Excluded = q.Labels([]string{d.Excluded})
		}
		q.Decisions = append(q.Decisions, shown)
	}
}

// InLot returns the labels of the options in the order that was drawn for ties; none if none was.
func (q *Question) InLot() []string { return q.LotLabels() }

// Option is an option and its result.
type Option struct {
	Label string
	Got   election.Amount
	Base  int64 // total that Share refers to; 0 if the option has no share
	Share string
	Width string // of its bar, in percent
	Votes int64  // votes, or their weight in a weighted ballot

	// The standing of a candidate. The answers of a motion have none.
	Elected, Ahead, Tied bool
	Fails                bool // it did not pass the threshold
	RunOff               bool // it is in a tie that was left to another ballot
}

// setStanding sets the tag of the candidate with the given ID. Pages show no tags if too few voted,
// before the first vote, or while the count is in doubt.
func (o *Option) setStanding(q *Question, id string) {
	awaitsFirstVote := q.Valid == 0 && !q.Closed
	if q.Motion || q.Result.TurnoutMissed == 1 || awaitsFirstVote {
		return
	}

	standing := q.Tally.StandingOf(q.Result, id)
	o.Elected = standing == ballots.Elected
	o.Ahead = standing == ballots.Ahead
	o.Tied = standing == ballots.Tied
	o.RunOff = standing == ballots.InRunOff
	o.Fails = standing == ballots.BelowThreshold
}

// Round is a round of a ranked count, with labels instead of IDs.
type Round struct {
	election.RankedRound
	From    string
	Votes   []Votes
	Elected []string
}

// Votes is an option's total in a round.
type Votes struct{ Label, Votes string }

// DecidingRound returns the totals of the deciding round, winners first, or nil if first choices decide.
func (q Question) DecidingRound() []announce.Total {
	if len(q.Rounds) == 0 || wording.DecidingRound(q.Result.Ranked) == 0 {
		return nil
	}
	return announce.DecidingTotals(&q.DraftQuestion, q.Result.Ranked)
}

// roundsOf returns the rounds in which rankings were counted; nil if there were none.
func roundsOf(q *ballots.DraftQuestion, r *election.RankedResult) (all []Round) {
	if r == nil {
		return nil
	}
	labels := map[string]string{}
	for _, o := range q.Options {
		labels[o.ID] = o.Label
	}
	for _, in := range r.Rounds {
		round := Round{RankedRound: in, From: labels[in.From]}
		for i, votes := range in.Votes {
			round.Votes = append(round.Votes, Votes{q.Options[i].Label, votes})
		}
		for _, id := range in.Elected {
			round.Elected = append(round.Elected, labels[id])
		}
		all = append(all, round)
	}
	return all
}

// Questions returns the questions of a tally. In a secret ballot they have no options until the
// tally is decrypted.
func Questions(t *ballots.Tally) (all []Question) {
	for i := range t.Document.Questions {
		r, q := t.ResultOf(i), t.Definition.Questions[i]
		c := Question{DraftQuestion: q, Ballot: t.Definition, Result: r, Weights: t.Definition.Weights, Closed: t.Document.Close != nil, Rounds: roundsOf(&q, r.Ranked)}
		c.Valid, c.Figures = r.All.Valid.Measure(c.Weights), t.Figures[i]
		c.InMeeting, c.Zone = t.ItemOf != nil, announce.Zone(t.Definition, t.Item)
		c.addOutcome(t, i)
		for n, o := range c.Figures.Options {
			option := Option{
				Label: q.Options[n].Label,
				Got:   r.All.Options[n].Amount,
				Votes: o.Votes,
				Base:  o.Base,
				Share: cmp.Or(o.Share(), "—"),
				Width: cmp.Or(strings.TrimSuffix(o.Share(), " %"), "0"),
			}
			option.setStanding(&c, o.ID)
			c.Options = append(c.Options, option)
		}
		slices.SortStableFunc(c.Options, func(a, b Option) int { return cmp.Compare(b.Votes, a.Votes) })
		all = append(all, c)
	}
	return all
}
