package manual

import (
	"bytes"
	"encoding/json"
	"net/url"
	"path"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/net/html"

	"pyvnode/node/frontend/manual/search"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestLinksResolve follows every link, picture and search result of the real site.
func TestLinksResolve(t *testing.T) {
	t.Parallel()
	site, err := Site()
	must(t, err)

	exists := map[string]bool{}    // files, and files with an anchor
	links := map[string][]string{} // by file
	for name, content := range site {
		exists[name] = true
		if path.Ext(name) != ".html" {
			continue
		}

		root, err := html.Parse(bytes.NewReader(content))
		must(t, err)
		for element := range root.Descendants() {
			for _, attribute := range element.Attr {
				switch attribute.Key {
				case "id":
					if exists[name+"#"+attribute.Val] {
						t.Errorf("%s has the ID %q twice", name, attribute.Val)
					}
					exists[name+"#"+attribute.Val] = true
				case "href", "src", "action":
					links[name] = append(links[name], attribute.Val)
				case "style":
					t.Errorf("%s has an inline style, which the console forbids", name)
				}
			}
		}
	}
	for _, s := range searchIndex(t, site).Sections {
		links[searchPage] = append(links[searchPage], s.URL)
	}

	for name, targets := range links {
		for _, target := range targets {
			u, err := url.Parse(target)
			must(t, err)
			file := name
			if u.Path != "" {
				file = path.Join(path.Dir(name), u.Path)
			}
			if !u.IsAbs() && !exists[strings.TrimSuffix(file+"#"+u.Fragment, "#")] {
				t.Errorf("%s links to %s, which the site lacks", name, target)
			}
		}
	}
	if !slices.Contains(links["index.html"], "guides/install.html") {
		t.Errorf("the contents link only to %q", links["index.html"])
	}
}

func searchIndex(t *testing.T, site map[string][]byte) (index *search.Index) {
	t.Helper()
	_, value, _ := bytes.Cut(site[indexScript], []byte("="))
	must(t, json.NewDecoder(bytes.NewReader(value)).Decode(&index))
	return index
}

// sampleFiles returns a manual whose only page, guides/sample.md, has the given text.
func sampleFiles(markdown string) fstest.MapFS {
	return fstest.MapFS{
		"README.md":        {Data: []byte("# Manual\n\n## Start\n\n* [Sample](guides/sample.md): an example\n")},
		"guides/sample.md": {Data: []byte(markdown)},
		"alerts.yml":       {},
	}
}

func TestRender(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ markdown, want string }{
		"inline HTML":      {"a <img src=x onerror=y> b", "<p>a &lt;img src=x onerror=y&gt; b</p>"},
		"HTML block":       {"<script>\nx()\n</script>", "<code>&lt;script&gt;\nx()\n&lt;/script&gt;"},
		"HTML in a title":  {"# <b>", "<title>&lt;b&gt; · pyvnode</title>"},
		"comment":          {"a\n\n<!-- generated -->\n\nb", "<p>a</p>\n<p>b</p>"},
		"script link":      {"[a](javascript:x)", `<a href="">a</a>`},
		"link to a page":   {"[a](../README.md#start)", `<a href="../index.html#start">a</a>`},
		"link to a file":   {"[a](../alerts.yml)", `<a href="../alerts.yml">a</a>`},
		"link to source":   {"[`a`](../../node/a.go)", "<p><code>a</code> (node/a.go in the source code)</p>"},
		"repeated heading": {"## A `b`?\n## A b", `<h2 id="a-b">A <code>b</code>?</h2>` + "\n" + `<h2 id="a-b-1">`},
		"aligned column":   {"| a |\n| -: |\n| 1 |", `<td align="right">1</td>`},
		"contents":         {"a", `<details open><summary>Start</summary>` + "\n" + `<a href="../guides/sample.html" aria-current="page">`},
	} {
		site, err := render(sampleFiles(c.markdown), []string{"guides/sample.md"})
		must(t, err)
		if got := string(site["guides/sample.html"]); !strings.Contains(got, c.want) {
			t.Errorf("%s: the page lacks %q:\n%s", name, c.want, got)
		}
	}
}

func TestSearchIndexHasSections(t *testing.T) {
	t.Parallel()
	files := sampleFiles("# Title\n\nOne\n**two**\\*.\n\n## Part\n\n| a | b |\n| - | - |\n| c | d |\n\n    code\n")
	site, err := render(files, []string{"guides/sample.md"})
	must(t, err)

	want := []search.Section{
		{URL: "guides/sample.html#title", Page: "Title", Heading: "Title", Passages: []string{"One two*."}},
		{URL: "guides/sample.html#part", Page: "Title", Heading: "Part", Passages: []string{"c – d", "code"}},
	}
	if got := searchIndex(t, site).Sections; !reflect.DeepEqual(got, want) {
		t.Errorf("sections = %q, want %q", got, want)
	}
}

func TestChangelogIsAPage(t *testing.T) {
	t.Parallel()
	site, err := Site()
	must(t, err)

	for file, link := range map[string]string{
		"changelog.html":           `href="operating/upgrading.html"`,
		"operating/upgrading.html": `href="../changelog.html#`,
	} {
		if !strings.Contains(string(site[file]), link) {
			t.Errorf("%s lacks %s", file, link)
		}
	}
}
