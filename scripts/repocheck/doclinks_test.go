package repocheck

import (
	"os"
	"path"
	"regexp"
	"strings"
	"testing"

	"pyvnode/docs"
)

// TestLinks checks the links in the documents, and the paths under docs/ that any source file names.
func TestLinks(t *testing.T) {
	t.Parallel()
	texts := repositoryTexts(t)
	heading := regexp.MustCompile(`(?m)^#+ (.*)$`)
	explicitAnchor := regexp.MustCompile(`<a id="([^"]+)">`)
	anchors := map[string]bool{}
	for file, text := range texts {
		if path.Ext(file) == ".md" {
			for _, match := range heading.FindAllStringSubmatch(text, -1) {
				anchors[file+"#"+docs.Anchor(match[1])] = true
			}
			for _, match := range explicitAnchor.FindAllStringSubmatch(text, -1) {
				anchors[file+"#"+match[1]] = true
			}
		}
	}

	linked := map[[2]string]bool{}
	check := func(from, target, fragment string) {
		linked[[2]string{from, target}] = true
		if _, err := os.Stat(repositoryRoot + target); err != nil {
			t.Errorf("%s refers to %s, which does not exist", from, target)
		} else if fragment != "" && !anchors[target+fragment] {
			t.Errorf("%s refers to %s%s, which is not a heading", from, target, fragment)
		}
	}

	link := regexp.MustCompile(`\]\(([^):#\s]*)(#[^)\s]*)?\)`)
	docsPath := regexp.MustCompile(`(docs/[\w./-]*\w)(#[\w-]+)?`)
	for file, text := range texts {
		for _, match := range docsPath.FindAllStringSubmatch(text, -1) {
			check(file, match[1], match[2])
		}
		if path.Ext(file) != ".md" {
			continue
		}
		for _, match := range link.FindAllStringSubmatch(text, -1) {
			target := file
			if match[1] != "" {
				target = path.Join(path.Dir(file), match[1])
			}
			check(file, target, match[2])
		}
	}

	for file := range texts {
		if isPage, _ := path.Match("docs/*/*.md", file); isPage && !linked[[2]string{"docs/README.md", file}] {
			t.Errorf("docs/README.md does not list %s", file)
		}
	}
}

// TestSourcePaths checks that the source files and directories that the documents name exist.
func TestSourcePaths(t *testing.T) {
	t.Parallel()
	inDataDir := map[string]bool{"ledger/acknowledged": true, "ledger/cache/": true, "legacy/keys/": true, "legacy/payload/": true, "legacy/private/": true}
	sourcePath := regexp.MustCompile("`((?:cmd|ledger|legacy|node|p2p|scripts)/[a-z][a-z0-9_/]*(?:\\.go)?)`")
	for file, text := range repositoryTexts(t) {
		if path.Ext(file) != ".md" || strings.Contains(file, "/testdata/") {
			continue
		}
		for _, match := range sourcePath.FindAllStringSubmatch(text, -1) {
			if _, err := os.Stat(repositoryRoot + match[1]); err != nil && !inDataDir[match[1]] {
				t.Errorf("%s names %s, which does not exist", file, match[1])
			}
		}
	}
}
