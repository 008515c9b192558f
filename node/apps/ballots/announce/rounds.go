package announce

import (
	"cmp"
	"slices"
	"strconv"

	"pyvnode/ledger/election"
	"pyvnode/ledger/recount/wording"
	"pyvnode/node/apps/ballots"
)

// Total is an option's votes in a round of a ranked count.
type Total struct {
	Label string
	Votes string // a decimal, with the fraction that the count kept
}

// DecidingTotals returns the totals of the [wording.DecidingRound]: the winners first, and each group
// from the highest down. A winner's total can be level with a loser's, if a tie-break decided.
func DecidingTotals(q *ballots.DraftQuestion, r *election.RankedResult) []Total {
	if r == nil || len(r.Rounds) == 0 {
		return nil
	}
	var elected []string
	for _, round := range r.Rounds {
		elected = append(elected, round.Elected...)
	}

	var winners, others []Total
	for i, votes := range r.Rounds[wording.DecidingRound(r)].Votes {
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
