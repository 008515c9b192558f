package console

import (
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/node/access/users"
	"pyvnode/node/books"
	printed "pyvnode/node/text/paper"
	"pyvnode/node/web"
)

// bookRoutes are the pages for treasurers.
func (c *console) bookRoutes() []web.Route {
	routes := []web.Route{
		{Pattern: "GET /books", Handle: c.showBooks},
		{Pattern: "GET /books/new", Handle: c.showEntry},
		{Pattern: "POST /books/new", Handle: c.submitEntry},
		{Pattern: "GET /books/{book}", Handle: c.showBook},
		{Pattern: "GET /api/parts/books/{book}", Quiet: true, Handle: c.followBook},
		{Pattern: "GET /books/{book}/inbox", Handle: c.showInbox},
		{Pattern: "GET /books/{book}/journal", Handle: c.sendBookJournal},
		{Pattern: "GET /books/{book}/report/{report}", Handle: c.showReport},
		{Pattern: "GET /books/{book}/import", Handle: c.showBank},
		{Pattern: "POST /books/{book}/import", MaxBody: 2 * web.MaxUpload, Handle: c.checkStatement},
		{Pattern: "POST /books/{book}/import/write", MaxBody: 2 * web.MaxUpload, Handle: c.bookStatement},
		{Pattern: "POST /books/{book}/import/rules", MaxBody: web.MaxUpload, Handle: c.changeRules},
		{Pattern: "POST /books/{book}/import/reverse", Handle: c.reverseImport},
		{Pattern: "POST /books/{book}/import/vault", Handle: c.unlockVaultForStatement},
		{Pattern: "GET /api/parts/books/{book}/import", Quiet: true, Handle: c.followBank},
		{Pattern: "GET /books/{book}/do/{entry}", Handle: c.showEntry},
		{Pattern: "POST /books/{book}/do/{entry}", Handle: c.submitEntry},
		{Pattern: "POST /books/{book}/do/{entry}/vault", Handle: c.unlockVaultForEntry},
	}
	for i := range routes {
		routes[i].Needs = users.Treasurer
	}
	return append(routes, c.donorRoutes()...)
}

// books returns the bookkeeping service, acting as the request's user.
func (c *console) books(x *web.Exchange) books.Books {
	x.AllowMoreTime()
	w := printed.Words{Format: x.Format()}
	var earlier []books.Reader
	for _, e := range c.Node.Earlier() {
		earlier = append(earlier, books.In(e.Books, w))
	}
	return books.WithEarlier(books.In(c.Node.Books(c.writer(x)), w), earlier...)
}

func (c *console) showBooks(x *web.Exchange) error {
	all, err := c.books(x).List(x.Context(), books.ListBooks{}, nil)
	if err != nil {
		return err
	}
	slices.Reverse(all) // the newest first
	data := bookListData{Books: all, Earlier: c.hasEarlier()}
	for _, b := range all {
		for _, p := range b.Proposals {
			if p.Yours {
				data.Waiting = append(data.Waiting, shownProposal{books.ProposalOf{BookName: b.BookName, BookProposal: p}, b.Own, printed.Words{Format: x.Format()}})
			}
		}
	}
	return x.ShowPage("books", data)
}

// bookListData is what the page "books" shows.
type bookListData struct {
	Books   []books.ListedBook
	Waiting []shownProposal // proposals that await this node's approval
	Earlier bool            // the network has a predecessor
}

// shownProposal is a proposal, and what the user can do with it.
type shownProposal struct {
	books.ProposalOf
	Own   bool          // this node writes the book
	words printed.Words // formats amounts
}

// Header returns a new record header for the form, so that a second click writes nothing.
func (shownProposal) Header() (uuid.UUID, error) { return newRecordHeader() }

// Amounts returns the amounts that would be paid.
func (p shownProposal) Amounts() string {
	var all []string
	for _, m := range p.Moves {
		all = append(all, p.words.Amount(m.Amount)+" "+m.Asset.Name())
	}
	return strings.Join(slices.Compact(all), ", ")
}

// Funds returns the funds that would pay.
func (p shownProposal) Funds() string {
	var all []string
	for _, m := range p.Moves {
		all = append(all, m.Fund)
	}
	return strings.Join(slices.Compact(all), ", ")
}

// Private reports whether the recipient is a private ID, which only the writer's vault can resolve.
func (p shownProposal) Private() bool { return uuid.Validate(p.Recipient) == nil }
