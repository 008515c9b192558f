package frontend_test

import (
	"net/http"
	"net/url"
	"reflect"
	"strings"
	"testing"

	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/console"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

const asksForCode = "Confirm that it is you"

func TestUserChangesRequireReauthentication(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	admin := s.Login("anna", s.AddUser("anna", users.Administrator))
	s.AddUser("bob", 0)
	before, err := s.Users.Users(t.Context())
	nodetest.Must(t, err)

	const password = "chosen by a passer-by"
	tried := 0
	for _, route := range console.Routes() {
		path, isPost := strings.CutPrefix(route.Pattern, "POST ")
		if !isPost || !strings.HasPrefix(path, "/administration/users") {
			continue
		}
		tried++
		for _, name := range []string{"anna", "bob", "eve"} {
			page := s.Post(admin, path, "name", name, "again", name, "password", password, "role", "admin", "disabled", "yes", "sure", "yes").
				Want(t, http.StatusForbidden, asksForCode)
			if strings.Contains(page.Text, password) {
				t.Errorf("%s sends the password back", path)
			}
			webtest.CheckPage(t, path, page.Text)
		}
	}
	after, err := s.Users.Users(t.Context())
	if tried == 0 || err != nil || !reflect.DeepEqual(before, after) {
		t.Errorf("after %d routes: %+v, %v; want %+v", tried, after, err, before)
	}
}

func TestReauthenticationNeedsOwnFreshCodePerSession(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	code := s.AddUser("anna", users.Administrator)
	admin := s.Login("anna", code)
	s.AddUser("bob", users.Administrator)
	site, err := url.Parse(s.URL)
	nodetest.Must(t, err)
	thief := s.Browser()
	thief.Jar.SetCookies(site, admin.Jar.Cookies(site))
	oneTimeCode := func(name string, more ...string) string {
		t.Helper()
		page := s.Post(admin, "/administration/users/code", append(more, "name", name)...).Want(t, http.StatusOK)
		_, rest, _ := strings.Cut(page.Text, `<p class="big"><code class="id">`)
		code, _, _ := strings.Cut(rest, "<")
		return code
	}

	s.Post(admin, "/administration/users/code", "name", "bob", "reauth", "wrong").Want(t, http.StatusForbidden, asksForCode, "Each code works once")
	used := code()
	bobs := oneTimeCode("bob", "reauth", used)
	s.Get(thief, "/administration").Want(t, http.StatusSeeOther) // the cookie was replaced

	// Other sessions of the user are not confirmed, and neither a used code nor another user's helps.
	other := s.Browser()
	s.Post(other, "/login/code", "code", oneTimeCode("anna")).Want(t, http.StatusSeeOther)
	enrol := []string{"name", "anna", "sure", "yes", "reauth"}
	for _, wrong := range []string{"", used, bobs} {
		s.Post(other, "/administration/users/enrol", append(enrol, wrong)...).Want(t, http.StatusForbidden, asksForCode)
	}

	// Somebody who has lost their phone uses a one-time code, and stays logged in.
	s.Post(other, "/administration/users/enrol", append(enrol, oneTimeCode("anna"))...).Want(t, http.StatusOK, `<svg class="qr"`)
	s.Get(other, "/administration").Want(t, http.StatusOK)
}

func TestReauthenticationRefusesMistypedPassword(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	code := s.AddUser("anna", users.Administrator)
	admin := s.Login("anna", code)

	const password, typo = "a boat for every member", "a boat for evrey member"
	s.Post(admin, "/administration/users", "name", "bob", "password", password).Want(t, http.StatusForbidden, `name="reauth-repeat"`)

	form := []string{"name", "bob", "password", password, "reauth", code(), "reauth-repeat"}
	page := s.Post(admin, "/administration/users", append(form, typo)...).Want(t, http.StatusUnprocessableEntity, "not the same")
	webtest.CheckPage(t, "reauth", page.Text)
	if strings.Contains(page.Text, password) || strings.Contains(page.Text, typo) {
		t.Error("the page sends a password back")
	}

	// The refused request has neither created the user nor used up the code.
	s.Post(admin, "/administration/users", append(form, password)...).Want(t, http.StatusSeeOther)
}

func TestLockingOutTheOnlyAdministratorIsNoServerError(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	code := s.AddUser("anna", users.Administrator)
	admin := s.Login("anna", code)

	s.Post(admin, "/administration/users/disable", "name", "anna", "disabled", "yes", "reauth", code()).
		Want(t, http.StatusConflict, "only administrator")
}
