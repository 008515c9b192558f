package statements

import (
	"embed"

	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/console/bookpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// Files holds the package's templates and texts.
//
//go:embed templates/*.html texts/*.json
var Files embed.FS

// Handlers serves the package's routes.
type Handlers struct {
	*site.Site
	Treasuries *bookpage.Treasuries
}

// Routes returns the pages for treasurers. Names appear only in request and response bodies.
func (h *Handlers) Routes() []web.Route {
	return site.Require(users.Treasurer, []web.Route{
		{Pattern: "GET /books/{book}/import", Handle: h.showBank},
		{Pattern: "POST /books/{book}/import", MaxBody: 2 * web.MaxUpload, Handle: h.checkStatement},
		{Pattern: "POST /books/{book}/import/write", MaxBody: 2 * web.MaxUpload, Handle: h.bookStatement},
		{Pattern: "GET /books/{book}/register", Handle: h.showRegister},
		{Pattern: "POST /books/{book}/register", MaxBody: web.MaxUpload, Handle: h.answerRegister},
		{Pattern: "GET /books/{book}/register/{line}", Handle: h.showWaitingLine},
		{Pattern: "POST /books/{book}/register/{line}", Handle: h.answerWaitingLine},
		{Pattern: "GET /books/{book}/reconcile/{account}", Handle: h.showReconcile},
		{Pattern: "POST /books/{book}/reconcile/{account}", MaxBody: web.MaxUpload, Handle: h.reconcile},
		{Pattern: "GET /books/{book}/import/rules", Handle: h.showRules},
		{Pattern: "POST /books/{book}/import/rules", Handle: h.changeRules},
		{Pattern: "POST /books/{book}/import/reverse", Handle: h.reverseImport},
		{Pattern: "GET /api/parts/books/{book}/import", Quiet: true, Handle: h.followBank},
	})
}
