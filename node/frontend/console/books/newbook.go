package books

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/text/paper"
	"pyvnode/node/frontend/console/bookpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// newBookData is the data of the page "newbook".
type newBookData struct {
	Form     *web.Form
	Partners []ledger.Origin
	Names    ledger.Parties
	Header   uuid.UUID
}

func (h *Handlers) showNewBook(x *web.Exchange) error {
	return h.showNewBookWith(x, web.NewForm())
}

func (h *Handlers) showNewBookWith(x *web.Exchange, form *web.Form) (err error) {
	own, _ := h.Reader().Own()
	parties := h.Reader().Genesis().Parties
	data := newBookData{Form: form, Names: parties, Partners: slices.DeleteFunc(slices.Collect(maps.Keys(parties)), func(o ledger.Origin) bool { return o == own })}
	slices.SortFunc(data.Partners, func(a, b ledger.Origin) int { return cmp.Compare(parties[a], parties[b]) })
	if data.Header, err = site.NewRecordHeader(); err != nil {
		return err
	}
	return x.ShowPageAs(form.Status(), "newbook", data)
}

// readSetup reads the form of a new book, and records its errors.
func readSetup(x *web.Exchange, form *web.Form) books.Setup {
	s := books.Setup{Currency: strings.ToUpper(form.Value("currency")), Opening: form.Value("opening"), Date: form.Value("date"), YearStart: form.Value("year_start")}
	s.NewBook = books.NewBook{Title: validUTF8(form.Value("title")), Trustees: form.Values["trustees"], Approver: form.Value("approver")}
	if s.Title == "" {
		form.Fail("title", x.Text("newbook.title-missing"))
	}
	if strings.Contains(s.Currency, "/") { // a unit such as rice-kg/0
		s.Currency = form.Value("currency")
	}
	asset, err := books.ParseCurrency(s.Currency)
	if err != nil {
		form.Fail("currency", x.Text("newbook.currency-wrong"))
		return s
	}
	if opening, err := s.OpeningEntry(asset); err != nil {
		form.FailWith("opening", err)
	} else if opening != nil && s.Date == "" {
		form.Fail("date", x.Text("newbook.date-missing"))
	}
	if _, err := book.ParseDate(s.Date); err != nil && s.Date != "" {
		form.FailWith("date", err)
	}
	if _, err := books.ParseYearStart(s.YearStart); err != nil && s.YearStart != "" {
		form.FailWith("year_start", err)
	}
	above := paper.WithoutSymbol(form.Value("above"), asset.Name())
	switch _, err := asset.Units(above); {
	case s.Approver == "" && above == "":
	case s.Approver == "":
		form.Fail("approver", x.Text("newbook.approver-missing"))
	case above == "":
		form.Fail("above", x.Text("newbook.above-missing"))
	case err != nil:
		form.FailWith("above", err)
	default:
		s.Above = []string{above + " " + string(asset)}
	}
	return s
}

func (h *Handlers) startBook(x *web.Exchange) (err error) {
	form := x.TypedForm()
	setup := readSetup(x, form)
	if form.Failed() {
		return h.showNewBookWith(x, form)
	}
	if setup.Header, err = site.FormHeader(x); err != nil {
		return err
	}
	done, err := bookops.StartBook.Run(x.Context(), h.Caller(x), h.Books(x), setup)
	switch {
	case err == nil:
		return x.Redirect(bookpage.Path(done.Book.ID))
	case !bookpage.IsInputError(err):
		return err
	case explain.Error(err).Reason == "already":
		form.FailWith("title", err)
	default:
		form.FailWith("", err)
	}
	return h.showNewBookWith(x, form)
}
