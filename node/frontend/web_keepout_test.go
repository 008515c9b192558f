package frontend_test

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

// What is here is tried by those who have no business in a console.

// TestLoginLimits guesses passwords. Forged headers do not make one guesser many.
func TestLoginLimits(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	code := s.AddUser("anna", 0)
	for i := range users.AttemptBurst + 1 {
		form := url.Values{"name": {"anna"}, "password": {fmt.Sprint("guess number ", i)}, "code": {"123456"}}
		r, err := http.NewRequest(http.MethodPost, s.URL+"/login", strings.NewReader(form.Encode()))
		nodetest.Must(t, err)
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		r.Header.Set("X-Forwarded-For", fmt.Sprintf("192.0.2.%d", i))
		r.Header.Set("Forwarded", fmt.Sprintf("for=192.0.2.%d", i))
		r.Header.Set("X-Real-IP", fmt.Sprintf("192.0.2.%d", i))
		a := s.Do(s.Browser(), r)
		if i < users.AttemptBurst {
			a.Want(t, http.StatusForbidden, "That did not work.")
			continue
		}
		a.Want(t, http.StatusTooManyRequests, "Too many failed attempts")
		if wait, err := strconv.Atoi(a.Header.Get("Retry-After")); err != nil || wait < 1 {
			t.Errorf("Retry-After: %q", a.Header.Get("Retry-After"))
		}
	}
	s.Post(s.Browser(), "/login", "name", "anna", "password", webtest.Password, "code", code()).Want(t, http.StatusTooManyRequests)
}

// TestSecondFactor gives the right password, and everything but the right code. Nobody learns that it
// was the right password.
func TestSecondFactor(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	code := s.AddUser("anna", 0)
	wrong := s.Post(s.Browser(), "/login", "name", "anna", "password", "not her password", "code", "123456").Want(t, http.StatusForbidden).Text
	used := code()
	s.Post(s.Browser(), "/login", "name", "anna", "password", webtest.Password, "code", used).Want(t, http.StatusSeeOther)
	for _, code := range []string{"", "000000", used} {
		if a := s.Post(s.Browser(), "/login", "name", "anna", "password", webtest.Password, "code", code).Want(t, http.StatusForbidden); a.Text != wrong {
			t.Errorf("code %q is answered otherwise than a wrong password:\n%s", code, a.Text)
		}
	}
	nodetest.Must(t, s.Users.Add(t.Context(), "bob", webtest.Password, users.Administrator))
	s.Post(s.Browser(), "/login", "name", "bob", "password", webtest.Password, "code", "").Want(t, http.StatusForbidden)
	c, err := localapi.Dial(t.Context(), s.Dir)
	nodetest.Must(t, err)
	defer c.Close()
	if _, err := c.WebLogin(t.Context(), "bob"); !errors.Is(err, users.ErrNotEnrolled) {
		t.Errorf("a link for somebody without a second factor: %v", err)
	}
}

// TestCookiesAcrossPorts logs in to two nodes on one machine. Browsers send each the cookies of both.
func TestCookiesAcrossPorts(t *testing.T) {
	t.Parallel()
	north, south := webtest.NewSite(t, web.Options{}), webtest.NewSite(t, web.Options{})
	at, err := url.Parse(north.URL)
	nodetest.Must(t, err)
	id := north.Node.Status().ID.String()
	planted := &http.Cookie{Name: "pyvnode-" + id[len(id)-16:], Value: "known-to-a-thief", Path: "/"}
	c := north.Browser()
	c.Jar.SetCookies(at, []*http.Cookie{planted})
	for _, s := range []*webtest.Site{north, south} {
		s.Post(c, "/login", "name", "anna", "password", webtest.Password, "code", s.AddUser("anna", 0)()).Want(t, http.StatusSeeOther)
	}
	for _, s := range []*webtest.Site{north, south, north} {
		s.Get(c, "/api/v1/status").Want(t, http.StatusOK, s.Node.Status().ID.String())
	}
	mine, other := north.CookieOf(c), south.CookieOf(c)
	if mine.Name == other.Name || mine.Value == planted.Value {
		t.Errorf("%v, %v", mine, other)
	}
	for what, stolen := range map[string]*http.Cookie{
		"planted before the login": planted,
		"of the other node":        {Name: mine.Name, Value: other.Value},
		"under the other's name":   other,
	} {
		r, err := http.NewRequest(http.MethodGet, north.URL+"/api/v1/status", nil)
		nodetest.Must(t, err)
		r.AddCookie(stolen)
		if a := north.Do(north.Browser(), r); a.StatusCode != http.StatusUnauthorized {
			t.Errorf("%s: %s", what, a.Status)
		}
	}
}

