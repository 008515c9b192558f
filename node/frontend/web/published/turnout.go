package published

import (
	"slices"
	"time"

	"pyvnode/ledger/election"
)

// TurnoutPart is the number of voters who first voted in an interval.
type TurnoutPart struct {
	From   time.Time
	Voters int
}

// turnoutSteps are the possible interval lengths.
var turnoutSteps = []time.Duration{10 * time.Minute, time.Hour, 6 * time.Hour, 24 * time.Hour, 7 * 24 * time.Hour}

// maxTurnoutParts is how many parts are shown at most, unless the voting took years.
const maxTurnoutParts = 48

// Turnout returns the turnout in equal intervals from the first vote to the last. It includes only
// voters whose vote counts, and uses the clocks of the nodes that stored the votes.
func (p *Published) Turnout() []TurnoutPart {
	var came []int64
	for _, v := range p.voters {
		if first := v.firstVote(); first != 0 {
			came = append(came, first)
		}
	}
	if len(came) == 0 {
		return nil
	}
	slices.Sort(came)
	first, last := time.Unix(0, came[0]).UTC(), time.Unix(0, came[len(came)-1]).UTC()
	step := turnoutSteps[len(turnoutSteps)-1]
	for _, s := range slices.Backward(turnoutSteps) {
		if last.Sub(first.Truncate(s))/s < maxTurnoutParts {
			step = s
		}
	}
	var parts []TurnoutPart
	for from := first.Truncate(step); !from.After(last); from = from.Add(step) {
		parts = append(parts, TurnoutPart{From: from})
	}
	for _, at := range came {
		parts[time.Unix(0, at).Sub(parts[0].From)/step].Voters++
	}
	return parts
}

// firstVote returns the time of a voter's first vote, or 0 if none of their votes counts now.
func (v *publishedVoter) firstVote() int64 {
	cast := func(e publishedEvent) bool { return e.action == election.ActionCast }
	if !slices.ContainsFunc(v.events, func(e publishedEvent) bool { return cast(e) && e.verdict.Class == election.Counted }) {
		return 0
	}
	return v.events[slices.IndexFunc(v.events, func(e publishedEvent) bool {
		return cast(e) && (e.verdict.Class == election.Counted || e.verdict.Class == election.Superseded)
	})].time
}
