package webtest

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode"

	"golang.org/x/net/html"

	"pyvnode/ledger/record"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/nodetest"
)

// CookieOf returns the session's cookie that a browser has for a site.
func (s *Site) CookieOf(c *http.Client) *http.Cookie {
	s.T.Helper()
	at, err := url.Parse(s.URL)
	nodetest.Must(s.T, err)
	id := s.Node.Status().ID.String()
	for _, one := range c.Jar.Cookies(at) {
		if strings.HasSuffix(one.Name, id[len(id)-16:]) {
			return one
		}
	}
	s.T.Fatal("no cookie")
	return nil
}

// Listens returns the console's listen address, regardless of its external URL.
func (s *Site) Listens() string {
	s.T.Helper()
	_, rest, ok := strings.Cut(s.Log.String(), "console listens")
	_, rest, _ = strings.Cut(rest, "at=")
	if !ok {
		s.T.Fatalf("the log does not say where the console listens:\n%s", s.Log)
	}
	return strings.Fields(rest)[0]
}

// WaysAround are path traversal attempts and near misses that no site may serve.
var WaysAround = []string{
	"//", "//evil.example.org/", "/./", "/assets/../login", "/assets/%2e%2e/login", "/assets/..%2flogin", "/assets/..%2f..%2f..%2fetc%2fpasswd",
	"/assets/", "/assets/style.css", "/login/", "/login%00", "/LOGIN", "/api/v1/../v1/status", "/api/", "/%2Fapi/v1/status", "/templates/layout.html",
}

// FindsNoWay requests each path verbatim and expects 404.
func (s *Site) FindsNoWay(c *http.Client, paths []string) {
	t := s.T
	t.Helper()
	for _, path := range paths {
		r, err := http.NewRequest(http.MethodGet, s.URL, nil)
		nodetest.Must(t, err)
		r.URL.Opaque = path
		if strings.HasPrefix(path, "//") {
			r.URL.Opaque = s.URL + path
		}
		if a := s.Do(c, r); a.StatusCode != http.StatusNotFound || a.Header.Get("Location") != "" {
			t.Errorf("%s: %s to %q", path, a.Status, a.Header.Get("Location"))
		}
	}
}

// Hostile are injection attempts for any field that others can write.
var Hostile = []string{
	`<script>alert(1)</script>`, `"><img src=x onerror=alert(2)>`, `' onmouseover='alert(3)`, `javascript:alert(4)`, `{{.}}</title><svg onload=alert(5)>`,
	"paid \u202e001\u202c \u2066x", "zero\u200bwidth\ufeff", "line\nbreak\x00\x1b[2J", "=1+1", strings.Repeat("long <b>", 1000),
}

// PutHostile stores records with hostile text in every free-form field.
func (s *Site) PutHostile() {
	s.T.Helper()
	var lines bytes.Buffer
	for i, text := range Hostile {
		inner := new(record.Dict).Set(record.Text(text), record.Text(text))
		payload := new(record.Dict).Set(record.Text("name"), record.Text(text)).Set(record.Text(text), inner)
		r, err := record.New(payload, time.Unix(1795310564+int64(i), 0), rand.Reader)
		nodetest.Must(s.T, err)
		nodetest.Must(s.T, (record.Minter{Strength: 1, Workers: 1}).Mint(s.T.Context(), r))
		line, err := json.Marshal(r)
		nodetest.Must(s.T, err)
		lines.Write(line)
		lines.WriteByte('\n')
	}
	c, err := localapi.Dial(s.T.Context(), s.Dir)
	nodetest.Must(s.T, err)
	defer c.Close()
	w, err := c.Writer(s.T.Context())
	nodetest.Must(s.T, err)
	sum, err := w.Write(s.T.Context(), records.Lines(&lines, "vote"), false, func(records.Outcome) error { return nil })
	if err := errors.Join(err, w.Close()); err != nil || sum.Stored != len(Hostile) {
		s.T.Fatalf("%+v, %v", sum, err)
	}
}

