package frontend_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest/webtest"
)

func TestPaymentTakesPrivateReceiptsAndCorrections(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	c := s.Officer("tina", users.Treasurer|users.Officer)
	s.Post(c, "/voters/vault", "passphrase", "a boat for every member", "again", "a boat for every member").Want(t, http.StatusSeeOther)
	start := []string{"title", "Relief", "currency", "gbp", "header", s.Get(c, "/books/new").Value(t, "header")}
	s.Post(c, "/books/new", append(start, "opening", "a lot")...).Want(t, http.StatusUnprocessableEntity, `id="opening-error"`, `value="Relief"`)
	book := s.Post(c, "/books/new", append(start, "opening", "100", "date", "2025-01-01")...).Want(t, http.StatusSeeOther).Header.Get("Location")
	s.Post(c, "/books/new", append(start, "opening", "100", "date", "2025-01-01")...).Want(t, http.StatusSeeOther) // a second click
	s.EnterForm(c, book+"/do/pay", nil, "amount", "12", "from", "Bank", "recipient", webtest.PlantedName, "ref", "R&5")
	s.Get(c, book+"?show=no-receipt").Want(t, http.StatusOK, "Total of 1 entry", "88.00 GBP", "Zephyrine")

	const ref, polyglot = "?ref=R%265", "%PDF-1.4 <script>alert(1)</script>"
	for _, page := range []string{"<html><script>alert(1)</script>", `<svg onload="alert(1)"/>`} {
		s.UploadAs(c, book+"/receipts"+ref, "receipt", page).Want(t, http.StatusUnprocessableEntity, "not a photo or a PDF")
	}
	s.UploadAs(c, book+"/receipts"+ref, "receipt", polyglot).Want(t, http.StatusSeeOther)
	entry := s.Get(c, book+"/entry"+ref).Want(t, http.StatusOK)
	webtest.CheckPage(t, "entry", entry.Text)
	link := regexp.MustCompile(`/books/\w+/receipts/\w+`).FindString(entry.Text)
	h := s.Get(c, link).Want(t, http.StatusOK, polyglot).Header
	if h.Get("Content-Type") != "application/pdf" || h.Get("Content-Disposition") != "attachment; filename=members.pdf" || h.Get("X-Content-Type-Options") != "nosniff" ||
		!strings.Contains(h.Get("Content-Security-Policy"), "sandbox") || !strings.Contains(h.Get("Cache-Control"), "no-store") {
		t.Errorf("receipt has headers %v, want a sandboxed, uncached PDF attachment", h)
	}
	s.Get(s.Officer("olga", users.Officer), link).Want(t, http.StatusForbidden)

	s.Post(c, book+"/correct"+ref, entry.FilledForm(t)...).Want(t, http.StatusUnprocessableEntity, "is the same as entry")
	header := entry.Value(t, "header")
	s.Post(c, book+"/correct"+ref, "header", header, "amount", "x").Want(t, http.StatusUnprocessableEntity, `id="amount-error"`, `value="x"`)
	correction := []string{"header", header, "amount", "21", "who", "Quentin Plantagenet"}
	corrected := s.Post(c, book+"/correct"+ref, correction...).Want(t, http.StatusSeeOther).Header.Get("Location")
	s.Post(c, book+"/correct"+ref, correction...).Want(t, http.StatusSeeOther) // a second click
	s.Get(c, corrected).Want(t, http.StatusOK, "21.00 GBP", "Quentin", link)
	s.Post(c, book, "q", "quentin").Want(t, http.StatusOK, "79.00 GBP", "Total of 1 entry")
	s.Post(c, "/find", "q", "quentin").Want(t, http.StatusSeeOther)
	s.Get(c, book+"/journal?as=csv&names=yes").Want(t, http.StatusOK, "Quentin")
	if public := s.Get(c, book+"/journal?as=csv").Text; strings.Contains(public, "Plantagenet") {
		t.Errorf("an export without names has one:\n%s", public)
	}

	s.Post(c, link+"/erase"+ref).Want(t, http.StatusOK, "Erase this receipt")
	s.Post(c, link+"/erase"+ref, "sure", "yes").Want(t, http.StatusSeeOther)
	s.Get(c, link).Want(t, http.StatusNotFound)
	s.KeepsSecret("Plantagenet", "members.pdf")
}
