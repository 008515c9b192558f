package election

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pyvnode/ledger/election/ranked"
	"pyvnode/ledger/record"
)

// Limits on ranked questions, which ensure that all rounds of the count fit in a certificate.
const (
	MaxRanked   = 200          // total options in a ballot's ranked questions
	maxRankedID = MaxID - rank // length of an option ID
)

// rank is the length of the prefix that encodes an option's rank: "001.ben" is the first
// preference. Choices are sorted bytewise, which is then rank order, so a ranking is signed, stored
// and decoded like any other choice.
const rank = len("001.")

// Rank encodes a ranking, most preferred first, for use in Choices.
func Rank(ids []string) []string {
	out := make([]string, len(ids))
	for i, id := range ids {
		out[i] = fmt.Sprintf("%03d.%s", i+1, id)
	}
	return out
}

// Unrank is the inverse of [Rank]. It reports false unless the ranks are consecutive from 1.
func Unrank(choices []string) (ids []string, ok bool) {
	for i, choice := range choices {
		if len(choice) <= rank || choice[:rank] != fmt.Sprintf("%03d.", i+1) {
			return nil, false
		}
		ids = append(ids, choice[rank:])
	}
	return ids, true
}

// plain returns the option IDs in a question's choices. For a ranked question, they are in order of
// preference.
func (q *Question) plain(choices []string) (ids []string, ok bool) {
	if q.Rule == "" {
		return choices, true
	}
	return Unrank(choices)
}

var (
	errRankedMotion   = errors.New("a motion cannot be ranked")
	errRankedShare    = errors.New("a ranked question cannot have a threshold: its rule determines the votes needed")
	errRankedLot      = errors.New("lot must list every option exactly once, in the order drawn")
	errRankedOriginal = errors.New("original clients cannot rank options: set original to 0")
	errRankedSealed   = errors.New("options cannot be ranked in a secret ballot yet, because only sums of votes are decrypted: hold an open ballot, or let people choose without ranking")
)

// validateRanking checks a ranked question.
func (q *Question) validateRanking() error {
	switch {
	case q.Rule == "" && q.Lot == nil:
		return nil
	case q.Rule != ranked.InstantRunoff && q.Rule != ranked.ScottishSTV:
		return fmt.Errorf("the rule is %q; want %s for one seat, or %s", record.Shorten(string(q.Rule)), ranked.InstantRunoff, ranked.ScottishSTV)
	case q.Motion:
		return errRankedMotion
	case q.Threshold != nil:
		return errRankedShare
	case q.Rule == ranked.InstantRunoff && q.Seats > 1:
		return fmt.Errorf("%s fills one seat, but there are %d; use %s", q.Rule, q.Seats, ranked.ScottishSTV)
	}
	for _, o := range q.Options {
		if len(o.ID) > maxRankedID {
			return fmt.Errorf("the ID of option %q has %d bytes; the limit in a ranked question is %d", record.Shorten(o.ID), len(o.ID), maxRankedID)
		}
	}
	if q.Lot != nil && !slices.Equal(slices.Sorted(slices.Values(q.Lot)), slices.Sorted(slices.Values(q.ids()))) {
		return errRankedLot
	}
	return nil
}

func (q *Question) ids() []string {
	ids := make([]string, len(q.Options))
	for i, o := range q.Options {
		ids[i] = o.ID
	}
	return ids
}

// validateRankings checks the ballot-wide restrictions on ranked questions.
func (d *Definition) validateRankings() error {
	options := 0
	for i := range d.Questions {
		if d.Questions[i].Rule != "" {
			options += len(d.Questions[i].Options)
		}
	}
	switch {
	case options == 0:
	case d.Sealed != nil:
		return errRankedSealed
	case d.Original:
		return errRankedOriginal
	case options > MaxRanked:
		return fmt.Errorf("the ballot has %d ranked options; at most %d are allowed", options, MaxRanked)
	}
	return nil
}

// RankedResult holds the rounds of a ranked question's count. Votes are strings, because they can
// have five decimal places.
type RankedResult struct {
	Rule   ranked.Rule   `json:"rule"`
	Rounds []RankedRound `json:"rounds"`
}

// RankedRound is one round of a count; see [ranked.Round]. Options are identified by their IDs.
type RankedRound struct {
	Action    ranked.Action `json:"action"`
	From      string        `json:"from,omitempty"` // option whose votes were transferred
	Tie       []string      `json:"tie,omitempty"`  // tied options from which From was selected
	Votes     []string      `json:"votes"`          // by option, in definition order
	Exhausted string        `json:"exhausted"`
	Lost      string        `json:"lost"`
	Needed    string        `json:"needed"`
	Elected   []string      `json:"elected"`
}

// election returns the input for counting the rankings of a question.
func (q *Question) election(rankings []ranked.Ballot) *ranked.Election {
	e := &ranked.Election{Rule: q.Rule, Candidates: len(q.Options), Seats: q.Seats, Ballots: rankings}
	if q.Lot != nil {
		lot := make([]int, len(q.Lot))
		for i, id := range q.Lot {
			lot[i] = slices.Index(q.ids(), id)
		}
		e.Lots = [][]int{lot}
	}
	return e
}

