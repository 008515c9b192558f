package webtest

import (
	"bufio"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"pyvnode/ledger/ledgertest"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/console/feed"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest/apidoc"
)

// described validates responses against openapi.json, which is fetched from the first site used.
var (
	once      sync.Once
	described func(*http.Request, *http.Response) []error
	failed    error
)

// readAPI fetches openapi.json from a URL's site.
func readAPI(site *url.URL) (func(*http.Request, *http.Response) []error, error) {
	res, err := http.Get(site.Scheme + "://" + site.Host + "/api/v1/openapi.json")
	if err != nil {
		return nil, err
	}
	defer func() { _ = res.Body.Close() }()
	raw, err := io.ReadAll(res.Body)
	if err != nil {
		return nil, err
	}
	return apidoc.Read(raw)
}

// Send sends a request, and checks the answer.
func (p Program) Send(method, path, body string) Answer {
	p.T.Helper()
	a := p.Do(http.DefaultClient, p.Ask(method, path, body, "Content-Type", "application/json"))
	a.Check(p.T)
	return a
}

func Decode[T any](t testing.TB, a Answer) (v T) {
	t.Helper()
	nodetest.Must(t, json.Unmarshal([]byte(a.Text), &v))
	return v
}

// As adds a user with the given roles and returns an API client for them.
func (s *Site) As(name string, roles users.Roles) Program {
	s.T.Helper()
	s.AddUser(name, 0)
	if roles != 0 {
		_, err := s.Users.ChangeRoles(s.T.Context(), name, roles, 0)
		nodetest.Must(s.T, err)
	}
	return s.Program(name, false)
}

// Program is a client of the API with a token of a user.
type Program struct {
	*Site
	token string
}

// Program returns an API client with a new token for an existing user.
func (s *Site) Program(name string, readOnly bool) Program {
	s.T.Helper()
	_, text, err := s.Users.AddToken(s.T.Context(), name, time.Hour, readOnly)
	nodetest.Must(s.T, err)
	return Program{s, text}
}

// Ask builds a request. The headers are name-value pairs.
func (p Program) Ask(method, path, body string, headers ...string) *http.Request {
	p.T.Helper()
	r, err := http.NewRequestWithContext(p.T.Context(), method, p.URL+"/api/v1/"+path, strings.NewReader(body))
	nodetest.Must(p.T, err)
	r.Header.Set("Authorization", "Bearer "+p.token)
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	return r
}

func (p Program) Get(path string) Answer {
	p.T.Helper()
	return p.Do(http.DefaultClient, p.Ask(http.MethodGet, path, ""))
}

// News is an event received from a stream.
type News struct {
	ID     string
	Event  string
	Resync bool
	News   struct {
		Records *struct {
			Rows []records.Listed
			More int
		}
		Log *struct{ Rows []feed.LogLine }
	}
	HTML map[string]string
}

// Hear opens a stream and returns functions to read its next event and to close it. A closed stream
// keeps its slot until the node notices, so Hear retries until one is free.
func (p Program) Hear(path string, headers ...string) (next func() News, end func()) {
	p.T.Helper()
	res, err := http.DefaultClient.Do(p.Ask(http.MethodGet, path, "", headers...))
	nodetest.Must(p.T, err)
	for res.StatusCode == http.StatusServiceUnavailable {
		nodetest.Must(p.T, res.Body.Close())
		res, err = http.DefaultClient.Do(p.Ask(http.MethodGet, path, "", headers...))
		nodetest.Must(p.T, err)
	}
	if res.StatusCode != http.StatusOK || res.Header.Get("Content-Type") != "text/event-stream" {
		body, _ := io.ReadAll(res.Body)
		p.T.Fatalf("%s: %s\n%s", path, res.Status, body)
	}
	p.T.Cleanup(func() { _ = res.Body.Close() })
	lines := bufio.NewScanner(res.Body)
	lines.Buffer(nil, 1<<20)
	return func() (h News) {
		p.T.Helper()
		for lines.Scan() {
			name, value, _ := strings.Cut(lines.Text(), ": ")
			switch name {
			case "event":
				h.Event = value
			case "data":
				event := h.Event
				nodetest.Must(p.T, json.Unmarshal([]byte(value), &h))
				h.Event = event
			case "":
				if h.ID != "" {
					return h
				}
			}
		}
		p.T.Fatalf("%s ended: %v", path, lines.Err())
		return h
	}, func() { _ = res.Body.Close() }
}

// Fill stores the test records numbered [from, to) as the operator.
func (s *Site) Fill(kind string, from, to int) {
	s.T.Helper()
	c, err := localapi.Dial(s.T.Context(), s.Dir)
	nodetest.Must(s.T, err)
	defer c.Close()
	w, err := c.Writer(s.T.Context())
	nodetest.Must(s.T, err)
	_, err = w.Write(s.T.Context(), func(yield func(records.Input, error) bool) {
		for n := from; n < to && yield(records.Input{Kind: kind, Text: ledgertest.Minted(s.T, n, 1)}, nil); n++ {
		}
	}, true, func(o records.Outcome) error { return o.Err })
	nodetest.Must(s.T, err)
	nodetest.Must(s.T, w.Close())
}
