package ballots_test

import (
	"fmt"
	"slices"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

func TestListCases(t *testing.T) {
	t.Parallel()
	e := ballottest.Elections(nodetest.NewNode(t))
	ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: ballottest.Roof()})
	amended := ballottest.Roof()
	amended.Title = "New roof"
	ballottest.Act(t, e, ballots.Act{Action: ballots.ActionAmend, Ballot: "Roof", Draft: amended})
	ballottest.VoteAtDesk(t, e, "New roof", ballottest.Choosing("Yes", "")...)

	for _, c := range []struct {
		name string
		ask  ballots.ListBallots
		want []string
	}{
		{"only the newest version is listed, with its turnout", ballots.ListBallots{}, []string{"New roof: open, 1 of 2"}},
		{"an open ballot awaits no trustee", ballots.ListBallots{Deciding: true}, nil},
	} {
		list, err := e.List(t.Context(), c.ask, nil)
		nodetest.Must(t, err)

		var got []string
		for _, b := range list {
			got = append(got, fmt.Sprintf("%s: %s, %d of %d", b.Title, b.Phase, b.Voted, b.Registered))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
