package books

import (
	"net/url"
	"strconv"

	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/donors"
	"pyvnode/node/apps/books/treasury/taxclaim"
	"pyvnode/node/frontend/web"
)

// maxUnconfirmed is the number of donors that one form asks about.
const maxUnconfirmed = 20

// Unconfirmed returns the next donors whose names and houses are to be confirmed.
func (d reportData) Unconfirmed() []taxclaim.UnconfirmedDonor {
	return d.Claim.Unconfirmed[:min(len(d.Claim.Unconfirmed), maxUnconfirmed)]
}

// changeClaim confirms donors' names, or records or withdraws a claim, and returns to the claim's page.
func (h *Handlers) changeClaim(x *web.Exchange) error {
	q := bookops.ClaimQuestion{Book: x.PathValue("book"), Period: periodOf(x), Scheme: x.PostFormValue("scheme")}
	err := h.Treasuries.WithVault(x, func(t *treasury.Treasury) error {
		if digest := x.PostFormValue("digest"); digest != "" {
			return bookops.RecordClaim.Do(x.Context(), h.Caller(x), t, bookops.SentClaim{ClaimQuestion: q, Digest: digest})
		}
		if number, err := strconv.Atoi(x.PostFormValue("sent")); err == nil {
			return bookops.MarkClaimSent.Do(x.Context(), h.Caller(x), t, bookops.ClaimNumber{Book: q.Book, Number: number})
		}
		if number, err := strconv.Atoi(x.PostFormValue("withdraw")); err == nil {
			return bookops.WithdrawClaim.Do(x.Context(), h.Caller(x), t, bookops.ClaimNumber{Book: q.Book, Number: number})
		}
		names := map[string]donors.ClaimName{}
		for _, row := range x.PostForm["confirm"] {
			value := func(name string) string { return x.PostFormValue(name + row) }
			names[value("ref")] = donors.ClaimName{Title: value("title"), First: value("first"), Last: value("last"), House: value("house")}
		}
		return bookops.ConfirmClaimNames.Do(x.Context(), h.Caller(x), t, bookops.ClaimNames{Book: q.Book, Names: names})
	})
	if err != nil {
		return err
	}
	query := url.Values{"since": {q.Since}, "until": {q.Until}, "scheme": {q.Scheme}}
	return x.Redirect("/books/" + url.PathEscape(q.Book) + "/report/" + claimReport + "?" + query.Encode())
}
