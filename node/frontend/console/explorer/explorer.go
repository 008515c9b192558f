package explorer

import (
	"context"
	"embed"
	"io"
	"slices"

	"pyvnode/ledger"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/core/records/ledgerapi"
	"pyvnode/node/frontend/console/feed"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// Files holds the package's templates and texts.
//
//go:embed templates/*.html texts/*.json
var Files embed.FS

// Node is the part of the running node that this package uses.
type Node interface {
	Audits() *health.Audits
	BeginAudit() error
	Levels() *settings.Levels
	Ledger(*intake.Writer) *ledgerapi.Service
	// Vouchers returns the cosigners that vouch for an entry.
	Vouchers(o ledger.Origin, seq uint64) map[ledger.Origin]bool
	// Import adds other parties' entries from a file to their logs.
	Import(context.Context, io.Reader) (intake.EntrySummary, error)
}

// Handlers serves the package's routes.
type Handlers struct {
	*site.Site
	Node     Node
	Feed     *feed.Feed
	Tail     *feed.LogTail
	Searches *records.Searches
}

// Routes returns the package's pages and forms.
func (h *Handlers) Routes() []web.Route {
	return slices.Concat([]web.Route{
		{Pattern: "GET /live", Handle: h.showLive},
		{Pattern: "POST /live/level", Needs: users.Admin, Handle: h.setLogLevels},
		{Pattern: "GET /records", Handle: h.showRecords},
		{Pattern: "GET /records/keys", Handle: h.showKeys},
		{Pattern: "GET /records/key", Handle: h.showKey},
		{Pattern: "GET /record", Handle: h.showRecord},
		{Pattern: "GET /record/file", Handle: h.sendRecord},
		{Pattern: "GET /receipts/{origin}/{seq}", Handle: h.sendReceipt},
		{Pattern: "GET /receipts/{network}/{origin}/{seq}", Handle: h.sendReceipt},
		{Pattern: "GET /records/search", Handle: h.showSearch},
		{Pattern: "POST /records/search", Handle: h.startSearch},
		{Pattern: "POST /records/search/stop", Handle: h.stopSearch},
		{Pattern: "GET /audit", Handle: h.showAudit},
		{Pattern: "POST /audit", Handle: h.startAudit},
		{Pattern: "POST /audit/acknowledge", Needs: users.Admin, Handle: h.acknowledgeEvidence},
		{Pattern: "POST /audit/stop", Handle: h.stopAudit},
	}, h.recountRoutes())
}
