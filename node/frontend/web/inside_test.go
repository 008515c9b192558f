package web

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/big"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/text/language"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/records"
	"pyvnode/p2p/netstatus"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// served returns a listener with some routes besides those of the login, and its users.
func served(t testing.TB, o Options, routes ...Route) *Server {
	t.Helper()
	accounts, err := users.Open(t.TempDir(), users.Options{})
	must(t, err)
	o.Users, o.Log = accounts, slog.New(slog.DiscardHandler)
	o.Genesis = &ledger.Genesis{}
	if o.Listen == "" {
		o.Listen = "127.0.0.1:0"
	}
	routes = append(routes, Route{Pattern: "GET /api/v1/me", Handle: func(x *Exchange) error { return x.SendJSON(x.User.Name) }})
	s, err := Listen(t.Context(), o, Site{Name: "console", Languages: []language.Tag{language.English}, Routes: append(routes, LoginRoutes()...)})
	must(t, err)
	t.Cleanup(func() {
		must(t, s.Shutdown())
		must(t, accounts.Close())
	})
	return s
}

const longPassword = "correct horse battery"

// logsIn adds a user and returns the cookie of a session of his.
func (s *Server) logsIn(t testing.TB, name string) *http.Cookie {
	t.Helper()
	must(t, s.o.Users.Add(context.Background(), name, longPassword, 0))
	_, err := s.o.Users.Enrol(context.Background(), name)
	must(t, err)
	return s.again(t, name)
}

// again returns the cookie of one more session.
func (s *Server) again(t testing.TB, name string) *http.Cookie {
	t.Helper()
	login, err := s.LoginCode(context.Background(), name)
	must(t, err)
	answer := s.ask(http.MethodPost, "/login/code", nil, url.Values{"code": {login.Code}})
	if cookies := answer.Result().Cookies(); len(cookies) == 2 && answer.Code == http.StatusSeeOther {
		return cookies[0] // the other one names the last user
	}
	t.Fatalf("login: %d %v", answer.Code, answer.Header())
	return nil
}

// ask makes a request without a network.
func (s *Server) ask(method, path string, cookie *http.Cookie, form url.Values) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, "http://localhost"+path, strings.NewReader(form.Encode()))
	r.RemoteAddr = "127.0.0.1:1"
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	if cookie != nil {
		r.AddCookie(cookie)
	}
	w := httptest.NewRecorder()
	s.ServeHTTP(w, r)
	return w
}

// TestSessions checks how long sessions last and how many there are.
func TestSessions(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := served(t, Options{}, Route{Pattern: "GET /api/v1/quiet", Quiet: true, Handle: func(x *Exchange) error { return x.SendJSON(1) }})
		first := s.logsIn(t, "anna")
		in := func(what string, cookie *http.Cookie, path string, want bool) {
			t.Helper()
			if code := s.ask(http.MethodGet, path, cookie, nil).Code; (code == http.StatusOK) != want {
				t.Errorf("%s: %d", what, code)
			}
		}
		const me, quiet = "/api/v1/me", "/api/v1/quiet"
		for range 24 { // 12 hours, all but 24 seconds, with a click every half an hour
			time.Sleep(sessionIdle - time.Second)
			in("used", first, me, true)
		}
		time.Sleep(24 * time.Second)
		in("after 12 hours", first, me, false)

		idle := s.again(t, "anna")
		time.Sleep(sessionIdle - time.Second)
		in("asked by a page itself", idle, quiet, true)
		time.Sleep(2 * time.Second)
		in("idle", idle, me, false)

		var all []*http.Cookie
		for range maxSessions + 1 {
			time.Sleep(time.Second)
			all = append(all, s.again(t, "anna"))
		}
		other := s.logsIn(t, "bob")
		in("the oldest of too many", all[0], me, false)
		in("the next", all[1], me, true)
		in("the newest", all[maxSessions], me, true)
		in("another user's", other, me, true)
		if open, err := s.sessions.list(); err != nil || len(open) != maxSessions+1 || open[0].User != "anna" {
			t.Errorf("%d sessions, %v", len(open), err)
		}
		if code := s.ask(http.MethodPost, "/logout", all[1], nil).Code; code != http.StatusSeeOther {
			t.Errorf("logout: %d", code)
		}
		in("logged out", all[1], me, false)
	})
}

