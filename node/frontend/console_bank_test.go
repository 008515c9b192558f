package frontend_test

import (
	"html"
	"net/http"
	"regexp"
	"testing"

	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest/webtest"
)

func TestStatementAnswersAreRemembered(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	c := s.Officer("tina", users.Treasurer|users.Officer)
	s.Post(c, "/voters/vault", "passphrase", "a boat for every member", "again", "a boat for every member").Want(t, http.StatusSeeOther)
	book := s.EmptyBook("Relief")
	for label, class := range map[string]string{"Bank": "holding", "Gifts": "income", "Aid": "spending"} {
		s.EnterForm(c, book+"/do/account", nil, "label", label, "class", class, "asset", "USD/2")
	}
	s.EnterForm(c, book+"/do/fund", nil, "label", "General")
	page := book + "/import"
	addCatchAllRules(t, s, c, book)
	find := func(text, pattern string) string {
		t.Helper()
		m := regexp.MustCompile(pattern).FindStringSubmatch(text)
		if m == nil {
			t.Fatalf("no %s in:\n%s", pattern, text)
		}
		return html.UnescapeString(m[1])
	}
	account := find(s.Get(c, page).Want(t, http.StatusOK).Text, `<option value="([0-9a-f]{64})">Bank<`)
	// press returns the form that the first button or field named "answered" submits.
	press := func(text string) []string {
		return []string{"account", account, "list", find(text, `name="list" value="([^"]+)"`), "answered", find(text, `name="answered" value="([^"]+)"`)}
	}
	const headings = "Date,Name,Amount,Funding\n"
	text := s.Upload(c, page, headings+"3/4/2026,Ann,50.00,credit\n5/4/2026,Ben,120.00,debit\n", "account", account).
		Want(t, http.StatusOK, "which day is line 2", "3 April 2026").Text
	text = s.Post(c, page, press(text)...).Want(t, http.StatusOK, "is line 3, 120.00, money in or out?", "Check this column").Text
	webtest.CheckPage(t, page, text)
	text = s.Post(c, page, press(text)...).Want(t, http.StatusOK, "2 to book (170.00 net), 0 already in the book, 0 left out, 0 to answer").Text
	s.Post(c, page+"/write", press(text)...).Want(t, http.StatusSeeOther)
	s.WaitFor(c, page, "2 lines were added to the book.")
	s.Upload(c, page, headings+"3/5/2026,Eve,7.00,debit\n", "account", account).Want(t, http.StatusOK, "1 to book (7.00 net)")
}
