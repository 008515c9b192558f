package public

import (
	"net/http"
	"slices"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/published"
)

// bookRoutes are the pages about books. Everything on them is in the ledger.
func (s *server) bookRoutes() []web.Route {
	return []web.Route{
		{Pattern: "GET /books/{book}", Open: true, Audience: web.OfBook, Localized: true, Shared: true, Handle: s.showOpenBook},
		{Pattern: "GET /books/{book}/my-gift", Open: true, Audience: web.OfBook, Localized: true, Shared: true, Handle: s.showMyGift},
		{Pattern: "GET /books/{book}/gifts/{range}", Open: true, Audience: web.OfBook, Localized: true, Shared: true, Handle: s.showGifts},
		{Pattern: "GET /api/v1/books/{book}/gifts/{bucket}", Open: true, Audience: web.OfBook, Handle: s.sendGiftBucket},
		{Pattern: "GET /files/books/{book}/{name}", Open: true, Audience: web.OfBook, Handle: s.sendBookFile},
		{Pattern: "GET /files/books/{book}/receipts/{entry}", Open: true, Audience: web.OfBook, Handle: s.sendGiftReceipt},
	}
}

// bookOf returns the book that the path names. Only its full ID works, so that each page has one address.
func (s *server) bookOf(x *web.Exchange) (*published.PublishedBook, error) {
	unknown := &web.Refusal{Status: http.StatusNotFound, Reason: "no-such-book", Text: "error.book"}
	id, err := record.ParseContentID(x.PathValue("book"))
	if err != nil {
		return nil, unknown
	}
	cache := s.books
	if !s.readsAll(x) {
		cache = s.redacted
	}
	b, err := cache.get(x.Context(), id.String())
	if err != nil && explain.Error(err).Class == problem.ClassNotFound {
		return nil, unknown
	}
	if err != nil {
		return nil, err
	}
	return b, s.movedTo(x, b.EndedIn)
}

// openBookData is what the page "openbook" shows.
type openBookData struct {
	*published.PublishedBook
	Standing *records.Standing // of its newest entry; nil without cosigners
	Recount  recountLink
}

// Charts returns a chart of monthly income and spending for each asset.
func (d openBookData) Charts() (all []*web.Chart) {
	for _, of := range d.Months {
		chart := &web.Chart{Name: "openbook.by-month", Unit: of.Asset.Name(), Time: "openbook.month", Series: []string{"openbook.income", "openbook.paid"}}
		for _, m := range of.Months {
			chart.Columns = append(chart.Columns, web.ChartColumn{Month: m.Month, Values: []string{m.Received, m.Spent}})
		}
		all = append(all, chart)
	}
	return all
}

func (s *server) showOpenBook(x *web.Exchange) error {
	b, err := s.bookOf(x)
	if err != nil {
		return err
	}
	data := openBookData{PublishedBook: b, Recount: s.linkToRecount(x, shownBalances(b))}
	standings, err := s.standings(x, []records.Place{b.UpTo})
	if err != nil {
		return err
	}
	if standings[0].Cosigners > 0 {
		data.Standing = &standings[0]
	}
	return x.ShowPage("openbook", data)
}

// Earns reports whether the book has income other than gifts.
func (d openBookData) Earns() bool {
	return slices.ContainsFunc(d.Flows, func(f published.BookFlow) bool { return f.Earned != "" })
}

// InDoubt reports whether the book itself is in doubt.
func (d openBookData) InDoubt() bool { return len(d.Found.Frozen) > 0 || len(d.Found.Successors) > 1 }

// ContradictedStatements returns the bank statements that contradict the book without an explanation.
func (d openBookData) ContradictedStatements() (some []books.BookAssertion) {
	for _, a := range d.Found.Assertions {
		if a.Unexplained() {
			some = append(some, a)
		}
	}
	return some
}
