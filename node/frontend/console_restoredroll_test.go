package frontend_test

import (
	"net/http"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/explain"
	"pyvnode/node/nodetest/ballottest"
)

func TestRestoredRollOpensOnlyAtTheOfficersRisk(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	l := newLaptop(t)
	id := ballottest.Act(t, l.elections(), ballots.Act{Action: election.ActionDefine, Draft: ballottest.Roof()}).Ballot.ID.String()
	voter := &ballots.Registering{Commit: ballottest.Commitment, Desk: "this"}
	ballottest.Act(t, l.elections(), ballots.Act{Action: election.ActionRegister, Ballot: id, Register: voter})
	l.restart(func() { replaceByBackup(t, l.Dir) })

	step := "/elections/" + id + "/do/open"
	l.WaitFor(l.officer, step, "cancelled cards may count")
	_, err := l.elections().Act(t.Context(), ballots.Act{Action: election.ActionOpen, Ballot: id}, nil)
	if err == nil || explain.Error(err).Reason != "restored" {
		t.Fatalf("opening without the tick: %v", err)
	}
	l.Post(l.officer, step, l.page(step).FilledForm(t, "sure", "yes")...).Want(t, http.StatusSeeOther)
}
