package console

import (
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pyvnode/docs"
	"pyvnode/node/frontend/console/books"
	"pyvnode/node/frontend/manual"
	"pyvnode/node/services/mail"
)

func TestEveryPageHasHelp(t *testing.T) {
	t.Parallel()
	var pages []string
	for _, from := range append([]fs.FS{os.DirFS("../web")}, files...) {
		templates, err := fs.Glob(from, "templates/*.html")
		must(t, err)
		for _, file := range templates {
			source, err := fs.ReadFile(from, file)
			must(t, err)
			if strings.Contains(string(source), `define "main"`) {
				pages = append(pages, strings.TrimSuffix(path.Base(file), ".html"))
			}
		}
	}
	for _, page := range pages {
		if helpSections[page] == "" {
			t.Errorf("helpSections lacks the page %q", page)
		}
	}

	site, err := manual.Site()
	must(t, err)
	for key, section := range helpSections {
		page, _, _ := strings.Cut(key, ":")
		if !slices.Contains(pages, page) {
			t.Errorf("helpSections lists %q, which is no page", page)
		}

		topic, anchor, _ := strings.Cut(section, "#")
		file, ok := docs.Find(topic)
		hasAnchor := anchor == "" || strings.Contains(string(site[manual.SitePath(file)]), ` id="`+anchor+`"`)
		if !ok || !hasAnchor {
			t.Errorf("the page %q links to %s, which the manual lacks", key, section)
		}
	}
}

// TestNoVariantFallsBack lists the forms, reports, mailings and confirmations whose Help link would open
// the general section of their page.
func TestNoVariantFallsBack(t *testing.T) {
	t.Parallel()
	variants := slices.Concat(books.Variants(), stepVariants(t))
	for _, kind := range []mail.Kind{mail.Card, mail.Reminder, mail.Result, mail.Acknowledgement, mail.Statement} {
		variants = append(variants, "mailing:"+string(kind))
	}

	for _, variant := range variants {
		if helpSections[variant] == "" {
			t.Errorf("helpSections lacks %q", variant)
		}
	}
}

// stepVariants finds the headings of confirmations in the console's source: the keys that are assigned
// to [site.Step.Do], or listed in a table of steps.
func stepVariants(t *testing.T) (variants []string) {
	heading := regexp.MustCompile(`(?:\bDo: +|\.Do(?:, [\w.]+)? = |election\.Action\w+: +)"([a-z]+\.[a-z-]+)"`)

	sources, err := fs.Glob(os.DirFS("."), "*/*.go")
	must(t, err)
	for _, file := range sources {
		source, err := os.ReadFile(file)
		must(t, err)
		if strings.HasSuffix(file, "_test.go") || !strings.Contains(string(source), "site.Step") {
			continue
		}
		for _, match := range heading.FindAllStringSubmatch(string(source), -1) {
			variants = append(variants, "step:"+match[1])
		}
	}

	if len(variants) == 0 {
		t.Fatal("the pattern finds no confirmation")
	}
	return variants
}

func TestHelpNeedsNoLogin(t *testing.T) {
	t.Parallel()
	s := listen(t, Options{Node: &auditedNode{}})

	for target, mediaType := range map[string]string{
		"/help/guides/install.html":       "text/html",
		"/help/assets/index.js":           "text/javascript",
		"/help/images/ballot-phases.svg":  "image/svg+xml",
		"/help/design/verifier/verify.py": "text/plain",
	} {
		got := s.ask(http.MethodGet, target, nil, nil)
		hasPolicy := got.Header().Get("Content-Security-Policy") != ""
		if got.Code != http.StatusOK || !strings.HasPrefix(got.Header().Get("Content-Type"), mediaType) || !hasPolicy {
			t.Errorf("%s: status %d, headers %v; want %s with a security policy", target, got.Code, got.Header(), mediaType)
		}
	}

	for target, want := range map[string]string{
		"/help":              "/help/index.html",
		"/help/":             "/help/index.html",
		"/help/changelog":    "/help/changelog.html",
		"/help/install":      "/help/guides/install.html",
		"/help/spec/ballots": "/help/design/spec/ballots.html",
	} {
		if got := s.ask(http.MethodGet, target, nil, nil).Header().Get("Location"); got != want {
			t.Errorf("%s redirects to %q, want %q", target, got, want)
		}
	}

	if page := s.ask(http.MethodGet, "/login", nil, nil).Body.String(); !strings.Contains(page, `href="/help/`+helpSections["login"]+`"`) {
		t.Errorf("the login page has no Help link:\n%s", page)
	}
}

func TestHelpServesOnlyTheManual(t *testing.T) {
	t.Parallel()
	s := listen(t, Options{Node: &auditedNode{}})
	for _, name := range []string{"guides", "docs.go", "README.md", "../go.mod", "%2e%2e/go.mod", "..%2fgo.mod", `..%5cgo.mod`, "/etc/passwd"} {
		if code := s.ask(http.MethodGet, "/help/"+name, nil, nil).Code; code != http.StatusNotFound {
			t.Errorf("/help/%s: status %d, want 404", name, code)
		}
	}

	r := httptest.NewRequest(http.MethodGet, "http://elsewhere.example/help/index.html", nil)
	r.RemoteAddr = "127.0.0.1:1"
	w := httptest.NewRecorder()
	s.ServeHTTP(w, r)
	if w.Code != http.StatusMisdirectedRequest {
		t.Errorf("another host: status %d, want 421", w.Code)
	}
}
