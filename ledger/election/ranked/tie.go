package ranked

import (
	"cmp"
	"slices"
)

// take selects the candidate with the most votes for a surplus, or the fewest for an exclusion
// (rule D7). Ties are broken by the latest round in which the candidates differed, and then by lot.
func (c *countState) take(action Action, from []int) (taken int, tie *Tie) {
	last := len(c.Rounds) - 1
	among := extreme(action, from, c.Rounds[last].Votes)
	if len(among) == 1 {
		return among[0], nil
	}
	// Candidates without votes transfer nothing, so if all of them will be excluded, the order is
	// irrelevant.
	if action == Exclusion && c.votes[among[0]] == 0 && len(from)-len(among) >= c.vacant {
		return among[0], nil
	}
	tie = &Tie{Action: action, Among: among, Taken: -1}
	left := among
	for i := last - 1; i >= 0 && len(left) > 1; i-- {
		left = extreme(action, left, c.Rounds[i].Votes)
	}
	if tie.Taken = left[0]; len(left) > 1 {
		tie.Lot, tie.Taken = left, c.drawn(left)
	}
	return tie.Taken, tie
}

// extreme returns the candidates in from with the most votes for a surplus, or the fewest for an
// exclusion.
func extreme(action Action, from []int, votes []int64) (those []int) {
	for _, i := range from {
		order := 0
		if len(those) > 0 {
			order = cmp.Compare(votes[i], votes[those[0]])
		}
		if action == Surplus {
			order = -order
		}
		if order < 0 {
			those = nil
		}
		if order <= 0 {
			those = append(those, i)
		}
	}
	return those
}

// drawn returns the candidate in among who was drawn first, or -1 if no lot contains them all.
func (e *Election) drawn(among []int) int {
	for _, lot := range e.Lots {
		if !slices.ContainsFunc(among, func(c int) bool { return !slices.Contains(lot, c) }) {
			return lot[slices.IndexFunc(lot, func(c int) bool { return slices.Contains(among, c) })]
		}
	}
	return -1
}
