// Package webtest runs a real node and visits its pages and its API, as a browser or a program does.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with site.go, which starts the node.
package webtest

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"pyvnode/ledger"
	"pyvnode/node"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/p2p"
)

func init() {
	users.CheapInTests()
	vault.CheapInTests()
}

// Check validates an API response against openapi.json.
func (a Answer) Check(t testing.TB) {
	t.Helper()
	once.Do(func() { described, failed = readAPI(a.Request.URL) })
	nodetest.Must(t, failed)
	copied := *a.Response
	copied.Body = io.NopCloser(strings.NewReader(a.Text))
	problems := described(a.Request, &copied)
	for _, err := range problems {
		t.Errorf("%s %s: %s is not as described: %v", a.Request.Method, a.Request.URL, a.Status, err)
	}
	if len(problems) > 0 {
		t.Logf("%s", a.Text)
	}
}

// Site is a real node whose console is under test.
type Site struct {
	T     testing.TB
	URL   string
	Dir   string
	Node  *node.Running
	Users *users.Accounts
	Log   *Log
}

// NewSite starts a node, of a network in which it alone may write.
func NewSite(t testing.TB, o web.Options, more ...func(*node.RunOptions)) *Site {
	t.Helper()
	dir, err := os.MkdirTemp("", "w") // short enough for a socket
	nodetest.Must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	dir = filepath.Join(dir, "node")
	_, _, err = node.FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Name: "City <election>", Strength: 1})
	nodetest.Must(t, err)
	return RunSite(t, dir, o, more...)
}

// Alone lets a node write without asking others.
func Alone(o *node.RunOptions) { o.Alone = true }

// RunSite starts the node of a directory. The test fails if a handler panics, or a page cannot be rendered.
func RunSite(t testing.TB, dir string, o web.Options, more ...func(*node.RunOptions)) *Site {
	t.Helper()
	if o.Listen == "" {
		o.Listen = "127.0.0.1:0"
	}
	log := new(Log)
	options := node.RunOptions{
		Options: node.Options{Data: dir, Logger: slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug}))},
		Network: p2p.Options{Listen: []string{"/ip4/127.0.0.1/tcp/0"}},
		Web:     &o,
	}
	for _, change := range more {
		change(&options)
	}
	r, err := node.Run(t.Context(), options)
	nodetest.Must(t, err)
	accounts, err := node.OpenAccounts(node.Options{Data: dir})
	nodetest.Must(t, err)
	t.Cleanup(func() {
		nodetest.Must(t, accounts.Close())
		nodetest.Must(t, r.Close())
		for line := range strings.Lines(log.String()) {
			if strings.Contains(line, problem.BugMessage) {
				t.Error(line)
			}
		}
	})
	return &Site{T: t, URL: r.Status().Web, Dir: dir, Node: r, Users: accounts, Log: log}
}

// Log is a log that may be read while it is written.
type Log struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (b *Log) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.Write(p)
}

func (b *Log) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.String()
}

const Password = "correct horse battery"

// AddUser adds a user who can log in, and returns a function that yields their next TOTP code.
func (s *Site) AddUser(name string, flags users.Flags) func() string {
	s.T.Helper()
	nodetest.Must(s.T, s.Users.Add(context.Background(), name, Password, flags))
	e, err := s.Users.Enrol(context.Background(), name)
	nodetest.Must(s.T, err)
	step := 0 // a code is valid once, within one step of the current time
	return func() string {
		code, err := totp.GenerateCode(e.Secret(), time.Now().Add(time.Duration(step)*30*time.Second))
		nodetest.Must(s.T, err)
		step++
		return code
	}
}

// Browser returns a client that has its own cookie jar and follows no redirects.
func (s *Site) Browser() *http.Client {
	jar, err := cookiejar.New(nil)
	nodetest.Must(s.T, err)
	return &http.Client{Jar: jar, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
}

// Answer is a response with its body.
type Answer struct {
	*http.Response
	Text string
}

func (s *Site) Do(c *http.Client, r *http.Request) Answer {
	s.T.Helper()
	res, err := c.Do(r)
	nodetest.Must(s.T, err)
	defer func() { _ = res.Body.Close() }()
	body, err := io.ReadAll(res.Body)
	nodetest.Must(s.T, err)
	return Answer{res, string(body)}
}

func (s *Site) Get(c *http.Client, path string) Answer {
	s.T.Helper()
	r, err := http.NewRequest(http.MethodGet, s.URL+path, nil)
	nodetest.Must(s.T, err)
	return s.Do(c, r)
}

func (s *Site) Post(c *http.Client, path string, pairs ...string) Answer {
	s.T.Helper()
	form := url.Values{}
	for i := 0; i < len(pairs); i += 2 {
		form.Add(pairs[i], pairs[i+1])
	}
	r, err := http.NewRequest(http.MethodPost, s.URL+path, strings.NewReader(form.Encode()))
	nodetest.Must(s.T, err)
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	return s.Do(c, r)
}

// Login logs a new browser in.
func (s *Site) Login(name string, code func() string) *http.Client {
	s.T.Helper()
	c := s.Browser()
	if a := s.Post(c, "/login", "name", name, "password", Password, "code", code()); a.StatusCode != http.StatusSeeOther {
		s.T.Fatalf("login: %s\n%s", a.Status, a.Text)
	}
	return c
}

func (a Answer) Want(t testing.TB, status int, texts ...string) Answer {
	t.Helper()
	if a.StatusCode != status {
		t.Errorf("%s %s: %s, want %d\n%s", a.Request.Method, a.Request.URL, a.Status, status, a.Text)
	}
	for _, text := range texts {
		if !strings.Contains(a.Text, text) {
			t.Errorf("%s %s does not say %q:\n%s", a.Request.Method, a.Request.URL, text, a.Text)
		}
	}
	return a
}
