package ballots_test

import (
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/electionapp"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

func TestSolePartyShutsItsDeskBeforeTheClose(t *testing.T) {
	t.Parallel()
	party := nodetest.NewNode(t)
	e := electionapp.Offline{}.Office(party.Reader, party.Writer, party.Writer)
	d := ballottest.Roof()
	ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: d})
	ballottest.Act(t, e, ballots.Act{Action: election.ActionRegister, Ballot: d.Title, Register: &ballots.Registering{Commit: ballottest.Commitment, NewCard: true}})
	for _, action := range []election.Action{election.ActionServe, election.ActionOpen, election.ActionClosing, election.ActionClose} {
		ballottest.Act(t, e, ballots.Act{Action: action, Ballot: d.Title})
	}

	tally, err := e.Tally(t.Context(), ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: d.Title}}, nil)
	nodetest.Must(t, err)
	if len(tally.Document.Missing.Desks) > 0 {
		t.Errorf("the result misses its own desk: %q", tally.Warnings)
	}
}

func TestDescribeDoubt(t *testing.T) {
	t.Parallel()
	var q election.QuestionResult
	q.Late.Registered.Number = 1
	q.Contested.Registered.Number = 2
	const want = "one member arrived after voting opened and 2 members have disputed votes, which could have changed the outcome"
	if got := ballots.DescribeDoubt(&q, true); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
