package reach

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"pyvnode/node/base/settings"
)

func TestProxyAwaitsAPhone(t *testing.T) {
	t.Parallel()
	address, err := settings.ParseAddress("proxy:https://vote.example.org/")
	must(t, err)
	o := Options{Dir: t.TempDir(), Config: Config{Address: address, Listen: freeAddress(t).String()}}
	s := start(t, o)

	for _, c := range []struct {
		forwarded, client string
		awaits            bool
	}{
		{"", "127.0.0.1", true},
		{"nonsense", "127.0.0.1", true},
		{"198.51.100.1, 127.0.0.1", "127.0.0.1", true}, // the first hop is the client's own claim
		{"100.101.102.103", "100.101.102.103", true},   // inside the tailnet
		{"127.0.0.1, 198.51.100.7", "198.51.100.7", false},
	} {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+s.ProxyTarget(), nil)
		must(t, err)
		request.Header.Set("Accept", "text/html")
		request.Header.Set("X-Forwarded-For", c.forwarded)
		response, err := http.DefaultClient.Do(request)
		must(t, err)
		body, err := io.ReadAll(response.Body)
		must(t, errors.Join(err, response.Body.Close()))

		if awaits := s.Status().AwaitsPhone(); string(body) != "page for "+c.client || awaits != c.awaits {
			t.Errorf("forwarded for %q: %q, awaits a phone %v; want %s, %v", c.forwarded, body, awaits, c.client, c.awaits)
		}
	}

	s.Close()
	s = start(t, o)
	if s.Status().AwaitsPhone() {
		t.Error("a restart forgot the phone")
	}
	if !choose(t, s, "proxy:"+freeAddress(t).String()).AwaitsPhone() {
		t.Error("the phone counts for another address")
	}
	if _, err := s.Choose(t.Context(), "proxy:http://vote.localhost"); err == nil {
		t.Error("a proxy without HTTPS was accepted")
	}
}

func TestOnlyALocalProxyIsTrusted(t *testing.T) {
	t.Parallel()
	request := httptest.NewRequest(http.MethodGet, "/", nil)
	request.Header.Set("X-Forwarded-For", "198.51.100.7")
	var got string
	fromProxy(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { got = r.RemoteAddr })).ServeHTTP(nil, request)
	if got != request.RemoteAddr {
		t.Errorf("remote address = %s, want %s", got, request.RemoteAddr)
	}
}
