package votes

import (
	"embed"
	"slices"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/drafts"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/tlog/tiles"
	"pyvnode/node/frontend/console/ballotform"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/console/tasklist"
	"pyvnode/node/frontend/reach"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/mail"
)

// Files holds the package's templates and texts.
//
//go:embed templates/*.html texts/*.json
var Files embed.FS

// Node is the part of the running node that this package uses.
type Node interface {
	Tiles() *tiles.Logs
	Address() *reach.Service
	// Earlier returns the predecessor networks whose ledgers are stored here, newest first.
	Earlier() []site.Earlier
	// CastingPage returns the URL at which cards vote, or "".
	CastingPage() string
}

// Handlers serves the package's routes.
type Handlers struct {
	*site.Site
	Node    Node
	Ballots *ballotpage.Loader
	Editor  *ballotform.Editor
	Tasks   *tasklist.Lister
	Mail    *mail.Service
	// ShowMinutes shows the result page of a ballot that is a meeting.
	ShowMinutes func(*web.Exchange, ballotpage.View) error
	// ShowRefusedProxy shows a meeting's attendance page with the mistakes in its form for a proxy.
	ShowRefusedProxy func(*web.Exchange, ballotpage.ProxyForm) error

	adding site.Once[addition]
}

// Routes returns the pages about ballots.
func (h *Handlers) Routes() []web.Route {
	const both = users.Officer | users.Desk
	return slices.Concat([]web.Route{
		{Pattern: "GET /votes", Needs: both, Handle: h.showVotes},
		{Pattern: "GET /votes/new", Needs: users.Officer, Handle: h.Editor.ShowForm},
		{Pattern: "POST /votes/new", Needs: users.Officer, MaxBody: ballotform.MaxBody, Handle: h.Editor.SubmitForm},
		{Pattern: "GET /elections/{ballot}", Needs: both, Handle: h.showBallot},
		{Pattern: "GET /api/parts/elections/{ballot}", Needs: both, Quiet: true, Handle: h.followBallot},
		{Pattern: "GET /elections/{ballot}/amend", Needs: users.Officer, Handle: h.Editor.ShowForm},
		{Pattern: "POST /elections/{ballot}/amend", Needs: users.Officer, MaxBody: ballotform.MaxBody, Handle: h.Editor.SubmitForm},
		{Pattern: "GET /elections/{ballot}/do/{action}", Needs: users.Officer, Handle: h.confirmStep},
		{Pattern: "POST /elections/{ballot}/do/{action}", Needs: users.Officer, Handle: h.performStep},
		{Pattern: "GET /elections/{ballot}/count", Needs: both, Handle: h.showCount},
		{Pattern: "GET /api/parts/elections/{ballot}/count", Needs: both, Quiet: true, Handle: h.followCount},
		{Pattern: "GET /elections/{ballot}/files/{file}", Needs: both, Handle: h.sendBallotFile},
		{Pattern: "GET /elections/{ballot}/checks", Needs: users.Officer, Handle: h.showChecks},
	}, h.Editor.DraftRoutes(), h.printRoutes(), h.rollRoutes(), h.deskRoutes(), h.keyPartRoutes())
}

// votesData is what the page "votes" shows, newest first.
type votesData struct {
	Current, Closed []ballots.ListedBallot
	Others          []ballots.ListedBallot // not official
	Drafts          []drafts.Draft         // for officers
	Officer         bool
}

func (h *Handlers) showVotes(x *web.Exchange) error {
	all, err := h.Elections(x).List(x.Context(), ballots.ListBallots{Earlier: true}, nil)
	if err != nil {
		return err
	}
	data := votesData{Officer: x.HasRole(users.Officer)}
	if data.Officer {
		if data.Drafts, err = drafts.List(h.Data); err != nil {
			return err
		}
	}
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
