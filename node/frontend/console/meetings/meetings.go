package meetings

import (
	"embed"
	"slices"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/console/ballotform"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/audience"
	"pyvnode/node/services/mail"
)

// Files holds the package's templates and texts.
//
//go:embed templates/*.html texts/*.json
var Files embed.FS

// Node is the part of the running node that this package uses.
type Node interface {
	Visitors() *audience.Gate // nil in a public network
	// CastingPage returns the URL at which cards vote, or "".
	CastingPage() string
}

// Handlers serves the package's routes.
type Handlers struct {
	*site.Site
	Node    Node
	Ballots *ballotpage.Loader
	Editor  *ballotform.Editor
	Mail    *mail.Service
}

// Routes returns the pages that only meetings have. A meeting is a ballot, so its members and
// cards use the pages of any other vote.
func (h *Handlers) Routes() []web.Route {
	return site.Require(users.Officer, []web.Route{
		{Pattern: "GET /meetings/new", Handle: h.showNewMeeting},
		{Pattern: "POST /meetings/new", Handle: h.submitNewMeeting},
		{Pattern: "GET /elections/{ballot}/agenda", Handle: h.showAgenda},
		{Pattern: "POST /elections/{ballot}/agenda", Handle: h.changeAgenda},
		{Pattern: "GET /elections/{ballot}/agenda/item", Handle: h.showItemForm},
		{Pattern: "POST /elections/{ballot}/agenda/item", MaxBody: ballotform.MaxBody, Handle: h.submitItemForm},
		{Pattern: "POST /elections/{ballot}/agenda/topic", Handle: h.addTopic},
		{Pattern: "GET /elections/{ballot}/chair", Handle: h.showChair},
		{Pattern: "POST /elections/{ballot}/chair", Handle: h.chair},
		{Pattern: "GET /api/parts/elections/{ballot}/chair", Quiet: true, Handle: h.followChair},
		{Pattern: "GET /api/parts/elections/{ballot}/attendance", Quiet: true, Handle: h.followAttendance},
		{Pattern: "GET /elections/{ballot}/attendance", Handle: h.showAttendance},
		{Pattern: "POST /elections/{ballot}/attendance", Handle: h.changeAttendance},
		{Pattern: "POST /elections/{ballot}/minutes/names", MaxBody: ballotform.MaxBody, Handle: h.saveNames},
		{Pattern: "POST /elections/{ballot}/minutes/print", Handle: h.sendNamed},
	})
}

// meetingOf returns the meeting that the path names, for a page.
func (h *Handlers) meetingOf(x *web.Exchange, page string) (ballotpage.View, error) {
	b, err := h.Ballots.FromPath(x, page)
	if err == nil && b.Meeting == nil {
		err = web.ErrNoPage
	}
	return b, err
}

// findItem returns the agenda item with the given ID or ballot ID, or nil.
func findItem(m *ballots.MeetingStatus, id string) *ballots.AgendaItem {
	return firstItem(m, func(item ballots.AgendaItem) bool {
		return item.ID == id || (item.Ballot != nil && item.Ballot.String() == id)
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
