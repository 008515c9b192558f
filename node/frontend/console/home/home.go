package home

import (
	"context"
	"embed"

	"pyvnode/node/base/access/users"
	"pyvnode/node/core/network/founding"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/console/ballotform"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/bookpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/console/tasklist"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/practice"
)

// Files holds the package's templates and texts.
//
//go:embed templates/*.html texts/*.json
var Files embed.FS

// Node is the part of the running node that this package uses.
type Node interface {
	Founding() *founding.Service
	// Vacant reports whether the node has no chosen network and no records.
	Vacant() bool

	// StartPractice starts a practice node beside this one, unless one is running.
	StartPractice(ctx context.Context, lan bool) error
	// PracticeLink returns a link that logs in to that node, or "" if none is running.
	PracticeLink(context.Context) (string, error)
	EndPractice() error
	// PracticeMeeting returns nil unless this node is itself a practice node.
	PracticeMeeting() *practice.Meeting
}

// Handlers serves the package's routes.
type Handlers struct {
	*site.Site
	Node       Node
	Users      *users.Accounts
	Ballots    *ballotpage.Loader
	Editor     *ballotform.Editor
	Tasks      *tasklist.Lister
	Treasuries *bookpage.Treasuries
	// SettingUp reports whether the node still needs a network.
	SettingUp func() bool
}

// Routes returns the package's pages and forms.
func (h *Handlers) Routes() []web.Route {
	return []web.Route{
		{Pattern: "GET /{$}", Handle: h.showOverview},
		{Pattern: "GET /api/parts/home", Quiet: true, Handle: h.followOverview},
		{Pattern: "GET /practice", Needs: operations.Staff, Handle: h.showPractice},
		{Pattern: "POST /practice", Needs: operations.Staff, Handle: h.startPractice},
		{Pattern: "POST /practice/end", Needs: operations.Staff, Handle: h.endPractice},
		{Pattern: "GET /find", Handle: h.find},
		{Pattern: "POST /find", Handle: h.find},
	}
}
