package published

import (
	"slices"
	"time"

	"pyvnode/ledger/election"
)

// TurnoutPart is how many voters voted for the first time in a part of the voting.
type TurnoutPart struct {
	From   time.Time
	Voters int
}

// turnoutSteps are the lengths that such a part can have.
var turnoutSteps = []time.Duration{10 * time.Minute, time.Hour, 6 * time.Hour, 24 * time.Hour, 7 * 24 * time.Hour}

// maxTurnoutParts is how many parts are shown at most, unless the voting took years.
const maxTurnoutParts = 48

// Turnout tells when people came to vote, in parts of equal length from the first vote to the last. Only voters whose
// vote counts are in it. The times are those of the nodes that stored the votes.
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

// firstVote returns when a voter voted first, if a vote of his counts now.
func (v *publishedVoter) firstVote() int64 {
	cast := func(e publishedEvent) bool { return e.action == election.ActionCast }
	if !slices.ContainsFunc(v.events, func(e publishedEvent) bool { return cast(e) && e.verdict.Class == election.Counted }) {
		return 0
	}
	return v.events[slices.IndexFunc(v.events, func(e publishedEvent) bool {
		return cast(e) && (e.verdict.Class == election.Counted || e.verdict.Class == election.Superseded)
	})].time
}
