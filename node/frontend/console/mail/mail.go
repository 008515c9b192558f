package mail

import (
	"embed"
	"slices"

	"pyvnode/node/base/access/users"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/mail"
)

// Files holds the package's templates and texts.
//
//go:embed templates/*.html texts/*.json
var Files embed.FS

// Handlers serves the package's routes.
type Handlers struct {
	*site.Site
	Mail *mail.Service
}

// Routes returns the package's pages and forms.
func (h *Handlers) Routes() []web.Route {
	return slices.Concat([]web.Route{
		{Pattern: "GET /mail", Needs: operations.Staff, Handle: func(x *web.Exchange) error { return h.showMailbox(x, mailboxData{}) }},
		{Pattern: "POST /mail", Needs: users.Admin, Handle: h.saveMailbox},
		{Pattern: "POST /mail/remove", Needs: users.Admin, Handle: h.removeMailbox},
		{Pattern: "POST /mail/test", Needs: operations.Staff, Handle: h.testMailbox},
		{Pattern: "POST /mail/notices", Needs: operations.Staff, Handle: h.saveNotices},
	}, h.mailingRoutes())
}
