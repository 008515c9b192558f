package frontend_test

import (
	"net/http"
	"net/netip"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

// welcome submits the form for the first user.
func welcome(s *webtest.Site, c *http.Client) webtest.Answer {
	_, code, _ := strings.Cut(s.Node.WelcomeLink(), "#")
	return s.Post(c, "/welcome", "code", code, "name", "anna", "password", webtest.Password)
}

func logInWithPassword(s *webtest.Site, c *http.Client, name string) webtest.Answer {
	return s.Post(c, "/login", "name", name, "password", webtest.Password)
}

// tamperer changes each request as a proxy would.
type tamperer func(*http.Request)

func (change tamperer) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	change(r)
	return http.DefaultTransport.RoundTrip(r)
}

func TestSetupLinkSurvivesUini(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	nodetest.Must(t, s.Users.Initialise(t.Context(), "visitor", webtest.Password))
	nodetest.Must(t, s.Users.Add(t.Context(), "accomplice", webtest.Password, users.Administrator))

	c := s.Browser()
	s.Get(c, "/welcome").Want(t, http.StatusOK, "has added the administrator", "visitor")
	s.Post(c, "/welcome", "code", "guess", "name", "eve", "password", webtest.Password).Want(t, http.StatusForbidden)
	welcome(s, c).Want(t, http.StatusSeeOther)
	s.Get(s.Browser(), "/welcome").Want(t, http.StatusOK, "already set up")
}

func TestPasswordAloneOnLocalConsole(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{Hosts: []string{"north.example.org"}})
	c := s.Browser()
	welcome(s, c).Want(t, http.StatusSeeOther)
	anna, err := s.Users.User(t.Context(), "anna")
	if err != nil || anna.Enrolled || anna.Roles() != users.Admin|users.Officer|users.Desk|users.Treasurer {
		t.Fatalf("the first user is %+v, %v", anna, err)
	}
	s.Get(c, "/").Want(t, http.StatusOK, "Set up two-step login")
	logInWithPassword(s, s.Browser(), "anna").Want(t, http.StatusSeeOther)

	// The original protocol exposes the passwords of its users.
	nodetest.Must(t, s.Users.Add(t.Context(), "bob", webtest.Password, 0))
	logInWithPassword(s, s.Browser(), "bob").Want(t, http.StatusForbidden)

	// A proxy that the node does not know of gets neither a login nor an existing session.
	for _, header := range []string{"Forwarded", "X-Forwarded-For", "Via", "CF-Connecting-IP", "Host"} {
		proxied := s.Browser()
		logInWithPassword(s, proxied, "anna").Want(t, http.StatusSeeOther)
		proxied.Transport = tamperer(func(r *http.Request) {
			if r.Header.Set(header, "127.0.0.1"); header == "Host" {
				r.Host = "north.example.org"
			}
		})
		s.Get(proxied, "/").Want(t, http.StatusSeeOther)
		logInWithPassword(s, proxied, "anna").Want(t, http.StatusForbidden)
	}

	// The session alone adds no second factor. Once there is one, it is required.
	s.Post(c, "/account/factor").Want(t, http.StatusForbidden, "Your password")
	s.Post(c, "/account/factor", "reauth", "not her password").Want(t, http.StatusForbidden)
	secret := s.Post(c, "/account/factor", "reauth", webtest.Password).Want(t, http.StatusOK).Value(t, "secret")
	s.Post(c, "/account/factor", "secret", secret, "factor", "12345").Want(t, http.StatusUnprocessableEntity, secret)
	code, err := totp.GenerateCode(secret, time.Now())
	nodetest.Must(t, err)
	s.Post(c, "/account/factor", "secret", secret, "factor", code).Want(t, http.StatusSeeOther)
	s.Get(c, "/account").Want(t, http.StatusOK)
	logInWithPassword(s, s.Browser(), "anna").Want(t, http.StatusForbidden)
}

func TestExposedConsoleRequiresSecondFactor(t *testing.T) {
	t.Parallel()
	for name, o := range map[string]web.Options{
		"proxy": {Proxies: []netip.Prefix{netip.MustParsePrefix("192.0.2.1/32")}},
		"URL":   {URL: &url.URL{Scheme: "https", Host: "north.example.org"}},
		"base":  {Base: "/north"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := webtest.NewSite(t, o)
			s.URL = "http://" + s.Listens()
			c := s.Browser()
			page := welcome(s, c).Want(t, http.StatusOK, `<svg class="qr"`)
			if done, err := s.Users.Administered(); done || err != nil {
				t.Errorf("a user was added without a code: %v", err)
			}
			code, err := totp.GenerateCode(regexp.MustCompile(`[A-Z2-7]{32}`).FindString(page.Text), time.Now())
			nodetest.Must(t, err)
			s.Post(c, "/welcome/factor", "code", page.Value(t, "code"), "factor", code).Want(t, http.StatusSeeOther)

			nodetest.Must(t, s.Users.Add(t.Context(), "bob", webtest.Password, users.WebOnly))
			logInWithPassword(s, s.Browser(), "bob").Want(t, http.StatusForbidden)
		})
	}
}
