package console

import (
	"slices"

	"pyvnode/node/access/users"
	"pyvnode/node/ballots"
	"pyvnode/node/web"
)

// electionRoutes are the pages about ballots.
func (c *console) electionRoutes() []web.Route {
	const both = users.Officer | users.Desk
	return slices.Concat([]web.Route{
		{Pattern: "GET /elections", Needs: both, Handle: c.showElections},
		{Pattern: "GET /elections/new", Needs: users.Officer, Handle: c.showDefine},
		{Pattern: "POST /elections/new", Needs: users.Officer, Handle: c.previewBallot},
		{Pattern: "POST /elections", Needs: users.Officer, Handle: c.defineBallot},
		{Pattern: "GET /elections/{ballot}", Needs: both, Handle: c.showBallot},
		{Pattern: "GET /api/parts/elections/{ballot}", Needs: both, Quiet: true, Handle: c.followBallot},
		{Pattern: "GET /elections/{ballot}/amend", Needs: users.Officer, Handle: c.showAmend},
		{Pattern: "POST /elections/{ballot}/amend", Needs: users.Officer, Handle: c.previewBallot},
		{Pattern: "GET /elections/{ballot}/do/{action}", Needs: users.Officer, Handle: c.confirmStep},
		{Pattern: "POST /elections/{ballot}/do/{action}", Needs: users.Officer, Handle: c.performStep},
		{Pattern: "GET /elections/{ballot}/count", Needs: both, Handle: c.showCount},
		{Pattern: "GET /api/parts/elections/{ballot}/count", Needs: both, Quiet: true, Handle: c.followCount},
		{Pattern: "GET /elections/{ballot}/files/{file}", Needs: both, Handle: c.sendBallotFile},
		{Pattern: "GET /elections/{ballot}/checks", Needs: users.Officer, Handle: c.showChecks},
	}, c.rollRoutes(), c.deskRoutes(), c.keyPartRoutes())
}

// ballotsData is what the page "elections" shows.
type ballotsData struct {
	Official, Others []ballots.ListedBallot
	Officer          bool
}

func (c *console) showElections(x *web.Exchange) error {
	all, err := c.elections(x).List(x.Context(), ballots.ListBallots{}, nil)
	if err != nil {
		return err
	}
	data := ballotsData{Officer: x.HasRole(users.Officer)}
	for _, b := range slices.Backward(all) { // the newest first
		if b.Official {
			data.Official = append(data.Official, b)
		} else {
			data.Others = append(data.Others, b)
		}
	}
	return x.ShowPage("elections", data)
}
