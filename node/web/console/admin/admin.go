package admin

import (
	"context"
	"embed"
	"slices"

	"filippo.io/age"

	"pyvnode/node/access/users"
	"pyvnode/node/backup"
	"pyvnode/node/health"
	"pyvnode/node/problem"
	"pyvnode/node/web"
	"pyvnode/node/web/console/site"
)

// Files holds the package's templates and texts.
//
//go:embed templates/*.html texts/*.json
var Files embed.FS

// Node is the part of the running node that this package uses.
type Node interface {
	Status() health.Status
	// Originals returns nil if the original protocol is off.
	Originals() site.Originals
	// CastingPage returns the URL at which cards vote, or "".
	CastingPage() string
	// BackUp writes a backup to dir, with its secrets encrypted to the recipients.
	BackUp(ctx context.Context, dir string, to []age.Recipient, p problem.Progress) (*backup.Manifest, error)
	// Restart restarts the node with the settings chosen in the console.
	Restart()
}

// Handlers serves the package's routes.
type Handlers struct {
	*site.Site
	Node     Node
	Users    *users.Accounts
	Settings site.Settings
}

// Routes returns the package's pages and forms.
func (h *Handlers) Routes() []web.Route {
	return slices.Concat(h.administrationRoutes(), h.accountRoutes(), h.backupRoutes())
}
