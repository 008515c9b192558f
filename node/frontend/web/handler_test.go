package web

import (
	"net/http"
	"testing"
)

func TestLinkTo(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ visited, site, want string }{
		{"192.168.1.5:4782", "http://localhost:4781", "http://192.168.1.5:4781"},
		{"[fd00::5]:4782", "http://localhost:4781", "http://[fd00::5]:4781"},
		{"anything.localhost:4782", "http://localhost:4781", "http://localhost:4781"},
		{"192.168.1.5:4782", "http://127.0.0.1:4781", ""},
		{"127.0.0.1:4782", "http://127.0.0.1:4781", "http://127.0.0.1:4781"},
		{"vote.example.org", "https://results.example.org", "https://results.example.org"},
		{"vote.example.org", "", ""},
	} {
		x := &Exchange{Request: &http.Request{Host: c.visited}}
		if got := x.LinkTo(c.site); got != c.want {
			t.Errorf("a visitor of %s is sent to %q for %q, want %q", c.visited, got, c.site, c.want)
		}
	}
}
