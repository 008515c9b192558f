package scripttest

import (
	"io"
	"io/fs"
	"log/slog"
	"path"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/node/frontend/web"
)

// Templates parses every page of a site. Servers parse pages lazily, so an error would otherwise go
// unnoticed until the page is shown.
func Templates(t testing.TB, site web.Site) {
	t.Helper()
	site.Public = true // so it needs no users
	s, err := web.Listen(t.Context(), web.Options{Listen: "127.0.0.1:0", Genesis: new(ledger.Genesis), Log: slog.New(slog.DiscardHandler)}, site)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Shutdown() }()
	var pages []string
	for _, from := range site.Files {
		found, _ := fs.Glob(from, "templates/*.html") // the pattern is valid
		for _, file := range found {
			if slices.Contains(pages, file) {
				t.Errorf("two packages define %s", file)
			}
		}
		pages = append(pages, found...)
	}
	if len(pages) == 0 {
		t.Fatal("the site has no pages")
	}
	const missing = "no such part"
	for _, file := range pages {
		page := strings.TrimSuffix(path.Base(file), ".html")
		if strings.HasPrefix(page, "parts") {
			continue
		}
		if err := s.RenderPart(io.Discard, site.Languages[0].String(), page, missing, nil); err == nil || !strings.Contains(err.Error(), missing) {
			t.Error(err)
		}
	}
}
