package election

import (
	"cmp"
	"fmt"
	"slices"

	"pyvnode/ledger/election/ranked"
)

// QuestionOutcome says who is elected, or whether a motion is carried, once ties are settled as far
// as possible. Unlike the result document, it changes when the registrar records a [Decision].
type QuestionOutcome struct {
	Question      string        `json:"question"` // the question's ID
	Elected       []string      `json:"elected"`
	Motion        MotionOutcome `json:"motion,omitempty"`
	TurnoutMissed bool          `json:"turnout_missed,omitempty"`
	// Tied lists the options of the tie that waits for a decision. A tied motion is rejected until then.
	Tied []string `json:"tied"`
	// TiedSeats is the number of seats that Tied or RunOff compete for. In a ranked count it is 0, and
	// TiedAction says what a decision selects an option for.
	TiedSeats  int           `json:"tied_seats,omitempty"`
	TiedAction ranked.Action `json:"tied_action,omitempty"`
	RunOff     []string      `json:"run_off,omitempty"` // the options of a tie that was left to another ballot
	// NoVotes lists the options that no counted vote chooses or ranks. With [Definition.NeedsVote],
	// they are neither elected nor tied.
	NoVotes []string `json:"no_votes,omitempty"`
	// Immaterial reports that a ranked count passed a tie which cannot change the winners.
	Immaterial bool          `json:"immaterial_tie,omitempty"`
	Ranked     *RankedResult `json:"ranked,omitempty"`
	Decisions  []int         `json:"decisions,omitempty"` // indexes of the decisions that were applied
	// Depends reports that late, replaced and contested voters could have changed the outcome, and
	// Doubtful lists the options concerned: for a motion, the one in favour.
	Depends  bool     `json:"depends,omitempty"`
	Doubtful []string `json:"doubtful,omitempty"`
}

// Outcomes returns the outcome of each question, or nil while the totals are encrypted or the
// tellers have not reported (rule M9). The decisions must be those that count for this result, in
// the order of the registrar's log.
func (r *Result) Outcomes(decisions []Decision) ([]QuestionOutcome, error) {
	if c := r.tellers; c != nil && c.Declared != "" {
		return []QuestionOutcome{{Question: r.Definition.Questions[0].ID, Motion: c.Declared, Elected: []string{}, Tied: []string{}}}, nil
	}
	if !r.Known() || r.lacksFigures() {
		return nil, nil
	}
	all := make([]QuestionOutcome, len(r.Questions))
	for i := range r.Questions {
		t, weights := &r.Questions[i], r.Definition.Weights
		s := settler{Question: &r.Definition.Questions[i], needsVote: r.Definition.NeedsVote, decisions: decisions}
		totals, doubtful := t.All.measured(weights), t.Doubtful.measured(weights)
		if s.Rule == "" {
			all[i] = *s.plainOutcome(totals)
			s.tryDoubtful(&all[i], totals, doubtful, r.Definition.Sealed != nil)
			// Older rules are more cautious in deciding whether doubtful voters could have changed
			// the result. The outcome must not contradict their result document.
			all[i].Depends = all[i].Depends || (r.Definition.Rules() < StatutesRulesVersion && r.outcome(s.Question, t).Depends)
			continue
		}
		o, err := s.rankedOutcome(t.Rankings, totals.cast, totals)
		if err == nil {
			err = s.tryDoubtfulRanked(o, t.Certain, totals, doubtful)
		}
		if err != nil {
			return nil, fmt.Errorf("count the rankings of question %q: %w", s.ID, err)
		}
		all[i] = *o
	}
	return all, nil
}

// settler computes the outcome of one question for actual or hypothetical votes.
type settler struct {
	*Question
	needsVote bool
	decisions []Decision
}

func (s *settler) newOutcome(cast int64, b *measuredTotals) *QuestionOutcome {
	missed := s.Turnout != nil && !s.Turnout.passed(cast, b)
	return &QuestionOutcome{Question: s.ID, Elected: []string{}, Tied: []string{}, TurnoutMissed: missed}
}

