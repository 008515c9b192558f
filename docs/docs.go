// Package docs embeds the manual, and names its pages. Package manual renders them.
//
// This package is internal to pyvnode, and can change with every release.
package docs

import (
	"embed"
	"io/fs"
	"path"
	"strings"

	root "pyvnode"
)

//go:embed README.md */*.md */*/*.md images *.yml *.yaml design/verifier/*.py
var embedded embed.FS

// Files holds the pages in Markdown, their pictures, and the examples and programs that they offer. It
// also opens [ChangelogPage], but does not list it.
var Files fs.FS = withChangelog{}

type withChangelog struct{}

func (withChangelog) Open(name string) (fs.File, error) {
	if name == ChangelogPage {
		return root.Changelog.Open(name)
	}
	return embedded.Open(name)
}

const (
	// ContentsPage is the page that lists the others.
	ContentsPage = "README.md"
	// ContentsTopic is the topic of [ContentsPage].
	ContentsTopic = "manual"

	// ChangelogPage is the only page that is kept outside this directory, at the top of the repository.
	ChangelogPage = "CHANGELOG.md"
	// ChangelogTopic is the topic of [ChangelogPage].
	ChangelogTopic = "changelog"
)

// Pages returns the paths of all pages in [Files].
func Pages() []string {
	pages := []string{ContentsPage}
	for _, pattern := range []string{"*/*.md", "*/*/*.md"} {
		found, _ := fs.Glob(Files, pattern) // the pattern is valid
		pages = append(pages, found...)
	}
	return append(pages, ChangelogPage)
}

// Resolve returns the path in [Files] to which a relative link on a page leads. The path begins with
// "../" if the link leads to another part of the repository.
func Resolve(page, link string) string {
	from := path.Join("docs", path.Dir(page))
	if page == ChangelogPage {
		from = "."
	}

	file := path.Join(from, link)
	if inside, ok := strings.CutPrefix(file, "docs/"); ok || file == ChangelogPage {
		return inside
	}
	return path.Join("..", file)
}

// Topic returns the name by which users ask for a page: its path without the first directory and the
// extension, such as "install" or "spec/ballots". A README has the name of its directory.
func Topic(page string) string {
	switch page {
	case ContentsPage:
		return ContentsTopic
	case ChangelogPage:
		return ChangelogTopic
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