// CheckHeaders checks a response's security and caching headers.
func CheckHeaders(t testing.TB, a Answer, cache string) {
	t.Helper()
	for name, want := range map[string]string{
		"Content-Security-Policy": "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; form-action 'self'; " +
			"frame-ancestors 'none'; base-uri 'none'; require-trusted-types-for 'script'",
		"X-Frame-Options": "DENY", "X-Content-Type-Options": "nosniff", "Referrer-Policy": "same-origin", "Cross-Origin-Opener-Policy": "same-origin",
		"Cache-Control": cache,
	} {
		if got := a.Header.Get(name); got != want {
			t.Errorf("%s %s: %s is %q", a.Request.Method, a.Request.URL.Path, name, got)
		}
	}
}

// CheckPage checks that a page shows no sign of injection, and returns the targets of its <a> elements
// without their fragments, except for links to the manual. It fails the test for:
//
//   - an invisible character, such as U+202E;
//   - an event handler or inline style, such as <p onclick=…>;
//   - a URL that may leave the site, such as href="//example.org/";
//   - an inline script, or the image that [Hostile] tries to inject;
//   - markup in the title, which a browser would show as text.
func CheckPage(t testing.TB, path, text string) (links []string) {
	t.Helper()
	for _, r := range text {
		if isHidden(r) {
			t.Errorf("%s has a hidden %U", path, r)
		}
	}

	doc, err := html.Parse(strings.NewReader(text))
	nodetest.Must(t, err)
	for n := range doc.Descendants() {
		if n.Type != html.ElementNode {
			continue
		}
		attributes := checkAttributes(t, path, n)
		if isInjected(n, attributes["src"]) {
			t.Errorf("%s: <%s> is not ours", path, n.Data)
		}
		if n.Data == "title" && n.FirstChild != nil && strings.Contains(n.FirstChild.Data, "<bdi") {
			t.Errorf("%s is called %q", path, n.FirstChild.Data)
		}
		link, _, _ := strings.Cut(attributes["href"], "#")
		if n.Data == "a" && link != "" && !strings.HasPrefix(link, "/help/") {
			links = append(links, link)
		}
	}
	return links
}

// isHidden reports whether r is a formatting character, or a control character other than a newline.
func isHidden(r rune) bool {
	return unicode.Is(unicode.Cf, r) || (unicode.IsControl(r) && r != '\n')
}

// checkAttributes checks that no attribute of an element holds code or an external URL. It returns
// the attributes by name.
func checkAttributes(t testing.TB, path string, n *html.Node) map[string]string {
	t.Helper()
	attributes := map[string]string{}
	for _, a := range n.Attr {
		attributes[a.Key] = a.Val
		if strings.HasPrefix(a.Key, "on") || a.Key == "style" {
			t.Errorf("%s: <%s> has %s=%q", path, n.Data, a.Key, a.Val)
		}
		holdsURL := a.Key == "href" || a.Key == "src" || a.Key == "action"
		if holdsURL && !staysOnSite(a.Val) {
			t.Errorf("%s: <%s> leads to %q", path, n.Data, a.Val)
		}
	}
	return attributes
}

// staysOnSite reports whether a URL is a fragment, or an absolute path without a host.
func staysOnSite(target string) bool {
	isPath := strings.HasPrefix(target, "/") && !strings.HasPrefix(target, "//")
	return isPath || strings.HasPrefix(target, "#")
}

// isInjected reports whether an element with the given src attribute cannot come from a template.
func isInjected(n *html.Node, src string) bool {
	const hostileSource = "x" // The image in Hostile has this source.
	switch n.Data {
	case "script":
		isInline := src == "" || n.FirstChild != nil
		return isInline || src == hostileSource
	case "img", "svg":
		return src == hostileSource
	}
	return false
}

// OtherHosts are Host headers that a node must reject.
var OtherHosts = []string{"evil.example.org", "evil.example.org:4780", "127.0.0.1.evil.example.org", "localhost.evil.example.org", "192.0.2.1", "[2001:db8::1]:80", "xnorth.example.org"}

// CheckWritten fails if a page shows an unlocalized date or amount. The page's user-written text
// must not resemble one.
func CheckWritten(t testing.TB, path, page string) {
	t.Helper()
	doc, err := html.Parse(strings.NewReader(page))
	if err != nil {
		t.Fatal(err)
	}
	raw := regexp.MustCompile(`\d{4}-\d\d-\d\d|\b\d{4,}\.\d\d\b`)
	for n := range doc.Descendants() {
		if n.Type == html.TextNode && raw.MatchString(n.Data) && n.Parent.Data != "textarea" {
			t.Errorf("%s shows %q", path, strings.TrimSpace(n.Data))
		}
	}
}
