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

// A running node closes such a ballot at once after its closing, and may be faster than the officer.
func TestCloseSucceedsIfTheBallotHasClosedByItself(t *testing.T) {
	t.Parallel()
	party := nodetest.NewNode(t)
	e := electionapp.Offline{}.Office(party.Reader, party.Writer, party.Writer)
	d := ballottest.Roof()
	d.Closes = "2099-01-01T20:00:00Z"
	ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: d})
	ballottest.Act(t, e, ballots.Act{Action: election.ActionRegister, Ballot: d.Title, Register: &ballots.Registering{Commit: ballottest.Commitment, NewCard: true}})
	ballottest.Act(t, e, ballots.Act{Action: election.ActionOpen, Ballot: d.Title})
	ballottest.Act(t, e, ballots.Act{Action: election.ActionClosing, Ballot: d.Title})

	first := ballottest.Act(t, e, ballots.Act{Action: election.ActionClose, Ballot: d.Title})
	second := ballottest.Act(t, e, ballots.Act{Action: election.ActionClose, Ballot: d.Title})
	if *second.Put.Seq != *first.Put.Seq || second.Ballot.ID != first.Ballot.ID {
		t.Errorf("the second close is %+v, want the entry of the first: %+v", second.Put, first.Put)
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
