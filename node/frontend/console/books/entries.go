package books

import (
	"math"
	"strconv"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/reveal"
	"pyvnode/node/frontend/console/bookpage"
	"pyvnode/node/frontend/web"
)

// bookPageData is what the page "book" shows: the funds, and the entries of all accounts that match
// the search.
type bookPageData struct {
	bookpage.View
	Form   *web.Form // the search
	Found  *reveal.Entries
	Tiles  *bookpage.AccountTiles
	Skip   int
	Locked bool   // names are hidden until the vault is unlocked
	Live   bool   // the entries can be kept up to date without using the vault
	Public string // the address of the book's public page
}

// readBookPage reads the page's data with t. The search is in the query or, since it may be a name,
// in the request body.
func (h *Handlers) readBookPage(x *web.Exchange, t *treasury.Treasury) (*bookPageData, error) {
	b, err := h.Treasuries.LoadWithToDo(x, "book")
	if err != nil {
		return nil, err
	}
	tiles := b.AccountTiles()
	form := web.NewForm("q", x.PostFormValue("q"))
	for _, name := range []string{"fund", "since", "until", "show", "skip"} {
		form.Values.Set(name, x.FormValue(name))
	}
	data := &bookPageData{View: b, Tiles: tiles, Form: form, Locked: b.Own && h.Treasuries.NamesLocked()}
	data.Skip, _ = strconv.Atoi(form.Value("skip"))
	data.Skip = min(max(data.Skip, 0), math.MaxInt32/2)
	q := books.EntriesQuestion{BookQuestion: b.Question(), Period: books.Period{Since: form.Value("since"), Until: form.Value("until")}, Text: form.Value("q"), Fund: form.Value("fund"),
		NoReceipt: form.Has("show", "no-receipt"), Corrected: form.Has("show", "corrected"), Skip: data.Skip, Limit: web.DefaultRows}
	if q.NoReceipt {
		data.Here = "no-receipt"
	}
	data.Live = t.Vault == nil && !data.Filtered() && form.Value("show") == "" && data.Skip == 0
	if public := t.Letterhead.Public; public != "" && !b.Ended {
		data.Public = public + "/en" + b.Path()
	}
	if data.Found, err = t.Revealer().Search(x.Context(), q, nil); err != nil && bookpage.IsInputError(err) {
		form.FailWith("", err)
		data.Found = new(reveal.Entries)
		tabs, err := h.Treasuries.LoadWithTabs(x, data.Here)
		data.NoReceipt = tabs.NoReceipt
		return data, err
	}
	if err == nil {
		data.NoReceipt = data.Found.NoReceipt
	}
	return data, err
}

func (h *Handlers) showBook(x *web.Exchange) error {
	use := h.Treasuries.WithNames
	if x.PostFormValue("names") != "" {
		use = h.Treasuries.WithVault
	}
	return use(x, func(t *treasury.Treasury) error {
		data, err := h.readBookPage(x, t)
		if err != nil {
			return err
		}
		return x.ShowPageAs(data.Form.Status(), "book", data)
	})
}

// followBook does not use the vault, or an open page would keep it from locking.
func (h *Handlers) followBook(x *web.Exchange) error {
	return h.Treasuries.With(x, nil, func(t *treasury.Treasury) error {
		return h.FollowParts(x, "book", func(x *web.Exchange) (any, error) { return h.readBookPage(x, t) }, "funds", "tiles", "entries")
	})
}

// Filtered reports whether the user has narrowed the list.
func (d *bookPageData) Filtered() bool {
	return d.Form.Value("q")+d.Form.Value("fund")+d.Form.Value("since")+d.Form.Value("until") != ""
}

// Older returns the offset of the next page, or 0 if there is none.
func (d *bookPageData) Older() int {
	if next := d.Skip + web.DefaultRows; next < d.Found.Total {
		return next
	}
	return 0
}

// Newer returns the offset of the previous page.
func (d *bookPageData) Newer() int { return max(0, d.Skip-web.DefaultRows) }
