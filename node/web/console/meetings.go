package console

import (
	"slices"

	"pyvnode/ledger/election"
	"pyvnode/node/access/users"
	"pyvnode/node/ballots"
	"pyvnode/node/web"
)

// meetingRoutes are the pages that only meetings have. A meeting is a ballot, so its members and
// cards use the pages of any other vote.
func (c *console) meetingRoutes() []web.Route {
	routes := []web.Route{
		{Pattern: "GET /meetings/new", Handle: c.showNewMeeting},
		{Pattern: "POST /meetings/new", Handle: c.submitNewMeeting},
		{Pattern: "GET /elections/{ballot}/agenda", Handle: c.showAgenda},
		{Pattern: "POST /elections/{ballot}/agenda", Handle: c.changeAgenda},
		{Pattern: "GET /elections/{ballot}/agenda/item", Handle: c.showItemForm},
		{Pattern: "POST /elections/{ballot}/agenda/item", MaxBody: maxDefineBody, Handle: c.submitItemForm},
		{Pattern: "GET /elections/{ballot}/chair", Handle: c.showChair},
		{Pattern: "POST /elections/{ballot}/chair", Handle: c.chair},
		{Pattern: "GET /api/parts/elections/{ballot}/chair", Quiet: true, Handle: c.followChair},
		{Pattern: "GET /elections/{ballot}/attendance", Handle: c.showAttendance},
		{Pattern: "POST /elections/{ballot}/attendance", Handle: c.changeAttendance},
	}
	for i := range routes {
		routes[i].Needs = users.Officer
	}
	return routes
}

func (c *console) meetings(x *web.Exchange) ballots.Meetings {
	return ballots.MeetingsOf(c.elections(x))
}

// meetingOf returns the meeting that the path names, for a page.
func (c *console) meetingOf(x *web.Exchange, page string) (ballotData, error) {
	b, err := c.ballotOf(x, page)
	if err == nil && b.Meeting == nil {
		err = web.ErrNoPage
	}
	return b, err
}

// InSession reports whether the ballot is a meeting whose members can check in and vote.
func (b ballotData) InSession() bool { return b.IsMeeting && b.Phase == election.PhaseOpen }

// Chairs reports whether the user can change the meeting's agenda and attendance on this node.
func (b ballotData) Chairs() bool { return b.Registers() && b.Closing == nil }

// ItemPath returns the chair's page for the item that this ballot is, or "" if it is none.
func (b ballotData) ItemPath() string {
	if b.ItemOf == nil {
		return ""
	}
	return "/elections/" + b.ItemOf.String() + "/chair?item=" + b.ID.String()
}

// findItem returns the agenda item with the given ID or ballot ID, or nil.
func findItem(m *ballots.MeetingStatus, id string) *ballots.AgendaItem {
	return firstItem(m, func(item ballots.AgendaItem) bool {
		return item.ID == id || item.Ballot != nil && item.Ballot.String() == id
	})
}

func nextItem(m *ballots.MeetingStatus) *ballots.AgendaItem {
	return firstItem(m, func(item ballots.AgendaItem) bool { return item.Next })
}

func firstItem(m *ballots.MeetingStatus, matches func(ballots.AgendaItem) bool) *ballots.AgendaItem {
	if i := slices.IndexFunc(m.Agenda, matches); i >= 0 {
		return &m.Agenda[i]
	}
	return nil
}
