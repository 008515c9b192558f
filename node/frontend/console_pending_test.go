package frontend_test

import (
	"fmt"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/nodetest/ballottest"
)

func TestHomePageFindsAnOldUnfinishedVote(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	l := newLaptop(t)
	e := l.elections()
	overdue := ballottest.Roof()
	overdue.UUID = "00000000-0000-4000-8000-000000000001" // the oldest in any order
	overdue.Closes = "2020-01-18T20:00:00Z"
	overdue.Autoclose = new(false)
	id := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: overdue}).Ballot.ID.String()
	ballottest.VoteAtDesk(t, e, id, ballottest.Choosing("yes")...)
	task := "/elections/" + id + "/do/closing"
	l.WaitFor(l.officer, "/", task)

	for i := range 16 {
		newer := ballottest.Roof()
		newer.Title = fmt.Sprint("Door ", i)
		ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: newer})
	}
	l.WaitFor(l.officer, "/", task)
}