// TestRevoked changes users who are logged in. They are out at once, with tokens too if they may not
// come at all.
func TestRevoked(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	for what, change := range map[string]func(name string) error{
		"disabled": func(name string) error { return s.Users.SetDisabled(t.Context(), name, true) },
		"deleted":  func(name string) error { return s.Users.Delete(t.Context(), name) },
		"password": func(name string) error { return s.Users.SetPassword(t.Context(), name, webtest.Password+"!") },
		"role": func(name string) error {
			_, err := s.Users.ChangeRoles(t.Context(), name, 0, users.Desk)
			return err
		},
		"factor": func(name string) error {
			_, err := s.Users.Enrol(t.Context(), name)
			return err
		},
	} {
		c := s.Login(what, s.AddUser(what, 0))
		_, token, err := s.Users.AddToken(t.Context(), what, time.Hour, true)
		nodetest.Must(t, err)
		_, err = s.Users.ChangeRoles(t.Context(), what, users.Desk, 0)
		nodetest.Must(t, err)
		s.Get(c, "/").Want(t, http.StatusOK) // a new role needs no new login
		nodetest.Must(t, change(what))
		s.Get(c, "/").Want(t, http.StatusSeeOther)
		s.Get(c, "/api/v1/status").Want(t, http.StatusUnauthorized)
		want := http.StatusOK
		if what == "disabled" || what == "deleted" {
			want = http.StatusUnauthorized
		}
		r, err := http.NewRequest(http.MethodGet, s.URL+"/api/v1/status", nil)
		nodetest.Must(t, err)
		r.Header.Set("Authorization", "Bearer "+token)
		s.Do(s.Browser(), r).Want(t, want)
	}
}

// TestTokens checks where a token counts, and that one for reading only reads.
func TestTokens(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	s.AddUser("anna", 0)
	_, token, err := s.Users.AddToken(t.Context(), "anna", time.Hour, true)
	nodetest.Must(t, err)
	for _, c := range []struct {
		method, path, token string
		want                int
	}{
		{http.MethodGet, "/api/v1/status", token, http.StatusOK},
		{http.MethodGet, "/api/v1/status", token + "x", http.StatusUnauthorized},
		{http.MethodGet, "/api/v1/status", "", http.StatusUnauthorized},
		{http.MethodGet, "/", token, http.StatusSeeOther}, // pages are for people
		{http.MethodPost, "/logout", token, http.StatusUnauthorized},
	} {
		r, err := http.NewRequest(c.method, s.URL+c.path, nil)
		nodetest.Must(t, err)
		r.Header.Set("Authorization", "Bearer "+c.token)
		s.Do(s.Browser(), r).Want(t, c.want)
	}
}

// TestOtherOrigins sends forms from pages of other sites: of other ports of this machine too, whose
// requests have the cookie.
func TestOtherOrigins(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	c := s.Login("anna", s.AddUser("anna", 0))
	for _, headers := range []map[string]string{
		{"Sec-Fetch-Site": "same-site", "Origin": "http://127.0.0.1:1"},
		{"Sec-Fetch-Site": "cross-site", "Origin": "https://evil.example.org"},
		{"Origin": "http://127.0.0.1:1"}, // an old browser
		{"Origin": "null"},
		{"Referer": "http://127.0.0.1:1/page"},
	} {
		for _, path := range []string{"/logout", "/login", "/login/code"} {
			r, err := http.NewRequest(http.MethodPost, s.URL+path, strings.NewReader("name=anna"))
			nodetest.Must(t, err)
			r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
			for name, value := range headers {
				r.Header.Set(name, value)
			}
			s.Do(c, r).Want(t, http.StatusForbidden, "This request came from another site")
		}
	}
	s.Get(c, "/logout").Want(t, http.StatusMethodNotAllowed)
	if a := s.Get(c, "/").Want(t, http.StatusOK); a.Header.Get("Access-Control-Allow-Origin") != "" {
		t.Error("other sites may read it")
	}
	r, err := http.NewRequest(http.MethodPost, s.URL+"/logout", nil)
	nodetest.Must(t, err)
	r.Header.Set("Origin", s.URL) // all that Safari before 16.4 sends, under our referrer policy
	s.Do(c, r).Want(t, http.StatusSeeOther)
}

