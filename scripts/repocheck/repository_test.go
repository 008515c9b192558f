package repocheck

import (
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
)

const (
	repositoryRoot = "../../"
	scriptsDir     = "cmd/pyvnode/e2e/testdata/script/"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func readText(t *testing.T, file string) string {
	t.Helper()
	raw, err := os.ReadFile(file)
	must(t, err)
	return string(raw)
}

// repositoryTexts returns the repository's source files, scripts and documents by path.
func repositoryTexts(t *testing.T) map[string]string {
	t.Helper()
	skipped := []string{".git", "bin", "dist", "node_modules", ".mypy_cache", ".ruff_cache"}
	extensions := []string{"", ".go", ".html", ".js", ".json", ".md", ".mjs", ".py", ".sh", ".txt", ".txtar", ".yaml", ".yml"}
	texts := map[string]string{}
	err := fs.WalkDir(os.DirFS(repositoryRoot), ".", func(file string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && slices.Contains(skipped, d.Name()):
			return fs.SkipDir
		case d.IsDir() && strings.Contains(file, "/testdata/releases/"): // recorded from earlier releases
			return fs.SkipDir
		case d.Type().IsRegular() && slices.Contains(extensions, path.Ext(file)):
			if text := readText(t, repositoryRoot+file); !strings.Contains(text, "\x00") {
				texts[file] = text
			}
		}
		return nil
	})
	if err != nil || texts["docs/README.md"] == "" {
		t.Fatalf("cannot read the documents: %v", err)
	}
	return texts
}
