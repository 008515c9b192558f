package announce

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ranked"
	"pyvnode/node/apps/ballots"
)

// DecidingRound returns the index of the round whose totals explain a ranked result. It is zero if
// first choices do, or if r is nil.
//
// That is the last round, unless it excludes the last rival of the winners. The round before it then
// has the totals that the rival lost with.
func DecidingRound(r *election.RankedResult) int {
	if r == nil || len(r.Rounds) < 2 {
		return 0
	}
	last := len(r.Rounds) - 1

	elected := 0
	for _, round := range r.Rounds {
		elected += len(round.Elected)
	}
	withVotes := 0
	for _, votes := range r.Rounds[last].Votes {
		if strings.Trim(votes, "0.") != "" {
			withVotes++
		}
	}

	if r.Rounds[last].Action == ranked.Exclusion && withVotes <= elected {
		return last - 1
	}
	return last
}

// Total is an option's votes in a round of a ranked count.
type Total struct {
	Label string
	Votes string // a decimal, with the fraction that the count kept
}

// DecidingTotals returns the totals of the [DecidingRound]: the winners first, and each group from the
// highest down. A winner's total can be level with a loser's, if a tie-break decided.
func DecidingTotals(q *ballots.DraftQuestion, r *election.RankedResult) []Total {
	if r == nil || len(r.Rounds) == 0 {
		return nil
	}
	var elected []string
	for _, round := range r.Rounds {
		elected = append(elected, round.Elected...)
	}

	var winners, others []Total
	for i, votes := range r.Rounds[DecidingRound(r)].Votes {
		total := Total{q.Options[i].Label, votes}
		if slices.Contains(elected, q.Options[i].ID) {
			winners = append(winners, total)
		} else {
			others = append(others, total)
		}
	}

	slices.SortStableFunc(winners, highestFirst)
	slices.SortStableFunc(others, highestFirst)
	return append(winners, others...)
}

func highestFirst(a, b Total) int {
	x, _ := strconv.ParseFloat(a.Votes, 64) // the count wrote these decimals
	y, _ := strconv.ParseFloat(b.Votes, 64)
	return cmp.Compare(y, x)
}
