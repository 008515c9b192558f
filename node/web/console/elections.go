package console

import (
	"slices"

	"pyvnode/ledger/election"
	"pyvnode/node/access/users"
	"pyvnode/node/ballots"
	"pyvnode/node/web"
)

// electionRoutes are the pages about ballots.
func (c *console) electionRoutes() []web.Route {
	const both = users.Officer | users.Desk
	return slices.Concat([]web.Route{
		{Pattern: "GET /votes", Needs: both, Handle: c.showVotes},
		{Pattern: "GET /votes/new", Needs: users.Officer, Handle: c.showDefine},
		{Pattern: "POST /votes/new", Needs: users.Officer, MaxBody: maxDefineBody, Handle: c.submitDefine},
		{Pattern: "GET /elections/{ballot}", Needs: both, Handle: c.showBallot},
		{Pattern: "GET /api/parts/elections/{ballot}", Needs: both, Quiet: true, Handle: c.followBallot},
		{Pattern: "GET /elections/{ballot}/amend", Needs: users.Officer, Handle: c.showDefine},
		{Pattern: "POST /elections/{ballot}/amend", Needs: users.Officer, MaxBody: maxDefineBody, Handle: c.submitDefine},
		{Pattern: "GET /elections/{ballot}/do/{action}", Needs: users.Officer, Handle: c.confirmStep},
		{Pattern: "POST /elections/{ballot}/do/{action}", Needs: users.Officer, Handle: c.performStep},
		{Pattern: "GET /elections/{ballot}/count", Needs: both, Handle: c.showCount},
		{Pattern: "GET /api/parts/elections/{ballot}/count", Needs: both, Quiet: true, Handle: c.followCount},
		{Pattern: "GET /elections/{ballot}/files/{file}", Needs: both, Handle: c.sendBallotFile},
		{Pattern: "GET /elections/{ballot}/checks", Needs: users.Officer, Handle: c.showChecks},
	}, c.meetingRoutes(), c.rollRoutes(), c.deskRoutes(), c.keyPartRoutes())
}

// votesData is what the page "votes" shows, newest first.
type votesData struct {
	Current, Closed []ballots.ListedBallot
	Others          []ballots.ListedBallot // not official
	Officer         bool
}

func (c *console) showVotes(x *web.Exchange) error {
	all, err := c.elections(x).List(x.Context(), ballots.ListBallots{Earlier: true}, nil)
	if err != nil {
		return err
	}
	data := votesData{Officer: x.HasRole(users.Officer)}
	for _, b := range slices.Backward(all) {
		switch {
		case !b.Official:
			data.Others = append(data.Others, b)
		case b.Phase == election.PhaseClosed || b.Interrupted():
			data.Closed = append(data.Closed, b)
		default:
			data.Current = append(data.Current, b)
		}
	}
	return x.ShowPage("votes", data)
}
