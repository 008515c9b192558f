package members

import (
	"net/http"
	"slices"

	"pyvnode/node/base/access/users"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/privacy"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/serviceops"
)

func (h *Handlers) copyRoutes() []web.Route {
	return site.Require(users.Treasurer, []web.Route{
		{Pattern: "GET /voters/copy", Handle: h.showBookCopy},
		{Pattern: "POST /voters/copy", Handle: h.sendBookCopy},
	})
}

// bookCopyData is the data of the page "bookcopy".
type bookCopyData struct {
	Books  []privacy.Compartment
	Secret string // the copy's passphrase
}

func (h *Handlers) showBookCopy(x *web.Exchange) error {
	index, err := h.Compartments(x)
	if err != nil {
		return err
	}
	return h.Vault.Use(func(open *vault.Vault) error {
		all, err := index.Owned(open, users.Treasurer)
		if err != nil {
			return err
		}
		all = slices.DeleteFunc(all, func(c privacy.Compartment) bool { return c.Kind != privacy.Book })
		return x.ShowPage("bookcopy", bookCopyData{all, vault.NewSecret()})
	})
}

func (h *Handlers) sendBookCopy(x *web.Exchange) (err error) {
	in := serviceops.BookCopy{Books: x.TypedForm().Values["book"]}
	if len(in.Books) == 0 {
		return web.BadRequest("go back, and tick at least one", "no book was chosen")
	}
	if in.Key, err = vault.Passphrase(x.PostFormValue("secret")); err != nil {
		return err
	}
	if in.Index, err = h.Compartments(x); err != nil {
		return err
	}

	return h.Vault.Use(func(open *vault.Vault) error {
		x.SetFileHeaders("people.tar", "application/x-tar")
		in.To = x.LongAnswer()
		copied, err := serviceops.CopyBooks.Run(x.Context(), h.Caller(x), open, in)
		if err != nil {
			h.Log.Warn("the copy was not sent completely", x.LogAttr(), "error", err)
			panic(http.ErrAbortHandler) // so that the browser notices
		}
		if copied.Missing > 0 {
			h.Log.Warn("the copy lacks receipts that are not on this node", "receipts", copied.Missing)
		}
		return nil
	})
}
