package main

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"pyvnode/node/base/text/locale/localetest"
)

const repositoryRoot = "../../../.."

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestLanguages(t *testing.T) {
	here := os.DirFS(".")
	localetest.Complete(t, localetest.Messages(t, here, "texts/*.en.json"), here)
}

// TestTextsExist checks the keys that the page names, and the outcomes and stages of the Go count.
func TestTextsExist(t *testing.T) {
	source, err := assemble(os.DirFS(".."), nil, nil)
	must(t, err)
	for _, name := range []string{"inspect.go", "report.go"} {
		raw, err := os.ReadFile(filepath.Join(repositoryRoot, "ledger/recount/inspect", name))
		must(t, err)
		source = append(source, raw...)
	}

	english := localetest.Messages(t, os.DirFS("."), "texts/*.en.json")
	uses := regexp.MustCompile(`(?:(?:say|Refusal|progress)\('|data-say="|(?:Outcome|Stage) = ")([a-z-]+)['"]`).FindAllSubmatch(source, -1)
	for _, use := range uses {
		if key := string(use[1]); english["page."+key] == nil && english["page.votes-"+key] == nil {
			t.Errorf("there is no text for %q", key)
		}
	}
	if len(uses) < len(english)/2 {
		t.Errorf("found only %d uses of %d texts", len(uses), len(english))
	}
}

// TestPageIsSmallAndReproducible builds the page here, and again in another directory with other
// settings of Go.
func TestPageIsSmallAndReproducible(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	page, err := build(repositoryRoot)
	must(t, err)
	if len(page) >= 5_000_000 {
		t.Errorf("the page has %d bytes", len(page))
	}

	elsewhere := t.TempDir()
	for _, dir := range []string{"ledger", "node/frontend/web"} {
		must(t, os.CopyFS(filepath.Join(elsewhere, dir), os.DirFS(filepath.Join(repositoryRoot, dir))))
	}
	for _, name := range []string{"go.mod", "go.sum"} {
		raw, err := os.ReadFile(filepath.Join(repositoryRoot, name))
		must(t, err)
		must(t, os.WriteFile(filepath.Join(elsewhere, name), raw, 0o600))
	}
	t.Setenv("GOFLAGS", "-tags=other")
	t.Setenv("GOOS", "windows")

	again, err := build(elsewhere)
	must(t, err)
	if !bytes.Equal(page, again) {
		t.Error("the second build differs")
	}
}
