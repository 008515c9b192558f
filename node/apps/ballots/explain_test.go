package ballots_test

import (
	"fmt"
	"strings"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// TestExplainCases runs its cases in order, on one ballot.
func TestExplainCases(t *testing.T) {
	t.Parallel()
	e := ballottest.Elections(nodetest.NewNode(t))
	defined := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: ballottest.Roof()})
	ballottest.VoteAtDesk(t, e, "Roof", ballottest.Choosing("Yes", "No")...)

	for _, c := range []struct {
		name       string
		closeFirst bool
		ask        ballots.ExplainQuestion
		want       string
		proved     bool
	}{
		{name: "a voter has a registration and a vote", ask: ballots.ExplainQuestion{What: "v0"}, want: `"v0": 1 registrations, 2 events`},
		{name: "the outcome is that voter's", ask: ballots.ExplainQuestion{What: "v1"}, want: "No"},
		{name: "an event can belong to no voter", ask: ballots.ExplainQuestion{What: defined.Put.Hash.String()}, want: `"": 0 registrations, 1 events, ""`},
		{name: "an unknown name is refused", ask: ballots.ExplainQuestion{What: "v9"}, want: "is not a voter"},
		{name: "a closed ballot has proofs", closeFirst: true, ask: ballots.ExplainQuestion{What: "v0"}, want: "Yes", proved: true},
		{name: "proofs can be left out", ask: ballots.ExplainQuestion{What: "v0", NoProofs: true}, want: "Yes"},
	} {
		if c.closeFirst {
			ballottest.Act(t, e, ballots.Act{Action: election.ActionClosing, Ballot: "Roof"})
			ballottest.Act(t, e, ballots.Act{Action: election.ActionClose, Ballot: "Roof"})
		}

		c.ask.Ballot = "Roof"
		story, err := e.Explain(t.Context(), c.ask, nil)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprintf("%q: %d registrations, %d events, %q", story.Voter, len(story.Registrations), len(story.Events), story.Outcome)
			if story.Root.IsZero() == c.proved || story.Digest.IsZero() == c.proved {
				t.Errorf("%s: the root is %v, and the digest %v", c.name, story.Root, story.Digest)
			}
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}
