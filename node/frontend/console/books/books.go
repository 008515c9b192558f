package books

import (
	"embed"
	"slices"

	"pyvnode/node/apps/books"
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
		{Pattern: "GET /books", Handle: h.showBooks},
		{Pattern: "GET /books/new", Handle: h.showNewBook},
		{Pattern: "POST /books/new", Handle: h.startBook},
		{Pattern: "GET /books/{book}", Handle: h.showBook},
		{Pattern: "POST /books/{book}", Handle: h.showBook},
		{Pattern: "GET /api/parts/books/{book}", Quiet: true, Handle: h.followBook},
		{Pattern: "GET /books/{book}/accounts", Handle: h.showBookPage("accounts")},
		{Pattern: "GET /books/{book}/new", Handle: h.showBookPage("newentry")},
		{Pattern: "GET /books/{book}/do/{entry}", Handle: h.showEntry},
		{Pattern: "POST /books/{book}/do/{entry}", MaxBody: web.MaxUpload, Handle: h.submitEntry},
		{Pattern: "GET /books/{book}/entry", Handle: h.showTransaction},
		{Pattern: "POST /books/{book}/correct", Handle: h.correctTransaction},
		{Pattern: "POST /books/{book}/receipts", MaxBody: web.MaxUpload, Handle: h.attachReceipts},
		{Pattern: "GET /books/{book}/receipts/{commit}", Handle: h.sendReceiptFile},
		{Pattern: "POST /books/{book}/receipts/{commit}/erase", Handle: h.eraseReceipt},
		{Pattern: "GET /books/{book}/inbox", Handle: h.showInbox},
		{Pattern: "POST /books/{book}/doubled", Handle: h.answerDoubled},

		{Pattern: "GET /books/{book}/stationery", Handle: h.showStationery},
		{Pattern: "POST /books/{book}/stationery", Handle: h.saveStationery},

		{Pattern: "GET /books/{book}/report/{report}", Handle: h.showReport},
		{Pattern: "POST /books/{book}/donor", Handle: h.sendDonorLetter},
		{Pattern: "POST /books/{book}/donors", MaxBody: 2 * web.MaxUpload, Handle: h.nameDonors},
		{Pattern: "POST /books/{book}/tax-claim", MaxBody: web.MaxUpload, Handle: h.sendOtherClaim},
		{Pattern: "POST /books/{book}/tax-claims", Handle: h.changeClaim},
		{Pattern: "GET /books/{book}/schemes/{scheme}", Handle: h.sendScheme},
		{Pattern: "GET /books/{book}/export", Handle: h.showBookPage("export")},
		{Pattern: "GET /books/{book}/journal", Handle: h.sendBookJournal},
		{Pattern: "GET /books/{book}/audit-pack", Handle: h.sendAuditPack},
	})
}

// bookListData is what the page "books" shows.
type bookListData struct {
	Books   []books.ListedBook
	Waiting []shownProposal // proposals that await this node's approval
	Earlier bool            // the network has a predecessor
}

func (h *Handlers) showBooks(x *web.Exchange) error {
	all, err := h.Books(x).List(x.Context(), books.ListBooks{}, nil)
	if err != nil {
		return err
	}
	slices.Reverse(all) // the newest first
	data := bookListData{Books: all, Earlier: h.HasEarlier()}
	if data.Waiting, err = h.shownProposals(x, "", func(p *books.BookProposal) bool { return p.Yours }); err != nil {
		return err
	}
	return x.ShowPage("books", data)
}