func TestReauthenticationLastsFiveMinutes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := served(t, Options{}, Route{Pattern: "POST /change", Reauth: true, Handle: func(x *Exchange) error { return x.SendJSON(1) }})
		cookie := s.logsIn(t, "anna")
		login, err := s.LoginCode(t.Context(), "anna")
		must(t, err)
		cookie = s.ask(http.MethodPost, "/change", cookie, url.Values{reauthField: {login.Code}}).Result().Cookies()[0]

		time.Sleep(5*time.Minute - time.Second)
		before := s.ask(http.MethodPost, "/change", cookie, nil).Code
		time.Sleep(time.Second)
		after := s.ask(http.MethodPost, "/change", cookie, nil).Code

		if before != http.StatusOK || after != http.StatusForbidden {
			t.Errorf("got status %d just before five minutes, and %d after", before, after)
		}
	})
}

func TestSetupLinkIsRandomAndItsFilePrivate(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "setup.html")
	s := served(t, Options{WelcomeFile: file})
	var codes [2]string
	for i := range codes {
		_, err := s.renewWelcome(time.Now())
		must(t, err)
		_, codes[i], _ = strings.Cut(strings.ReplaceAll(s.WelcomeLink(), "-", ""), "#")
	}
	if bits := 5 * len(codes[0]); bits < 60 || codes[0] == codes[1] {
		t.Errorf("got %q, want two different base32 codes of 60 bits", codes)
	}
	info, err := os.Stat(file)
	must(t, err)
	if runtime.GOOS != "windows" && info.Mode().Perm() != 0o600 {
		t.Errorf("the file has mode %v", info.Mode())
	}
}

// TestCodes checks that a one-time code is good once, for five minutes, and for one user.
func TestCodes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newLoginCodes()
		anna := users.User{Name: "anna"}
		code, ends, err := c.create(anna)
		must(t, err)
		if left := time.Until(ends); left != codeLife {
			t.Errorf("it lasts %v", left)
		}
		use := func(what, code string, want bool) {
			t.Helper()
			if u, ok := c.redeem(code); ok != want || (ok && u.Name != "anna") {
				t.Errorf("%s: %v, %v", what, u, ok)
			}
		}
		use("none", "", false)
		use("as people type it", " "+strings.ToLower(strings.ReplaceAll(code, "-", " ")), true)
		use("again", code, false)
		first, _, err := c.create(anna)
		must(t, err)
		second, _, err := c.create(anna)
		must(t, err)
		use("replaced", first, false)
		time.Sleep(codeLife)
		use("too late", second, false)
		for i := range maxCodes {
			_, _, err := c.create(users.User{Name: fmt.Sprint(i)})
			must(t, err)
		}
		if _, _, err := c.create(anna); !errors.Is(err, users.ErrBusy) {
			t.Errorf("too many: %v", err)
		}
	})
}

// TestCookies checks what a cookie is called and where browsers send it.
func TestCookies(t *testing.T) {
	t.Parallel()
	s := served(t, Options{Proxies: []netip.Prefix{netip.MustParsePrefix("192.0.2.0/24")}})
	plain := s.logsIn(t, "anna")
	if plain.Name != s.sessions.plain.Cookie.Name || plain.Secure || !plain.HttpOnly || plain.SameSite != http.SameSiteLaxMode || plain.Path != "/" || plain.Domain != "" {
		t.Errorf("%+v", plain)
	}
	login, err := s.LoginCode(t.Context(), "anna")
	must(t, err)
	r := httptest.NewRequest(http.MethodPost, "http://localhost/login/code", strings.NewReader(url.Values{"code": {login.Code}}.Encode()))
	r.RemoteAddr = "192.0.2.1:1"
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.Header.Set("X-Forwarded-Proto", "https")
	w := httptest.NewRecorder()
	s.ServeHTTP(w, r)
	if c := w.Result().Cookies()[0]; !strings.HasPrefix(c.Name, "__Host-pyvnode-") || !c.Secure || c.Path != "/" || c.Domain != "" {
		t.Errorf("by TLS: %+v", c)
	}
}