// count counts the rankings of a question.
func (q *Question) count(rankings []ranked.Ballot) (*ranked.Result, error) {
	r, err := ranked.Count(q.election(rankings))
	if err != nil {
		return nil, fmt.Errorf("count the rankings of question %q: %w", q.ID, err)
	}
	return r, nil
}

// rankedOutcome returns the outcome of a ranked question and the rounds of its count (rule D6).
func (q *Question) rankedOutcome(t *QuestionTotals, weights bool) (*Outcome, *RankedResult, error) {
	r, err := q.count(t.Rankings)
	if err != nil {
		return nil, nil, err
	}
	all := t.All.measured(weights)
	o := &Outcome{Elected: q.idsOf(r.Elected), Tied: []string{}}
	if r.Open != nil {
		o.Tied = q.idsOf(r.Open.Lot)
	}
	if q.Turnout != nil && !q.Turnout.passed(all.cast, all) {
		o.Elected, o.Tied, o.TurnoutMissed = []string{}, []string{}, 1
	}
	o.Depends, err = q.rankingDepends(r, t, all, t.Doubtful.measured(weights))
	return o, q.rounds(r), err
}

// idsOf returns the IDs of the options with the given indexes. It never returns nil.
func (q *Question) idsOf(options []int) []string {
	ids := []string{}
	for _, i := range options {
		ids = append(ids, q.Options[i].ID)
	}
	return ids
}

// rounds converts the rounds of a count to their published form.
func (q *Question) rounds(r *ranked.Result) *RankedResult {
	out := &RankedResult{Rule: q.Rule, Rounds: []RankedRound{}}
	for i := range r.Rounds {
		in := &r.Rounds[i]
		round := RankedRound{Action: in.Action, Exhausted: votesText(in.Exhausted, r.Unit), Lost: votesText(in.Lost, r.Unit),
			Needed: votesText(in.Needed, r.Unit), Elected: q.idsOf(in.Elected)}
		if in.From >= 0 {
			round.From = q.Options[in.From].ID
		}
		if in.Tie != nil {
			round.Tie = q.idsOf(in.Tie.Among)
		}
		for _, votes := range in.Votes {
			round.Votes = append(round.Votes, votesText(votes, r.Unit))
		}
		out.Rounds = append(out.Rounds, round)
	}
	return out
}

// votesText formats a fixed-point number of votes without trailing zeros.
func votesText(votes, unit int64) string {
	whole, part := strconv.FormatInt(votes/unit, 10), votes%unit
	if part == 0 {
		return whole
	}
	digits := strconv.FormatInt(unit+part, 10)[1:] // keeps the leading zeros
	return whole + "." + strings.TrimRight(digits, "0")
}

// rankingDepends reports whether doubtful voters could have changed the outcome of a ranked question
// (rule D8). It tries the same extremes as [depends]. That is not exhaustive, because later
// preferences can change the order of exclusion and thus the winner. Such cases are rare, and trying
// all rankings is infeasible.
func (q *Question) rankingDepends(r *ranked.Result, t *QuestionTotals, all, doubtful *measuredTotals) (bool, error) {
	if doubtful.registered == 0 || q.Seats >= len(q.Options) {
		return false, nil
	}
	if without := all.cast - doubtful.cast; q.Turnout != nil && !q.Turnout.passed(without, all) {
		return q.Turnout.passed(without+doubtful.registered, all), nil
	}
	for option := -1; option < len(q.Options); option++ {
		votes := t.Certain
		if option >= 0 {
			votes = append(slices.Clip(votes), ranked.Ballot{Ranking: []uint8{uint8(option)}, Weight: doubtful.registered})
		}
		other, err := q.count(votes)
		if err != nil || !sameSeats(r, other) {
			return true, err
		}
	}
	return false, nil
}

// sameSeats reports whether two counts elect the same candidates and, if incomplete, stop at the
// same tie.
func sameSeats(a, b *ranked.Result) bool {
	set := func(options []int) []int { return slices.Sorted(slices.Values(options)) }
	if !slices.Equal(set(a.Elected), set(b.Elected)) {
		return false
	}
	if a.Open == nil || b.Open == nil {
		return a.Open == nil && b.Open == nil
	}
	return slices.Equal(set(a.Open.Lot), set(b.Open.Lot))
}

// rankings returns a question's counted votes with identical ones grouped: all of them, and those
// of voters who are not doubtful.
func (t *tally) rankings(question int) (all, certain []ranked.Ballot) {
	for i := range t.cast {
		weight, doubtful := t.cast[i].all.Number, t.cast[i].doubtful.Number
		if t.def.Weights {
			weight, doubtful = t.cast[i].all.Weight, t.cast[i].doubtful.Weight
		}
		if weight > 0 {
			all = append(all, ranked.Ballot{Ranking: t.evals[i].chosen[question], Weight: weight})
		}
		if weight > doubtful {
			certain = append(certain, ranked.Ballot{Ranking: t.evals[i].chosen[question], Weight: weight - doubtful})
		}
	}
	return all, certain
}
