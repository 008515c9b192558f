package settings_test

import (
	"strings"
	"testing"

	"pyvnode/node/base/settings"
)

func TestParseAddress(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"off": "", "lan": "lan", "via:Oak Party": "via:Oak Party",
		" Vote.Example.org. ": "https://vote.example.org", "https://vote.example.org:443/": "https://vote.example.org",
		"wähl.example": "https://xn--whl-qla.example", "203.0.113.5": "https://203.0.113.5", "2001:db8::1": "https://[2001:db8::1]",
		"vote.example.org:8443": "https://vote.example.org:8443", "http://192.168.1.5": "http://192.168.1.5:4782",
		"http://192.168.1.5:80": "http://192.168.1.5:80",
	} {
		a, err := settings.ParseAddress(text)
		if err != nil || a.String() != want {
			t.Errorf("ParseAddress(%q) = %q, %v; want %q", text, a, err, want)
		}
		if again, err := settings.ParseAddress(a.String()); err != nil || again.String() != want {
			t.Errorf("%q is read back as %q, %v", a, again, err)
		}
	}
	for _, text := range []string{
		"via:", "ftp://example.org", "example.org/vote", "example.org?x", "user@example.org", "two words", "*.example.org", "a..example",
		"0.0.0.0", "example.org:0", "example.org:70000", "https://", "https://:443", "https://[fe80::1%25eth0]", strings.Repeat("a", 400),
	} {
		if a, err := settings.ParseAddress(text); err == nil {
			t.Errorf("%q is accepted as %q", text, a)
		}
	}
}