// TestClient checks whom forwarded headers are believed, and what they say then.
func TestClient(t *testing.T) {
	t.Parallel()
	s := &Server{o: Options{Proxies: []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8"), netip.MustParsePrefix("::1/128")}}}
	for _, c := range []struct{ peer, forwarded, proto, from, tls string }{
		{"192.0.2.7:1", "", "", "192.0.2.7", "false"},
		{"192.0.2.7:1", "127.0.0.1", "https", "192.0.2.7", "false"}, // nobody's proxy
		{"10.0.0.1:1", "192.0.2.7", "https", "192.0.2.7", "true"},
		{"10.0.0.1:1", "127.0.0.1, 192.0.2.7", "http", "192.0.2.7", "false"}, // the client wrote the first
		{"10.0.0.1:1", "192.0.2.7, 10.2.3.4", "https", "192.0.2.7", "true"},  // two proxies
		{"[::1]:1", "127.0.0.1,junk", "", "::1", "false"},
		{"[::1]:1", "2001:db8::1", "https", "2001:db8::1", "true"},
		{"10.0.0.1:1", "", "", "10.0.0.1", "false"},
	} {
		r := httptest.NewRequest(http.MethodGet, "/", nil)
		r.RemoteAddr = c.peer
		r.Header.Set("X-Forwarded-For", c.forwarded)
		r.Header.Set("X-Forwarded-Proto", c.proto)
		if from, tls := s.clientAddress(r); from.String() != c.from || fmt.Sprint(tls) != c.tls {
			t.Errorf("%+v: %v, %v", c, from, tls)
		}
	}
}

// TestStreams checks that a session has few streams, that there are few in all, and that one ends
// with its session.
func TestStreams(t *testing.T) {
	t.Parallel()
	next := make(chan struct{})
	s := served(t, Options{}, Route{Pattern: "GET /api/v1/events", Quiet: true, Handle: func(x *Exchange) error {
		out, err := x.OpenStream()
		if err != nil {
			return err
		}
		defer out.Close()
		for n := 0; ; n++ {
			if err := out.Send(fmt.Sprint(n), "tick", "a\nb"); err != nil {
				return nil
			}
			select {
			case <-next:
			case <-out.Done():
				return nil
			}
		}
	}})
	go func() { must(t, s.Serve()) }()
	cookie := s.logsIn(t, "anna")
	open := func(cookie *http.Cookie) *http.Response {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.URL()+"/api/v1/events", nil)
		must(t, err)
		r.AddCookie(cookie)
		answer, err := http.DefaultTransport.RoundTrip(r)
		must(t, err)
		return answer
	}
	var streams []*http.Response
	for range sessionStreams {
		streams = append(streams, open(cookie))
	}
	full := open(cookie)
	if full.StatusCode != http.StatusServiceUnavailable || full.Header.Get("Retry-After") == "" {
		t.Errorf("one too many: %s", full.Status)
	}
	_ = full.Body.Close()
	another := open(s.again(t, "anna"))
	if another.StatusCode != http.StatusOK {
		t.Errorf("of another session: %s", another.Status)
	}
	_ = another.Body.Close()
	const begun = ":\n\nid: 0\nevent: tick\ndata: a\ndata: b\n\n"
	for _, one := range streams {
		text := make([]byte, len(begun))
		if _, err := io.ReadFull(one.Body, text); err != nil || string(text) != begun {
			t.Errorf("%q, %v", text, err)
		}
	}
	must(t, s.o.Users.SetDisabled(t.Context(), "anna", true))
	close(next)
	for _, one := range streams {
		if rest, err := io.ReadAll(one.Body); err != nil || len(rest) > 0 {
			t.Errorf("after the user was disabled: %q, %v", rest, err)
		}
	}

	p := NewSlots(maxStreams, sessionStreams)
	for i := range maxStreams {
		if _, ok := p.Take(fmt.Sprint(i)); !ok {
			t.Fatalf("no place for stream %d", i)
		}
	}
	if _, ok := p.Take("more"); ok {
		t.Error("there is no end of places")
	}
}

// TestSlowClients opens more connections than there are places, and sends nothing, or a little.
// Somebody else is served at once.
func TestSlowClients(t *testing.T) {
	t.Parallel()
	s := served(t, Options{}, Route{Pattern: "POST /api/v1/slow", Open: true, Handle: func(*Exchange) error { panic("there is no whole body") }})
	go func() { must(t, s.Serve()) }()
	for i := range maxConnections + 32 {
		c, err := net.Dial("tcp", s.listener.Addr().String())
		must(t, err)
		defer func() { _ = c.Close() }()
		begin := ""
		switch i % 3 {
		case 1:
			begin = "GET / HTTP/1.1\r\nHost: localhost\r\nX-Slow: "
		case 2:
			begin = "POST /api/v1/slow HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1000\r\n\r\nname="
		}
		_, err = io.WriteString(c, begin)
		must(t, err)
	}
	answer, err := http.Get(s.URL() + "/api/v1/me")
	must(t, err)
	if _ = answer.Body.Close(); answer.StatusCode != http.StatusUnauthorized {
		t.Error(answer.Status)
	}
	l := s.listener.(*connections)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ordinary.total > maxConnections {
		t.Errorf("%d connections are open", l.ordinary.total)
	}
}

// TestReach checks that nothing listens beyond this machine in the open.
func TestReach(t *testing.T) {
	t.Parallel()
	o := Options{Listen: "0.0.0.0:0", Genesis: &ledger.Genesis{}, Log: slog.New(slog.DiscardHandler)}
	var refused *settings.Error
	if _, err := Listen(t.Context(), o, Site{}); !errors.As(err, &refused) || !strings.Contains(refused.Hint, settings.WebProxies) {
		t.Errorf("in the open: %v", err)
	}
	o.Proxies = []netip.Prefix{netip.MustParsePrefix("192.0.2.1/32")}
	s := served(t, o)
	r := httptest.NewRequest(http.MethodGet, "http://localhost/api/v1/me", nil)
	r.RemoteAddr = "192.0.2.2:1" // comes around the proxy
	w := httptest.NewRecorder()
	if s.ServeHTTP(w, r); w.Code != http.StatusForbidden || !strings.Contains(w.Body.String(), "no-tls") {
		t.Errorf("around the proxy: %d %s", w.Code, w.Body)
	}
}

// TestCertificate renews a certificate while the console runs. In between, when the files do not fit
// together, the one before is shown.
func TestCertificate(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	cert, key := filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
	var wrong *settings.Error
	if _, err := readCertificate(cert, key, nil); !errors.As(err, &wrong) {
		t.Errorf("no files: %v", err)
	}
	put := func(pair [2][]byte, files ...int) {
		for _, i := range files {
			name := []string{cert, key}[i]
			must(t, os.WriteFile(name+".new", pair[i], 0o600))
			must(t, os.Rename(name+".new", name))
		}
	}
	first, second := selfSigned(t, "first.example.org"), selfSigned(t, "second.example.org")
	put(first, 0, 1)
	s := served(t, Options{Cert: cert, Key: key, Listen: "0.0.0.0:0", Hosts: []string{"first.example.org"}})
	go func() { must(t, s.Serve()) }()
	if want := fmt.Sprintf("https://first.example.org:%d", s.listener.Addr().(*net.TCPAddr).Port); s.URL() != want {
		t.Errorf("%s, want %s", s.URL(), want)
	}
	shows := func() string {
		_, port, err := net.SplitHostPort(s.listener.Addr().String())
		must(t, err)
		c, err := tls.Dial("tcp", "127.0.0.1:"+port, &tls.Config{InsecureSkipVerify: true, NextProtos: []string{"h2"}}) // whose it is, is what is asked
		must(t, err)
		defer func() { _ = c.Close() }()
		if c.ConnectionState().NegotiatedProtocol != "h2" {
			t.Error("no HTTP/2")
		}
		return c.ConnectionState().PeerCertificates[0].Subject.CommonName
	}
	look := func(want string) {
		t.Helper()
		if got := shows(); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
	look("first.example.org")
	put(second, 0)
	look("first.example.org")
	put(second, 1)
	look("second.example.org")
}

// TestNext checks that a login leads to a page of this node, whatever the link says.
func TestNext(t *testing.T) {
	t.Parallel()
	s := served(t, Options{Base: "/north"})
	cookie := s.logsIn(t, "anna")
	for next, want := range map[string]string{
		"":                             "/north/",
		"/records?after=1%2F2":         "/north/records?after=1%2F2",
		"//evil.example.org":           "/north/",
		"https://evil.example.org/":    "/north/",
		`/\evil.example.org`:           "/north/",
		"/%5Cevil.example.org":         "/north/",
		"/\t/evil.example.org":         "/north/",
		"javascript:alert(1)":          "/north/",
		"/..//evil.example.org":        "/north/",
		"evil.example.org":             "/north/",
		"http:/evil":                   "/north/",
		"/%2F/evil.example.org":        "/north/",
		"/a\r\nSet-Cookie: session=me": "/north/",
	} {
		w := s.ask(http.MethodGet, "/north/login?next="+url.QueryEscape(next), cookie, nil)
		if got := w.Header().Get("Location"); w.Code != http.StatusSeeOther || got != want {
			t.Errorf("%q: %d to %q, want %q", next, w.Code, got, want)
		}
	}
	for _, path := range []string{"/north/api/v1/me", "/api/v1/me"} { // some proxies take the base away
		if code := s.ask(http.MethodGet, path, cookie, nil).Code; code != http.StatusOK {
			t.Errorf("%s: %d", path, code)
		}
	}
}

// TestStatuses checks with which status errors are answered.
func TestStatuses(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		err  error
		want int
	}{
		{&authority.DeniedError{}, http.StatusForbidden},
		{store.ErrNotFound, http.StatusNotFound},
		{&store.DuplicateError{}, http.StatusConflict},
		{&store.ConflictError{}, http.StatusConflict},
		{&problem.Problem{Class: problem.ClassFailure, Reason: "goes-on"}, http.StatusConflict},
		{users.ErrUserExists, http.StatusConflict},
		{&users.LimitedError{RetryAfter: time.Second}, http.StatusTooManyRequests},
		{problem.ErrBusy, http.StatusServiceUnavailable},
		{problem.ErrStopping, http.StatusServiceUnavailable},
		{&netstatus.NotReadyError{State: netstatus.SigningSealed}, http.StatusServiceUnavailable},
		{&records.InputError{Reason: records.BadKind}, http.StatusBadRequest},
		{&records.InputError{Reason: records.DamagedRecord}, http.StatusUnprocessableEntity},
		{&problem.RefusedError{Class: problem.ClassFailure, Reason: "not-closed"}, http.StatusConflict},
		{&problem.RefusedError{Class: problem.ClassNotFound}, http.StatusNotFound},
		{errors.New("something else"), http.StatusInternalServerError},
	} {
		err := fmt.Errorf("wrapped: %w", c.err)
		if got := statusOf(err, explain.Error(err)); got != c.want {
			t.Errorf("%v: %d, want %d", c.err, got, c.want)
		}
	}
}

// selfSigned returns a certificate for a name, and its key, in PEM.
func selfSigned(t testing.TB, name string) [2][]byte {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: name}, DNSNames: []string{name},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
	}
	raw, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	must(t, err)
	private, err := x509.MarshalPKCS8PrivateKey(key)
	must(t, err)
	return [2][]byte{
		pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: raw}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}),
	}
}