// decide settles a tie by the first decision about exactly these options. It returns them with the
// most favoured first, or nil if the tie stays open or goes to a run-off.
func (s *settler) decide(o *QuestionOutcome, tied []string) []string {
	i := slices.IndexFunc(s.decisions, func(d Decision) bool {
		return d.Question == s.ID && sameSet(d.Options, tied) && !(s.Motion && d.By == ByRunOff)
	})
	if i < 0 {
		o.Tied = tied
		return nil
	}
	o.Decisions = append(o.Decisions, i)
	if s.decisions[i].By == ByRunOff {
		o.RunOff = tied
		return nil
	}
	return s.decisions[i].Options
}

// plainOutcome returns the outcome of a question that is not ranked.
func (s *settler) plainOutcome(b *measuredTotals) *QuestionOutcome {
	o, votes := s.newOutcome(b.cast, b), b.options
	if s.Motion {
		s.settleMotion(o, b)
		return o
	}
	var standing []int
	for i := range s.Options {
		if votes[i] <= 0 {
			o.NoVotes = append(o.NoVotes, s.Options[i].ID)
		}
		lacksVote := s.needsVote && votes[i] <= 0
		if o.TurnoutMissed || lacksVote {
			continue
		}
		if s.Threshold == nil || s.Threshold.passed(votes[i], b) {
			standing = append(standing, i)
		}
	}
	slices.SortStableFunc(standing, func(x, y int) int { return cmp.Compare(votes[y], votes[x]) })
	if len(standing) <= s.Seats || votes[standing[s.Seats-1]] > votes[standing[s.Seats]] {
		o.Elected = s.idsOf(standing[:min(s.Seats, len(standing))])
		return o
	}
	border := votes[standing[s.Seats]]
	certain := slices.IndexFunc(standing, func(i int) bool { return votes[i] == border })
	o.Elected = s.idsOf(standing[:certain])
	tied := slices.DeleteFunc(standing, func(i int) bool { return votes[i] != border })
	if order := s.decide(o, s.idsOf(tied)); order != nil {
		o.Elected = append(o.Elected, order[:s.Seats-certain]...)
	} else {
		o.TiedSeats = s.Seats - certain
	}
	return o
}

// settleMotion decides a motion. Only a simple majority can be tied: under any other threshold, equal
// votes have a definite meaning.
func (s *settler) settleMotion(o *QuestionOutcome, b *measuredTotals) {
	o.Motion = s.outcome(b).Motion
	h, votes := s.Threshold, b.options
	simple := h.Of == OfForAndAgainst && h.More[0] > 0 && 2*h.More[0] == h.More[1]
	if o.TurnoutMissed || !simple || votes[votesFor] <= 0 || votes[votesFor] != votes[votesAgainst] {
		return
	}
	if order := s.decide(o, s.idsOf([]int{votesFor, votesAgainst})); order != nil && order[0] == s.Options[votesFor].ID {
		o.Motion = Carried
	}
}

// rankedOutcome returns the outcome of a ranked question in which the given amount of voters took part.
func (s *settler) rankedOutcome(votes []ranked.Ballot, cast int64, b *measuredTotals) (*QuestionOutcome, error) {
	o := s.newOutcome(cast, b)
	unranked := s.unranked(votes)
	if len(unranked) > 0 {
		o.NoVotes = s.idsOf(unranked)
	}
	if o.TurnoutMissed {
		return o, nil
	}
	if !s.needsVote {
		unranked = nil
	}
	r, err := ranked.Resolve(s.election(votes), unranked, func(tie *ranked.Tie) (int, bool) {
		order := s.decide(o, s.idsOf(tie.Lot))
		switch {
		case order == nil:
			o.TiedAction = tie.Action
			return 0, false
		case tie.Action == ranked.Exclusion:
			return slices.Index(s.ids(), order[len(order)-1]), true
		}
		return slices.Index(s.ids(), order[0]), true
	})
	if err != nil {
		return nil, err
	}
	o.Elected, o.Immaterial, o.Ranked = s.idsOf(r.Elected), r.Immaterial, s.rounds(r.Result)
	return o, nil
}

// unranked returns the options that no vote ranks.
func (q *Question) unranked(votes []ranked.Ballot) (options []int) {
	var seen [ranked.MaxCandidates]bool
	for _, v := range votes {
		for _, i := range v.Ranking {
			seen[i] = true
		}
	}
	for i := range q.Options {
		if !seen[i] {
			options = append(options, i)
		}
	}
	return options
}
