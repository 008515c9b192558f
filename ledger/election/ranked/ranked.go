package ranked

import (
	"fmt"
	"math"
)

// Rule is a method for counting rankings.
type Rule string

// The supported methods, which the package comment describes.
const (
	InstantRunoff Rule = "instant-runoff" // for one seat
	ScottishSTV   Rule = "scottish-stv"   // for one or more seats
)

// MaxCandidates is the maximum number of candidates in an election.
const MaxCandidates = 256

// places is the number of fixed-point units per vote in Scottish STV, which uses five decimal
// places.
const places = 100_000

// Election is the input to a count. Candidates are numbered from 0.
type Election struct {
	Rule       Rule
	Candidates int
	Seats      int
	Ballots    []Ballot // order and grouping do not affect the result
	// Lots break ties that earlier rounds cannot. Each lists candidates in the order in which they
	// were drawn. The first lot that contains all tied candidates applies, and the candidate drawn
	// first is transferred or excluded.
	Lots [][]int
}

// Ballot is a ranking and the number of times it was cast.
type Ballot struct {
	Ranking []uint8 // distinct candidates, most preferred first; empty for a blank ballot
	Weight  int64   // a ballot of weight 3 counts as three ballots
}

// Result is the result of a count.
type Result struct {
	Valid   int64 // weight of the ballots that rank at least one candidate
	Blank   int64 // weight of the blank ballots, which are ignored
	Unit    int64 // fixed-point units per vote in Rounds
	Rounds  []Round
	Elected []int // in order of election, and by votes within a round
	Open    *Tie  // the tie that needs a lot before the count can continue; nil if the count is complete
}

// Round is one round, or stage, of a count. Its votes are the totals at the end of the round, in
// units of [Result.Unit].
type Round struct {
	Action    Action
	From      int     // candidate whose votes were transferred; -1 in the first round
	Tie       *Tie    // the tie broken to select From, or nil
	Votes     []int64 // by candidate
	Exhausted int64   // votes on ballots with no continuing preference
	Lost      int64   // votes lost to rounding
	Needed    int64   // votes required for election
	// Elected lists the candidates elected in this round. Any with fewer votes than Needed were
	// elected because the remaining candidates did not outnumber the seats.
	Elected []int
}

// Action is the kind of a round.
type Action string

// The kinds of rounds.
const (
	First     Action = "first"     // count first preferences
	Surplus   Action = "surplus"   // transfer an elected candidate's votes above the quota
	Exclusion Action = "exclusion" // exclude the candidate with the fewest votes, and transfer those votes
)

// Tie describes candidates with equal votes, one of whom must be selected.
type Tie struct {
	Action Action // purpose of the selection: Surplus or Exclusion
	Among  []int
	Lot    []int // candidates also tied in all earlier rounds; nil if a round broke the tie
	Taken  int   // the selected candidate; -1 if no lot has been drawn yet
}

// validate checks that an election can be counted.
func (e *Election) validate() error {
	switch {
	case e.Rule != InstantRunoff && e.Rule != ScottishSTV:
		return fmt.Errorf("unknown rule %q for counting rankings", e.Rule)
	case e.Candidates < 1 || e.Candidates > MaxCandidates:
		return fmt.Errorf("there are %d candidates; an election has 1 to %d", e.Candidates, MaxCandidates)
	case e.Seats < 1 || (e.Rule == InstantRunoff && e.Seats > 1):
		return fmt.Errorf("%s cannot fill %d seats", e.Rule, e.Seats)
	}
	most := int64(math.MaxInt64 / places) // so that sums cannot overflow
	for i := range e.Ballots {
		b := &e.Ballots[i]
		if b.Weight < 0 || b.Weight > most {
			return fmt.Errorf("ballot %d has weight %d; weights must not be negative or total more than %d", i, b.Weight, int64(math.MaxInt64/places))
		}
		most -= b.Weight
		if err := distinct(e.Candidates, b.Ranking); err != nil {
			return fmt.Errorf("ballot %d: %w", i, err)
		}
	}
	for i, lot := range e.Lots {
		if err := distinct(e.Candidates, lot); err != nil {
			return fmt.Errorf("lot %d: %w", i, err)
		}
	}
	return nil
}

// distinct checks that order contains only valid candidates, each at most once.
func distinct[T uint8 | int](candidates int, order []T) error {
	var seen [MaxCandidates]bool
	for _, c := range order {
		switch {
		case int(c) < 0 || int(c) >= candidates:
			return fmt.Errorf("there is no candidate %d", c)
		case seen[c]:
			return fmt.Errorf("candidate %d is listed twice", c)
		}
		seen[c] = true
	}
	return nil
}
