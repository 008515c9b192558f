package books

import (
	"bytes"
	"cmp"

	"golang.org/x/text/language"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/taxclaim"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/text/locale"
	printed "pyvnode/node/base/text/paper"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/frontend/console/bookpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// Reports about donors.
const (
	statementsReport = "donors"    // each donor's gifts, as letters or for a mail merge
	giftsReport      = "gifts"     // each gift's donor, as an editable table
	claimReport      = "tax-claim" // for a tax office
)

// spokenIn parses a language tag, defaulting to English.
func spokenIn(tag string) language.Tag {
	found, _ := locale.Find(tag)
	return cmp.Or(found, language.English)
}

// donors builds a report that names donors. It needs the vault to be unlocked.
func (h *Handlers) donors(x *web.Exchange, d *reportData, of books.BookQuestion) (sheet *printed.Page, err error) {
	err = h.Treasuries.WithVault(x, func(t *treasury.Treasury) error {
		switch d.Kind {
		case statementsReport:
			all, err := bookops.DonorStatements.Run(x.Context(), h.Caller(x), t, bookops.In(of.Book, d.Period))
			if err == nil {
				all.Language = spokenIn(d.In)
				d.Unnamed = all.Unnamed
				sheet = all.PageIn(d.words)
			}
			return err
		case giftsReport:
			sheet, err = d.words.Of(bookops.ListDonors.Run(x.Context(), h.Caller(x), t, bookops.In(of.Book, d.Period)))
			return err
		}
		draft := bookops.TaxClaim
		if query := x.URL.Query(); query.Get("as") != "" && !query.Has("left-out") {
			draft = bookops.ClaimFile
		}
		scheme, err := d.scheme()
		if err == nil {
			d.Claim, err = draft.Run(x.Context(), h.Caller(x), t, bookops.ClaimQuestion{Book: of.Book, Period: d.Period, Custom: scheme})
		}
		if err == nil {
			sheet = d.Claim.PageIn(d.words)
		}
		return err
	})
	return sheet, err
}

// sendDonorLetter responds with a printable letter that lists one donor's gifts.
func (h *Handlers) sendDonorLetter(x *web.Exchange) error {
	of := periodOf(x)
	var out bytes.Buffer
	err := h.Treasuries.WithVault(x, func(t *treasury.Treasury) error {
		given, err := bookops.DonorLetter.Run(x.Context(), h.Caller(x), t, bookops.Gifts{Book: x.PathValue("book"), Period: of, Donor: x.PostFormValue("name")})
		if err != nil {
			return err
		}
		given.Language = spokenIn(x.PostFormValue("language"))
		return given.Page().HTML(&out)
	})
	if err != nil {
		return err
	}
	return site.SendPrintable(x, out.Bytes())
}

// nameDonors imports an edited table of gifts, to add or correct donors.
func (h *Handlers) nameDonors(x *web.Exchange) error {
	b, err := h.Treasuries.LoadWithTabs(x, "report")
	if err != nil {
		return err
	}
	data := reportData{View: b, text: x.Text, Kind: giftsReport, words: printed.Words{Format: x.Format()}}
	raw, err := site.ReadTable(x, "table")
	data.Encoding = site.AskEncoding(x, raw)
	if err == nil && data.Encoding == nil {
		table := sheet.File{Reader: bytes.NewReader(raw), Encoding: x.PostFormValue("encoding")}
		err = h.Treasuries.WithVault(x, func(t *treasury.Treasury) error {
			changed, err := bookops.NameDonors.Run(x.Context(), h.Caller(x), t, bookops.In(b.ID.String(), table))
			if err == nil {
				data.Renamed, data.Changed = true, len(changed.Gifts)
			}
			return err
		})
	}
	if err != nil && !bookpage.IsInputError(err) {
		return err
	}
	if err != nil {
		data.Problem = explain.Error(err)
	}
	if data.Sheet, err = h.donors(x, &data, books.BookQuestion{Book: b.ID.String()}); err != nil {
		return err
	}
	data.Sheet = data.Sheet.Bare()
	return x.ShowPage("report", data)
}

// sendOtherClaim responds with a tax claim in a scheme that the user uploads.
func (h *Handlers) sendOtherClaim(x *web.Exchange) error {
	raw, err := site.ReadUpload(x, "scheme")
	if err != nil {
		return err
	}
	scheme, err := taxclaim.ReadScheme(bytes.NewReader(raw))
	if err != nil {
		return err
	}
	of := periodOf(x)
	var out bytes.Buffer
	err = h.Treasuries.WithVault(x, func(t *treasury.Treasury) error {
		claim, err := bookops.ClaimFile.Run(x.Context(), h.Caller(x), t, bookops.ClaimQuestion{Book: x.PathValue("book"), Period: of, Custom: scheme})
		if err != nil {
			return err
		}
		return claim.Page().CSV(&out)
	})
	if err != nil {
		return err
	}
	return x.SendFile(claimReport+".csv", "text/csv; charset=utf-8", out.Bytes())
}

// sendScheme responds with a built-in tax scheme's file, as a template for custom ones.
func (h *Handlers) sendScheme(x *web.Exchange) error {
	raw, err := taxclaim.SchemeFile(x.PathValue("scheme"))
	if err != nil {
		return err
	}
	return x.SendFile(x.PathValue("scheme")+".json", "application/json", raw)
}
