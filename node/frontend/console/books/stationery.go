package books

import (
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/letters"
	"pyvnode/node/frontend/console/bookpage"
	"pyvnode/node/frontend/web"
)

// stationeryData is the data of the page "stationery".
type stationeryData struct {
	bookpage.View
	Form *web.Form
}

func (h *Handlers) showStationery(x *web.Exchange) error {
	b, err := h.Treasuries.LoadOwn(x, "stationery")
	if err != nil {
		return err
	}
	return h.Treasuries.WithVault(x, func(t *treasury.Treasury) error {
		s, err := letters.ReadStationery(bookvault.NewReader(t.Vault), b.BookBalance)
		if err != nil {
			return err
		}
		form := web.NewForm("address", s.Address, "signatory", s.Signatory, "role", s.Role, "message", s.Message, "notes", s.Notes)
		return x.ShowPage("stationery", stationeryData{b, form})
	})
}

func (h *Handlers) saveStationery(x *web.Exchange) error {
	b, err := h.Treasuries.LoadOwn(x, "stationery")
	if err != nil {
		return err
	}
	form := x.TypedForm()
	s := letters.Stationery{
		Address:   form.Value("address"),
		Signatory: form.Value("signatory"),
		Role:      form.Value("role"),
		Message:   form.Value("message"),
		Notes:     form.Value("notes"),
	}

	err = h.Treasuries.WithVault(x, func(t *treasury.Treasury) error {
		return bookops.SaveStationery.Do(x.Context(), h.Caller(x), t, bookops.In(b.ID.String(), s))
	})
	switch {
	case err == nil:
		return x.Redirect(b.Path() + "/report/" + statementsReport)
	case !bookpage.IsInputError(err):
		return err
	}
	form.FailWith("", err)
	return x.ShowPageAs(form.Status(), "stationery", stationeryData{b, form})
}
