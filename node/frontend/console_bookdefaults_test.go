package frontend_test

import (
	"net/http"
	"regexp"
	"testing"

	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest/webtest"
)

func TestBookExportOmitsNamesByDefault(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	page := s.Get(s.Officer("tina", users.Treasurer), s.EmptyBook("Relief")+"/export").Want(t, http.StatusOK, `name="names"`)
	if regexp.MustCompile(`name="names"[^>]*checked`).MatchString(page.Text) {
		t.Error("the box for names is ticked")
	}
}

func TestAnnualReportHasOneDefaultBasis(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	report := s.EmptyBook("Relief") + "/report/annual"
	c := s.Officer("tina", users.Treasurer)
	s.Get(c, report).Want(t, http.StatusOK, "Receipts and payments")
	s.As("shop", users.Treasurer).Send(http.MethodGet, "books/Relief/reports/annual", "").Want(t, http.StatusOK, `"cash"`)
}
