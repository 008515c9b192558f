package manual

import (
	"bytes"
	"embed"
	"fmt"
	"html/template"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/yuin/goldmark/ast"

	"pyvnode/docs"
)

var (
	//go:embed layout.html
	layoutSource string

	//go:embed assets
	assets embed.FS
)

// Site returns the files of the web site by their paths. The first call renders them, and callers must
// not modify them.
var Site = sync.OnceValues(func() (map[string][]byte, error) { return render(docs.Files, docs.Pages()) })

// SitePath returns where a file of package docs is in the site.
func SitePath(file string) string {
	if file == docs.ChangelogPage {
		return docs.ChangelogTopic + ".html"
	}
	if path.Base(file) == "README.md" {
		return path.Join(path.Dir(file), "index.html")
	}
	if name, ok := strings.CutSuffix(file, ".md"); ok {
		return name + ".html"
	}
	return file
}

const searchPage = "search.html"

// view is the data of layout.html.
type view struct {
	Path     string // of the page in the site
	Title    string
	Body     template.HTML // empty on the search page
	Outline  []entry
	Contents []part
}

// Root returns the relative path from the page to the top of the site.
func (v view) Root() string { return rootOf(v.Path) }

func rootOf(file string) string { return strings.Repeat("../", strings.Count(file, "/")) }

// part is a heading of the contents, with the pages under it.
type part struct {
	Title string
	Pages []entry
}

// Has reports whether the part lists a page of the site.
func (p part) Has(sitePath string) bool {
	return slices.ContainsFunc(p.Pages, func(e entry) bool { return e.Target == sitePath })
}

// entry is a link to a page or a heading.
type entry struct{ Title, Target string }

// render returns the site for the named pages. It also has all files that are not Markdown.
func render(files fs.FS, names []string) (map[string][]byte, error) {
	site := map[string][]byte{}
	for _, from := range []fs.FS{files, assets} {
		if err := copyFiles(site, from); err != nil {
			return nil, fmt.Errorf("copy the files of the manual: %w", err)
		}
	}

	contentsPage, err := readPage(files, docs.ContentsPage)
	if err != nil {
		return nil, err
	}
	contents := contentsPage.parts()

	pages, err := readPages(files, names)
	if err != nil {
		return nil, err
	}
	index, err := buildIndex(pages)
	if err != nil {
		return nil, err
	}

	views := []view{{Path: searchPage, Title: "Search"}}
	for _, p := range pages {
		body, err := p.html()
		if err != nil {
			return nil, fmt.Errorf("render %s: %w", p.path, err)
		}
		views = append(views, view{Path: SitePath(p.path), Title: p.title(), Body: body, Outline: p.outline()})
	}

	layout, err := template.New("layout").Parse(layoutSource)
	if err != nil {
		return nil, err
	}
	for _, v := range views {
		v.Contents = contents
		var out bytes.Buffer
		if err := layout.Execute(&out, v); err != nil {
			return nil, fmt.Errorf("render %s: %w", v.Path, err)
		}
		site[v.Path] = out.Bytes()
	}

	site[indexScript], err = encodeIndex(index)
	return site, err
}

// copyFiles adds all files except Markdown to a site.
func copyFiles(site map[string][]byte, from fs.FS) error {
	return fs.WalkDir(from, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || path.Ext(name) == ".md" {
			return err
		}
		site[name], err = fs.ReadFile(from, name)
		return err
	})
}

// parts returns the parts that the contents page lists: each heading, with the links that follow it.
func (p *page) parts() (parts []part) {
	for block := p.root.FirstChild(); block != nil; block = block.NextSibling() {
		if heading, ok := block.(*ast.Heading); ok && heading.Level == 2 {
			parts = append(parts, part{Title: p.plainText(heading)})
		}
		if len(parts) == 0 {
			continue
		}

		last := &parts[len(parts)-1]
		for _, link := range descendants[*ast.Link](block) {
			if file := p.target(link); file != "" {
				last.Pages = append(last.Pages, entry{p.plainText(link), SitePath(file)})
			}
		}
	}
	return parts
}

// outline returns links to the page's main headings.
func (p *page) outline() (entries []entry) {
	for _, heading := range descendants[*ast.Heading](p.root) {
		if heading.Level == 2 {
			entries = append(entries, entry{p.plainText(heading), "#" + anchorOf(heading)})
		}
	}
	return entries
}

// html renders the page. It first changes the page's links to lead to the files of the site.
func (p *page) html() (template.HTML, error) {
	for _, link := range descendants[*ast.Link](p.root) {
		if file := p.target(link); file != "" {
			_, anchor, hasAnchor := strings.Cut(string(link.Destination), "#")
			link.Destination = []byte(rootOf(p.path) + SitePath(file))
			if hasAnchor {
				link.Destination = append(link.Destination, "#"+anchor...)
			}
		}
	}

	var out strings.Builder
	if err := newMarkdown().Renderer().Render(&out, p.source, p.root); err != nil {
		return "", err
	}

	// Tables and code scroll inside a box, which a keyboard must be able to focus.
	boxes := strings.NewReplacer(
		"<table>", `<div class="table" tabindex="0"><table>`,
		"</table>", "</table></div>",
		"<pre>", `<pre tabindex="0">`,
	)
	return template.HTML(boxes.Replace(out.String())), nil
}
