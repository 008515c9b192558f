package web

import (
	"fmt"
	"log/slog"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/text/language"

	"pyvnode/ledger"
)

// publicServer returns the server of a public site with some routes.
func publicServer(t testing.TB, routes ...Route) *Server {
	t.Helper()
	o := Options{Listen: "127.0.0.1:0", Genesis: &ledger.Genesis{}, Log: slog.New(slog.DiscardHandler)}
	s, err := Listen(t.Context(), o, Site{Name: "public pages", Public: true, Languages: []language.Tag{language.English}, Routes: routes})
	must(t, err)
	t.Cleanup(func() { must(t, s.Shutdown()) })
	return s
}

func TestSharedResponseIsCachedForTwoSeconds(t *testing.T) {
	t.Parallel()
	var renders atomic.Int64
	s := publicServer(t, Route{Pattern: "GET /api/v1/n", Open: true, Shared: true, Handle: func(x *Exchange) error {
		return x.SendJSON(renders.Add(1))
	}})

	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		for _, step := range []struct {
			wait time.Duration
			want string
		}{
			{0, "1\n"},
			{2 * time.Second, "1\n"},
			{time.Millisecond, "2\n"},
			{2 * time.Second, "2\n"},
		} {
			time.Sleep(step.wait)
			if got := s.ask(http.MethodGet, "/api/v1/n", nil, nil).Body.String(); got != step.want {
				t.Errorf("after %v: rendering %q, want %q", time.Since(start), got, step.want)
			}
		}
	})
}

// TestShared checks that requests share a response, that errors pass through, and that the cache is
// bounded.
func TestShared(t *testing.T) {
	t.Parallel()
	var made atomic.Int64
	s := publicServer(t, Route{Pattern: "GET /api/v1/n/{n}", Open: true, Shared: true, Handle: func(x *Exchange) error {
		if x.PathValue("n") == "bad" {
			return &Refusal{Status: http.StatusNotFound, Text: "error.page"}
		}
		return x.SendJSON(made.Add(1))
	}})
	for range 10 {
		if a := s.ask(http.MethodGet, "/api/v1/n/1", nil, nil); a.Body.String() != "1\n" || a.Code != http.StatusOK {
			t.Fatalf("%d %q", a.Code, a.Body)
		}
	}
	for range 2 {
		if a := s.ask(http.MethodGet, "/api/v1/n/bad", nil, nil); a.Code != http.StatusNotFound {
			t.Errorf("an error is answered with %d", a.Code)
		}
	}
	for n := range 2 * maxShared {
		s.ask(http.MethodGet, fmt.Sprint("/api/v1/n/x", n), nil, nil)
	}
	if len(s.shared.byPath) > maxShared {
		t.Errorf("%d answers are remembered", len(s.shared.byPath))
	}
}
