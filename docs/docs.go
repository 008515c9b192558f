// Package docs embeds the manual, and names its pages. Package manual renders them.
//
// This package is internal to pyvnode, and can change with every release.
package docs

import (
	"embed"
	"io/fs"
	"path"
	"strings"
)

// Files holds the pages in Markdown, their pictures, and the examples and programs that they offer.
//
//go:embed README.md */*.md */*/*.md images *.yml *.yaml design/verifier/*.py
var Files embed.FS

const (
	// ContentsPage is the page that lists the others.
	ContentsPage = "README.md"
	// ContentsTopic is the topic of [ContentsPage].
	ContentsTopic = "manual"
)

// Pages returns the paths of all pages in [Files].
func Pages() []string {
	pages := []string{ContentsPage}
	for _, pattern := range []string{"*/*.md", "*/*/*.md"} {
		found, _ := fs.Glob(Files, pattern) // the pattern is valid
		pages = append(pages, found...)
	}
	return pages
}

// Topic returns the name by which users ask for a page: its path without the first directory and the
// extension, such as "install" or "spec/ballots". A README has the name of its directory.
func Topic(page string) string {
	if page == ContentsPage {
		return ContentsTopic
	}
	_, name, _ := strings.Cut(page, "/")
	if path.Base(name) == "README.md" {
		return path.Dir(name)
	}
	return strings.TrimSuffix(name, ".md")
}

// Find returns the page of a topic.
func Find(topic string) (page string, ok bool) {
	for _, page := range Pages() {
		if Topic(page) == topic {
			return page, true
		}
	}
	return "", false
}
