package frontend_test

import (
	"html"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

func TestCorrectionFormSavesAllOrNothing(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	c := s.Officer("tina", users.Treasurer|users.Officer)
	s.Post(c, "/voters/vault", "passphrase", "a boat for every member", "again", "a boat for every member").Want(t, http.StatusSeeOther)
	book := s.EmptyBook("Relief")
	for label, class := range map[string]string{"Cash": "holding", "Bills": "liability", "Aid": "spending"} {
		s.EnterForm(c, book+"/do/account", nil, "label", label, "class", class, "asset", "USD/2")
	}
	s.EnterForm(c, book+"/do/fund", nil, "label", "General")
	s.EnterForm(c, book+"/do/bill", nil, "amount", "40", "from", "Bills", "ref", "B", "recipient", "Blue Builders")
	correct := func(status int, fields ...string) {
		t.Helper()
		page := s.Get(c, book+"/entry?ref=B").Want(t, http.StatusOK)
		fields = append(fields, "header", page.Value(t, "header"), "shown-who", page.Value(t, "shown-who"))
		s.Post(c, book+"/correct?ref=B", fields...).Want(t, status)
	}

	correct(http.StatusUnprocessableEntity, "amount", "8o", "who", "Green Gardens")
	s.Get(c, book+"/entry?ref=B").Want(t, http.StatusOK, "Blue Builders")

	correct(http.StatusSeeOther, "who", "Green Gardens")
	for _, path := range []string{"/report/owed", "/report/owed?as=csv", "/do/repay"} {
		s.Get(c, book+path).Want(t, http.StatusOK, "Green Gardens")
	}

	// A form that was shown while the vault was locked has no name, and must not remove it.
	header := s.Get(c, book+"/entry?ref=B").Value(t, "header")
	s.Post(c, book+"/correct?ref=B", "header", header, "who", "", "shown-who", "").Want(t, http.StatusUnprocessableEntity, "is the same as entry")

	correct(http.StatusSeeOther, "who", "")
	if page := s.Get(c, book+"/entry?ref=B").Text; strings.Contains(page, "Green Gardens") || strings.Contains(page, "Blue Builders") {
		t.Error("the entry still has a name")
	}
}

func TestCorrectionFormKeepsWhatWasApproved(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	office, board := startPartners(t)
	api, err := localapi.Dial(t.Context(), office.Dir)
	nodetest.Must(t, err)
	defer api.Close()
	create := books.BookAct{Create: &books.NewBook{Title: "Relief", Approver: "Board", Above: []string{"10.00 USD/2"}}}
	created, err := remote.Books(api).Act(t.Context(), create, nil)
	nodetest.Must(t, err)
	book := "/books/" + created.ID.String()

	c := office.Officer("tina", users.Treasurer|users.Officer)
	approver := board.Officer("bea", users.Admin|users.Treasurer)
	office.Post(c, "/voters/vault", "passphrase", "a boat for every member", "again", "a boat for every member").Want(t, http.StatusSeeOther)
	for label, class := range map[string]string{"Bank": "holding", "Aid": "spending"} {
		office.EnterForm(c, book+"/do/account", nil, "label", label, "class", class, "asset", "USD/2")
	}
	office.EnterForm(c, book+"/do/fund", nil, "label", "General")

	// approve waits for a payee's request, approves it, and returns the treasurer's page behind a button.
	approve := func(payee, button string, wants ...string) (path string, page webtest.Answer) {
		t.Helper()
		board.WaitFor(approver, book+"/inbox", payee)
		request := board.Get(approver, book+"/inbox").Want(t, http.StatusOK, wants...)
		board.Post(approver, book+"/do/approve", "approve", request.Value(t, "approve"), "header", request.Value(t, "header"), "do", "write").
			Want(t, http.StatusSeeOther)
		office.WaitFor(c, book+"/inbox", button)
		link := regexp.MustCompile(`href="([^"]+)">` + button).FindStringSubmatch(office.Get(c, book+"/inbox").Text)
		path = html.UnescapeString(link[1])
		return path, office.Get(c, path).Want(t, http.StatusOK)
	}

	office.EnterForm(c, book+"/do/propose", nil, "amount", "95", "recipient", "Blue Builders", "date", "2026-02-01")
	path, page := approve("Blue Builders", "Add it by hand", "1 February 2026")
	page.Want(t, http.StatusOK, `value="2026-02-01"`)
	proposal := regexp.MustCompile(`proposal=(\w+)`).FindStringSubmatch(path)[1]
	office.EnterForm(c, book+"/do/proposed", []string{"1 February 2026"}, "proposal", proposal, "ref", "P")

	form := office.Get(c, book+"/entry?ref=P").FilledForm(t, "who", "Green Gardens", "date", "2026-02-03", "reason", "wrong firm")
	office.Post(c, book+"/correct?ref=P", form...).Want(t, http.StatusSeeOther)
	office.Get(c, book+"/entry?ref=P").Want(t, http.StatusOK, "Blue Builders")
	_, page = approve("Green Gardens", "Finish the correction", "Blue Builders", "1 February 2026", "3 February 2026", "wrong firm")

	office.Post(c, book+"/correct?ref=P", page.FilledForm(t)...).Want(t, http.StatusSeeOther)
	office.Get(c, book+"/entry?ref=P/2").Want(t, http.StatusOK, "Green Gardens", "3 February 2026", "Approved by")
}
