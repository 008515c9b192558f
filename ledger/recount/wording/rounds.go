package wording

import (
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ranked"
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

// decidedByTieBreak reports whether the last rival of the winners was level with one of them in the
// [DecidingRound]. Its totals then do not explain the result.
func decidedByTieBreak(r *election.RankedResult) bool {
	if r == nil {
		return false
	}
	next := DecidingRound(r) + 1
	return next == len(r.Rounds)-1 && len(r.Rounds[next].Tie) > 0
}