// TestHosts asks for names that point here and are not this node's: a page of such a name would be
// of one origin with it.
func TestHosts(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{Hosts: []string{"north.example.org"}, URL: &url.URL{Scheme: "https", Host: "outside.example.org"}})
	s.URL = "http://" + s.Listens()
	cookie := s.CookieOf(s.Login("anna", s.AddUser("anna", 0)))
	ask := func(host, path string) webtest.Answer {
		r, err := http.NewRequest(http.MethodGet, s.URL+path, nil)
		nodetest.Must(t, err)
		r.Host = host
		r.AddCookie(cookie) // as a browser would that was led here by that name
		return s.Do(s.Browser(), r)
	}
	for _, host := range webtest.OtherHosts {
		for _, path := range []string{"/", "/login", "/api/v1/status", "/assets/style.css", "/nowhere"} {
			ask(host, path).Want(t, http.StatusMisdirectedRequest, "web_hosts")
		}
	}
	for _, host := range []string{"localhost", "LOCALHOST:1", "north.localhost:4780", "127.0.0.1", "[::1]:4780", "north.example.org", "North.Example.org.:443", "outside.example.org"} {
		ask(host, "/api/v1/status").Want(t, http.StatusOK)
	}
}

// TestSizes sends more than anybody needs to.
func TestSizes(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	c := s.Browser()
	s.Post(c, "/login", "name", strings.Repeat("a", 1<<20)).Want(t, http.StatusRequestEntityTooLarge)
	s.Post(c, "/login", "name", strings.Repeat("a", 60<<10), "password", webtest.Password, "code", "1").Want(t, http.StatusForbidden)
	s.Post(c, "/login?name=%zz").Want(t, http.StatusBadRequest, "arrived incomplete")
	r, err := http.NewRequest(http.MethodGet, s.URL+"/login", nil)
	nodetest.Must(t, err)
	r.Header.Set("X-Long", strings.Repeat("a", 40<<10))
	s.Do(c, r).Want(t, http.StatusRequestHeaderFieldsTooLarge)
	r.Header = http.Header{"Accept-Language": {strings.Repeat("en-x-a,", 4000)}}
	s.Do(c, r).Want(t, http.StatusOK)
}

// TestPaths looks for ways around the routes.
func TestPaths(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	s.FindsNoWay(s.Login("anna", s.AddUser("anna", 0)), webtest.WaysAround)
}

// TestSecrets logs in by every way, rightly and wrongly, and then looks for what nobody may read in
// the log at its most talkative, in the journal, and in addresses.
func TestSecrets(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	code := s.AddUser("anna", 0)
	first, second := code(), code()
	c := s.Browser()
	secrets := []string{webtest.Password, "a wrong password", first, second}
	heard := func(a webtest.Answer) {
		for _, secret := range secrets {
			if strings.Contains(a.Header.Get("Location"), url.QueryEscape(secret)) {
				t.Errorf("%q leads to %s", secret, a.Header.Get("Location"))
			}
		}
	}
	heard(s.Post(c, "/login", "name", "anna", "password", "a wrong password", "code", first).Want(t, http.StatusForbidden))
	heard(s.Get(c, "/login?name=anna&password="+url.QueryEscape(webtest.Password)+"&code="+first).Want(t, http.StatusOK)) // as a form that lost its method
	heard(s.Get(c, "/nowhere?password="+url.QueryEscape(webtest.Password)).Want(t, http.StatusNotFound))
	heard(s.Post(c, "/login?name=anna&password="+url.QueryEscape(webtest.Password)+"&code="+first).Want(t, http.StatusForbidden))
	heard(s.Post(c, "/login", "name", "anna", "password", webtest.Password, "code", first).Want(t, http.StatusSeeOther))
	secrets = append(secrets, s.CookieOf(c).Value)

	api, err := localapi.Dial(t.Context(), s.Dir)
	nodetest.Must(t, err)
	defer api.Close()
	login, err := api.WebLogin(t.Context(), "anna")
	nodetest.Must(t, err)
	if path, fragment, _ := strings.Cut(login.Link, "#"); fragment != login.Code || strings.Contains(path, login.Code) {
		t.Errorf("browsers would send the code of %s", login.Link)
	}
	heard(s.Post(s.Browser(), "/login/code?code="+login.Code).Want(t, http.StatusForbidden))
	heard(s.Post(s.Browser(), "/login/code", "code", login.Code).Want(t, http.StatusSeeOther))
	_, token, err := s.Users.AddToken(t.Context(), "anna", time.Hour, false)
	nodetest.Must(t, err)
	r, err := http.NewRequest(http.MethodGet, s.URL+"/api/v1/status", nil)
	nodetest.Must(t, err)
	r.Header.Set("Authorization", "Bearer "+token)
	heard(s.Do(s.Browser(), r).Want(t, http.StatusOK))
	s.Get(s.Browser(), "/api/v1/status?access_token="+token).Want(t, http.StatusUnauthorized)

	noted, err := os.ReadFile(filepath.Join(s.Dir, journal.File))
	nodetest.Must(t, err)
	said := s.Log.String() + string(noted)
	if !strings.Contains(said, "login refused") || !strings.Contains(said, "web login") {
		t.Errorf("it says nothing of logins:\n%s", said)
	}
	for _, secret := range append(secrets, login.Code, strings.ReplaceAll(login.Code, "-", ""), token) {
		if strings.Contains(said, secret) || strings.Contains(said, url.QueryEscape(secret)) {
			t.Errorf("%q is in the log or the journal", secret)
		}
	}
}

