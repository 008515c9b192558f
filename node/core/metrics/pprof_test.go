package metrics

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestProfilesAreOffByDefaultAndOnLoopbackOnly(t *testing.T) {
	s, err := Listen("127.0.0.1:0", New("test"), func() error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	defer s.l.Close()

	check := func(client, url string, want int) {
		t.Helper()
		r := httptest.NewRequest(http.MethodGet, url, nil)
		r.RemoteAddr = client
		w := httptest.NewRecorder()
		s.server.Handler.ServeHTTP(w, r)
		if w.Code != want {
			t.Errorf("%s from %s: status %d, want %d", url, client, w.Code, want)
		}
	}
	check("127.0.0.1:1", "http://127.0.0.1:9471/debug/pprof/heap", http.StatusNotFound)

	s.EnableProfiles()
	check("127.0.0.1:1", "http://127.0.0.1:9471/debug/pprof/heap", http.StatusOK)
	check("[::1]:1", "http://localhost:9471/debug/pprof/goroutine", http.StatusOK)
	check("127.0.0.1:1", "http://127.0.0.1:9471/debug/pprof/cmdline", http.StatusNotFound)
	for _, profile := range []string{"heap", "profile", "trace"} {
		check("192.0.2.1:1", "http://127.0.0.1:9471/debug/pprof/"+profile, http.StatusForbidden)
		check("127.0.0.1:1", "http://example.org:9471/debug/pprof/"+profile, http.StatusForbidden)
	}
}
