package frontend_test

import (
	"net/http"
	"strings"
	"testing"

	"pyvnode/node/apps/ballots/drafts"
	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

// interrupted is an officer who has filled in a new vote, and whose login has then ended.
type interrupted struct {
	*webtest.Site
	browser *http.Client
	code    func() string
	fields  []string
}

const typedTitle = "The boathouse roof"

func newInterrupted(t *testing.T) *interrupted {
	t.Helper()
	s := &interrupted{Site: webtest.NewSite(t, web.Options{})}
	s.code = s.AddUser("olga", 0)
	_, err := s.Users.ChangeRoles(t.Context(), "olga", users.Officer, 0)
	nodetest.Must(t, err)

	s.browser = s.Login("olga", s.code)
	s.fields = s.Get(s.browser, "/votes/new").FilledForm(t, "title", typedTitle, "q0-list", "Ana\nBo", "votes", "recorded", "save", "yes")
	s.Post(s.browser, "/logout").Want(t, http.StatusSeeOther)
	return s
}

func (s *interrupted) wantDrafts(t *testing.T, want int) []drafts.Draft {
	t.Helper()
	all, err := drafts.List(s.Dir)
	if err != nil || len(all) != want {
		t.Fatalf("%d drafts, %v; want %d", len(all), err, want)
	}
	return all
}

func TestExpiredLoginCarriesOn(t *testing.T) {
	t.Parallel()
	s := newInterrupted(t)
	page := s.Post(s.browser, "/votes/new", append(s.fields, "passphrase", "four secret words here")...)
	page.Want(t, http.StatusUnauthorized, "Log in to carry on", typedTitle, `name="login-name" value="olga"`, `name="passphrase" type="password"`)
	webtest.CheckPage(t, "/votes/new", page.Text)
	if strings.Contains(page.Text, "four secret") {
		t.Error("the page has the passphrase")
	}

	for _, login := range [][]string{
		{"login-password", "not the password", "login-code", "000000"},
		{"login-password", webtest.Password}, // without the second factor
	} {
		page = s.Post(s.browser, "/votes/new", page.FilledForm(t, login...)...).Want(t, http.StatusUnauthorized, "That did not work", typedTitle)
	}
	s.wantDrafts(t, 0)

	s.Post(s.browser, "/votes/new", page.FilledForm(t, "login-password", webtest.Password, "login-code", s.code())...).Want(t, http.StatusSeeOther)
	if form := s.wantDrafts(t, 1)[0].Form; form.Get("title") != typedTitle || form.Has("login-password") {
		t.Errorf("the draft is %v", form)
	}
	s.Get(s.browser, "/votes").Want(t, http.StatusOK, typedTitle)
}

func TestAnotherUserGetsNothingOfAForm(t *testing.T) {
	t.Parallel()
	s := newInterrupted(t)
	code := s.AddUser("petra", 0)
	_, err := s.Users.ChangeRoles(t.Context(), "petra", users.Officer, 0)
	nodetest.Must(t, err)

	s.browser = s.Browser() // the cookies are gone, so only the form knows its author
	page := s.Post(s.browser, "/votes/new", s.fields...).Want(t, http.StatusUnauthorized)
	asPetra := page.FilledForm(t, "login-name", "petra", "login-password", webtest.Password, "login-code", code())
	if to := s.Post(s.browser, "/votes/new", asPetra...).Want(t, http.StatusSeeOther).Header.Get("Location"); to != "/" {
		t.Errorf("petra is sent to %s", to)
	}

	// Olga's tab is still open, and now has Petra's cookie.
	s.Post(s.browser, "/votes/new", s.fields...).Want(t, http.StatusUnauthorized, `name="login-name" value="olga"`)

	// Petra was the browser's last user, which does not make the form hers.
	s.Post(s.browser, "/logout").Want(t, http.StatusSeeOther)
	s.Post(s.browser, "/votes/new", s.fields...).Want(t, http.StatusUnauthorized, `name="login-author" value="olga"`)
	s.wantDrafts(t, 0)
}

func TestFormWithoutAnAuthorIsNotCarried(t *testing.T) {
	t.Parallel()
	s := newInterrupted(t)
	page := s.Post(s.Browser(), "/votes/new", "title", typedTitle, "login-name", "olga", "login-password", webtest.Password, "login-code", s.code())
	if page.Want(t, http.StatusUnauthorized); strings.Contains(page.Text, typedTitle) {
		t.Error("the page has the text")
	}
}

func TestExpiredLoginAsksForAFileAgain(t *testing.T) {
	t.Parallel()
	const path, list = "/members/import", "Name,Email\nAda,ada@example.org\n"
	s := newInterrupted(t)
	page := s.Upload(s.browser, path, list, "note", "Kept")
	page.Want(t, http.StatusUnauthorized, `enctype="multipart/form-data"`, `name="list" type="file"`, `value="Kept"`)
	if strings.Contains(page.Text, "ada@example.org") {
		t.Error("the page has the file")
	}

	s.Upload(s.browser, path, list, "login-author", "olga", "login-name", "olga", "login-password", webtest.Password, "login-code", s.code(),
		"passphrase", mailPassphrase, "again", mailPassphrase).Want(t, http.StatusOK, "Ada")
}

func TestAnotherSiteCannotHaveAFormCarried(t *testing.T) {
	t.Parallel()
	s := newInterrupted(t)
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, s.URL+"/votes/new", strings.NewReader("title=Planted"))
	nodetest.Must(t, err)
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.Header.Set("Origin", "https://other.example")
	if page := s.Do(s.browser, r).Want(t, http.StatusForbidden); strings.Contains(page.Text, "Planted") {
		t.Error("the page has the other site's text")
	}
}
