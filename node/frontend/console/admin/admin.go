package admin

import (
	"context"
	"embed"
	"slices"

	"pyvnode/node/base/access/users"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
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
	// BackUp runs the daily backup now, and BackUpTo writes a separate one to dir.
	BackUp(ctx context.Context, o backup.Options) (*backup.Result, error)
	BackUpTo(ctx context.Context, dir string, o backup.Options) (*backup.Result, error)
	// VerifyBackup tests the newest generation in dir.
	VerifyBackup(ctx context.Context, dir string, o backup.RestoreOptions) (*backup.Result, error)
	// Restart restarts the node with the settings chosen in the console.
	Restart()
	// RequestStop asks the program to shut the node down, once the requests in flight are answered.
	RequestStop()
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
	return slices.Concat(h.administrationRoutes(), h.accountRoutes(), h.backupRoutes(), h.stopRoutes())
}