// TestPages goes to every page that links lead to, on a node whose records, names and users hold all
// that hostile people can put there. Each page is whole, sent with all that browsers must know, and
// nothing of the hostile texts is more than text.
func TestPages(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	s.PutHostile()
	name := `<img src=x onerror=alert(6)> "bob"`
	code := s.AddUser(name, users.Administrator)
	_, err := s.Users.ChangeRoles(t.Context(), name, users.Officer|users.Desk|users.Treasurer|users.Files, 0)
	nodetest.Must(t, err)
	c := s.Login(name, code)
	const enough = 120 // pages
	seen, open := map[string]bool{"/": true}, []string{"/"}
	for len(open) > 0 && len(seen) < enough {
		path := open[0]
		open = open[1:]
		a := s.Get(c, path)
		if a.StatusCode != http.StatusOK {
			t.Errorf("%s: %s\n%s", path, a.Status, a.Text)
			continue
		}
		webtest.CheckHeaders(t, a, "no-store")
		isDownload := strings.HasPrefix(a.Header.Get("Content-Disposition"), "attachment")
		if isDownload || !strings.HasPrefix(a.Header.Get("Content-Type"), "text/html") {
			continue
		}
		for _, link := range webtest.CheckPage(t, path, a.Text) {
			if !seen[link] {
				seen[link] = true
				open = append(open, link)
			}
		}
	}
	webtest.CheckHeaders(t, s.Get(c, "/nowhere").Want(t, http.StatusNotFound, ">Home</a>"), "no-store")
	webtest.CheckHeaders(t, s.Get(s.Browser(), "/"), "no-store")
	webtest.CheckHeaders(t, s.Get(c, "/api/v1/status"), "no-store")
}

// TestFirstView adds up what a browser loads that has never been here.
func TestFirstView(t *testing.T) {
	t.Parallel()
	const maxPlain, maxZipped = 150 << 10, 60 << 10
	s := webtest.NewSite(t, web.Options{})
	c := s.Login("anna", s.AddUser("anna", users.Administrator))
	for _, path := range []string{"/login/code", "/"} {
		page := s.Get(c, path).Want(t, http.StatusOK).Text
		plain, zipped := len(page), zippedSize(t, page)
		loaded := regexp.MustCompile(`(?:href|src)="(/assets/[^"]+)"`).FindAllStringSubmatch(page, -1)
		for _, one := range loaded {
			r, err := http.NewRequest(http.MethodGet, s.URL+one[1], nil)
			nodetest.Must(t, err)
			r.Header.Set("Accept-Encoding", "gzip")
			a := s.Do(c, r).Want(t, http.StatusOK)
			if a.Header.Get("Content-Encoding") != "gzip" || a.Header.Get("Cache-Control") != "public, max-age=31536000, immutable" {
				t.Errorf("%s: %v", one[1], a.Header)
			}
			zipped += len(a.Text)
			plain += len(s.Get(c, one[1]).Text)
		}
		if len(loaded) < 2 || plain > maxPlain || zipped > maxZipped {
			t.Errorf("%s loads %d files: %d bytes, %d compressed", path, len(loaded), plain, zipped)
		}
	}
}

func zippedSize(t *testing.T, text string) int {
	t.Helper()
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	_, err := io.WriteString(z, text)
	nodetest.Must(t, errors.Join(err, z.Close()))
	return b.Len()
}
