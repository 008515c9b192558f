package frontend_test

import (
	"net/http"
	"strings"
	"testing"

	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

func TestDownloadsOfPersonalDataAreJournalled(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	code := s.AddUser("anna", users.Administrator)
	_, err := s.Users.ChangeRoles(t.Context(), "anna", users.Treasurer, 0)
	nodetest.Must(t, err)
	c := s.Login("anna", code)

	const passphrase = "four words for donors"
	s.Post(c, "/unlock", "unlock-first", "1", "passphrase", passphrase, "again", passphrase)
	path := s.EmptyBook("Relief")
	s.Program("anna", false).Send(http.MethodPost, "books", `{"book":"Relief","account":{"label":"Cash","class":"holding","asset":"USD/2"}}`).
		Want(t, http.StatusOK)

	j, err := journal.Open(s.Dir, nil)
	nodetest.Must(t, err)
	lines := func(what string) (n int) {
		for e, err := range j.Read(t.Context(), journal.Query{}) {
			nodetest.Must(t, err)
			if e.Who == "anna" && e.What == what {
				n++
			}
		}
		return n
	}

	for download, what := range map[string]string{
		path + "/report/statement?of=Cash&as=csv":   "book names",
		path + "/report/statement?of=Cash&as=print": "book names",
		path + "/report/owed?as=html":               "book names",
		path + "/report/gifts?as=csv":               "book donors listed",
		"/administration/journal":                   "journal downloaded",
	} {
		before := lines(what)
		s.Get(c, download).Want(t, http.StatusOK)
		if added := lines(what) - before; added != 1 {
			t.Errorf("%s adds %d lines %q to the journal, want 1", download, added, what)
		}
	}
}

func TestRoleIsCheckedBeforeADraftIsExpanded(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	draft := func(action string, questions int) string {
		return `{"action":"` + action + `","dry_run":true,"draft":{"title":"x","questions":[` + strings.Repeat("{},", questions-1) + `{}]}}`
	}

	desk := s.As("dora", users.Desk)
	for _, body := range []string{draft("define", 1), draft("define", 50_000), draft("challenge", 50_000)} {
		desk.Send(http.MethodPost, "elections", body).Want(t, http.StatusForbidden, "officer")
	}
	s.As("olga", users.Officer).Send(http.MethodPost, "elections", draft("define", 50_000)).
		Want(t, http.StatusUnprocessableEntity, "there are 50000 questions")
}
