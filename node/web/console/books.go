package console

import (
	"net/url"
	"slices"
	"strings"

	"pyvnode/ledger/record"
	"pyvnode/node/access/users"
	"pyvnode/node/books"
	"pyvnode/node/books/treasury"
	"pyvnode/node/logo"
	printed "pyvnode/node/text/paper"
	"pyvnode/node/vault"
	"pyvnode/node/web"
)

// bookRoutes are the pages for treasurers. Names appear only in request and response bodies.
func (c *console) bookRoutes() []web.Route {
	routes := []web.Route{
		{Pattern: "GET /books", Handle: c.showBooks},
		{Pattern: "GET /books/new", Handle: c.showNewBook},
		{Pattern: "POST /books/new", Handle: c.startBook},
		{Pattern: "GET /books/{book}", Handle: c.showBook},
		{Pattern: "POST /books/{book}", Handle: c.showBook},
		{Pattern: "GET /api/parts/books/{book}", Quiet: true, Handle: c.followBook},
		{Pattern: "GET /books/{book}/accounts", Handle: c.showBookPage("accounts")},
		{Pattern: "GET /books/{book}/new", Handle: c.showBookPage("newentry")},
		{Pattern: "GET /books/{book}/do/{entry}", Handle: c.showEntry},
		{Pattern: "POST /books/{book}/do/{entry}", MaxBody: web.MaxUpload, Handle: c.submitEntry},
		{Pattern: "GET /books/{book}/entry", Handle: c.showTransaction},
		{Pattern: "POST /books/{book}/correct", Handle: c.correctTransaction},
		{Pattern: "POST /books/{book}/receipts", MaxBody: web.MaxUpload, Handle: c.attachReceipts},
		{Pattern: "GET /books/{book}/receipts/{commit}", Handle: c.sendReceiptFile},
		{Pattern: "POST /books/{book}/receipts/{commit}/erase", Handle: c.eraseReceipt},
		{Pattern: "GET /books/{book}/inbox", Handle: c.showInbox},

		{Pattern: "GET /books/{book}/import", Handle: c.showBank},
		{Pattern: "POST /books/{book}/import", MaxBody: 2 * web.MaxUpload, Handle: c.checkStatement},
		{Pattern: "POST /books/{book}/import/write", MaxBody: 2 * web.MaxUpload, Handle: c.bookStatement},
		{Pattern: "POST /books/{book}/import/rules", MaxBody: web.MaxUpload, Handle: c.changeRules},
		{Pattern: "POST /books/{book}/import/reverse", Handle: c.reverseImport},
		{Pattern: "GET /api/parts/books/{book}/import", Quiet: true, Handle: c.followBank},

		{Pattern: "GET /books/{book}/report/{report}", Handle: c.showReport},
		{Pattern: "POST /books/{book}/donor", Handle: c.sendDonorLetter},
		{Pattern: "POST /books/{book}/donors", MaxBody: web.MaxUpload, Handle: c.nameDonors},
		{Pattern: "POST /books/{book}/tax-claim", MaxBody: web.MaxUpload, Handle: c.sendOtherClaim},
		{Pattern: "GET /books/{book}/schemes/{scheme}", Handle: c.sendScheme},
		{Pattern: "GET /books/{book}/export", Handle: c.showBookPage("export")},
		{Pattern: "GET /books/{book}/journal", Handle: c.sendBookJournal},
		{Pattern: "GET /books/{book}/audit-pack", Handle: c.sendAuditPack},
	}
	for i := range routes {
		routes[i].Needs = users.Treasurer
	}
	return routes
}

func bookPath(id record.ContentID) string { return "/books/" + id.String() }

func entryPath(book record.ContentID, ref string) string {
	return bookPath(book) + "/entry?ref=" + url.QueryEscape(ref)
}

// books returns the bookkeeping service, acting as the request's user.
func (c *console) books(x *web.Exchange) books.Books {
	x.AllowMoreTime()
	return books.In(c.Node.Books(c.writer(x)), printed.Words{Format: x.Format()})
}

// withTreasury calls do with the treasury. It fails if the vault is locked.
func (c *console) withTreasury(x *web.Exchange, do func(*treasury.Treasury) error) error {
	return c.vault.Use(func(open *vault.Vault) error { return c.useTreasury(x, open, do) })
}

// withNames is like withTreasury, but does without the vault if it is locked.
func (c *console) withNames(x *web.Exchange, do func(*treasury.Treasury) error) error {
	if c.vault.Locked() {
		return c.useTreasury(x, nil, do)
	}
	return c.withTreasury(x, do)
}

func (c *console) useTreasury(x *web.Exchange, open *vault.Vault, do func(*treasury.Treasury) error) (err error) {
	t := &treasury.Treasury{Books: c.books(x), Vault: open, Letterhead: treasury.Letterhead{Public: c.Node.Status().Public}}
	if t.Disclosed, err = c.Disclosures(); err != nil {
		return err
	}
	png, err := logo.Read(c.Data)
	if err != nil {
		return err
	}
	t.Letterhead.Logo = string(png)
	return do(t)
}

// namesLocked reports whether unlocking the vault could show more.
func (c *console) namesLocked() bool { return c.vault.Locked() && vault.Exists(c.Data) }

// bookListData is what the page "books" shows.
type bookListData struct {
	Books   []books.ListedBook
	Waiting []shownProposal // proposals that await this node's approval
	Earlier bool            // the network has a predecessor
}

func (c *console) showBooks(x *web.Exchange) error {
	all, err := c.books(x).List(x.Context(), books.ListBooks{}, nil)
	if err != nil {
		return err
	}
	slices.Reverse(all) // the newest first
	data := bookListData{Books: all, Earlier: c.hasEarlier()}
	if data.Waiting, err = c.shownProposals(x, "", func(p *books.BookProposal) bool { return p.Yours }); err != nil {
		return err
	}
	return x.ShowPage("books", data)
}

// amountsOf formats the amounts of some postings.
func amountsOf(w printed.Words, moves []books.BookMove) string {
	var all []string
	for _, m := range moves {
		all = append(all, w.Amount(m.Amount)+" "+m.Asset.Name())
	}
	return strings.Join(slices.Compact(all), ", ")
}
