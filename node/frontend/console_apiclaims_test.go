package frontend_test

import (
	"net/http"
	"testing"

	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest/webtest"
)

func TestTaxClaimsInTheAPI(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	s.EmptyBook("Relief")
	p := s.As("shop", users.Treasurer)
	s.Post(s.Officer("tina", users.Treasurer), "/voters/vault", "passphrase", "a boat for every member", "again", "a boat for every member")
	p.Send(http.MethodPost, "books", `{"book": "Relief", "batch": [{"fund": {"label": "General"}},
		{"organisation": {"legal_name": "Relief Trust"}},
		{"account": {"label": "Bank", "class": "holding", "asset": "GBP"}}, {"account": {"label": "Gifts", "class": "income", "asset": "GBP"}},
		{"post": {"type": "donation", "ref": "G", "amount": "5", "donor": "REED TJ"}}]}`).Want(t, http.StatusOK)

	p.Send(http.MethodPost, "books/Relief/tax-claims/draft", `{"scheme": "gift-aid"}`).Want(t, http.StatusOK, "Relief Trust", "REED TJ", "without a declaration")
	s.As("clerk", users.Officer).Send(http.MethodPost, "books/Relief/tax-claims/draft", `{"scheme": "gift-aid"}`).Want(t, http.StatusForbidden)
	p.Send(http.MethodPost, "books/Relief/tax-names", `{"names": {"G": {"first": "Tom"}}}`).Want(t, http.StatusBadRequest, "a last name")
	p.Send(http.MethodPost, "books/Relief/tax-names", `{"names": {"G": {"first": "Tom", "last": "Reed"}}}`).Want(t, http.StatusOK)
	p.Send(http.MethodPost, "books/Relief/tax-claims", `{"scheme": "gift-aid", "digest": ""}`).Want(t, http.StatusConflict, "no gifts")
	p.Send(http.MethodDelete, "books/Relief/tax-claims/1", "").Want(t, http.StatusNotFound, "no recorded claim")
}
