package scripttest

import (
	"io"
	"io/fs"
	"log/slog"
	"path"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/node/web"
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
	pages, err := fs.Glob(site.Files, "templates/*.html")
	if err != nil || len(pages) == 0 {
		t.Fatalf("no pages: %v", err)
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
