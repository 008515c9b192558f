package ballots_test

import (
	"testing"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

func TestSummaryUsesTheLastPlannedEnd(t *testing.T) {
	t.Parallel()
	const extended = "2099-01-18T20:00:00Z"
	e := ballottest.Elections(nodetest.NewNode(t))
	first := time.Now().Add(2 * time.Second).Truncate(time.Second)
	draft := ballottest.Roof()
	draft.Closes = first.UTC().Format(time.RFC3339)
	ballot := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: draft}).Ballot.ID.String()
	ballottest.VoteAtDesk(t, e, ballot, ballottest.Choosing("")...)
	ballottest.Act(t, e, ballots.Act{Action: election.ActionReschedule, Ballot: ballot, Closes: extended})

	time.Sleep(time.Until(first) + 2*time.Millisecond) // entries are dated in milliseconds
	ballottest.Act(t, e, ballots.Act{Action: election.ActionCast, Ballot: ballot, Voter: "v0", Chosen: []string{"yes"}})
	ballottest.Act(t, e, ballots.Act{Action: election.ActionClosing, Ballot: ballot})
	ballottest.Act(t, e, ballots.Act{Action: election.ActionClose, Ballot: ballot})

	s, err := ballots.SummaryOf(t.Context(), e, ballots.BallotQuestion{Ballot: ballot}, nil)
	nodetest.Must(t, err)
	tally := s.Items[0].Tally
	for _, c := range tally.Caveats {
		if c.Kind == ballots.CaveatLate {
			t.Errorf("a vote before the extended deadline causes the caveat %q", c.Text)
		}
	}
	if got := tally.Definition.Closes; got != extended {
		t.Errorf("the planned end is %s, want %s", got, extended)
	}
}
