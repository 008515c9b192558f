package web

import (
	"cmp"
	"embed"
	"fmt"
	"html"
	"html/template"
	"io"
	"io/fs"
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"
	"sync"

	"golang.org/x/text/language"

	"pyvnode/node/access/users"
	"pyvnode/node/problem"
	"pyvnode/node/text/locale"
)

//go:embed templates/*.html texts/*.json
var commonFiles embed.FS // of every site

// templates are the pages of a site in one language: the layout, with each page's own templates in it. Each is parsed when
// it is first shown, so that a node starts quickly.
type templates struct {
	texts *texts
	pages map[string]func() (*template.Template, error) // by name
}

const (
	layoutName = "layout.html"
	layoutFile = "templates/" + layoutName
	paperFile  = "templates/" + paperLayout
	partsFile  = "templates/parts.html" // shared by several pages; each site can add its own
)

// readTemplates finds all templates, for one language.
func (s *Server) readTemplates(w *texts) (*templates, error) {
	all := &templates{texts: w, pages: map[string]func() (*template.Template, error){}}
	layout := sync.OnceValues(func() (*template.Template, error) { return s.parseLayout(w) })
	for _, from := range []fs.FS{commonFiles, s.site.Files} {
		files, err := fs.Glob(from, "templates/*.html")
		if err != nil {
			return nil, err
		}
		for _, file := range files {
			if file == layoutFile || file == paperFile || file == partsFile {
				continue
			}
			all.pages[strings.TrimSuffix(path.Base(file), ".html")] = sync.OnceValues(func() (*template.Template, error) {
				page, err := layout()
				if err == nil {
					page, err = page.Clone()
				}
				if err == nil {
					page, err = page.ParseFS(from, file)
				}
				if err != nil {
					return nil, fmt.Errorf("%s: %w", file, err)
				}
				return page, nil
			})
		}
	}
	return all, nil
}

// parseLayout parses the templates that all pages share.
func (s *Server) parseLayout(w *texts) (*template.Template, error) {
	layout, err := template.New(layoutName).Funcs(s.functions(w)).Funcs(s.site.Functions).Option("missingkey=error").ParseFS(commonFiles, layoutFile, paperFile, partsFile)
	if err != nil {
		return nil, err
	}
	if _, err := fs.Stat(s.site.Files, partsFile); err != nil {
		return layout, nil
	}
	return layout.ParseFS(s.site.Files, partsFile)
}

// page returns the templates of a page.
func (t *templates) page(name string) (*template.Template, error) {
	parsed, ok := t.pages[name]
	if !ok {
		return nil, fmt.Errorf("there is no page %q", name)
	}
	return parsed()
}

// render writes a page, or one of the templates that it defines.
func (t *templates) render(out io.Writer, page, part string, data any) error {
	of, err := t.page(page)
	if err != nil {
		return err
	}
	return of.ExecuteTemplate(out, part, data)
}

// RenderPart writes a part of a page: a template that the page defines.
func (s *Server) RenderPart(out io.Writer, lang, page, part string, data any) error {
	return s.templates[lang].render(out, page, part, data)
}

// HasPart reports whether a page defines the named template.
func (s *Server) HasPart(page, part string) bool {
	t, err := s.templates[s.site.Languages[0].String()].page(page)
	return err == nil && t.Lookup(part) != nil
}

// layout is what layout.html shows around a page.
type layout struct {
	Page      string // its name
	Language  string
	Direction string // of the language: ltr or rtl
	Network   string
	Party     string // that runs the node; empty if it has no name
	User      string // empty if nobody is logged in
	Menu      []menuLink
	Find      string         // path of the search form; empty for none
	Languages []languageLink // of the same page, if there are several
	Data      any            // of the page
}

type menuLink struct {
	Path, Text string
	Here       bool
}

// languageLink leads to the same page in another language.
type languageLink struct {
	Tag, Name, Direction, Path string
	Here                       bool
}

func (x *Exchange) layout(page string, data any) layout {
	s := x.server
	l := layout{Page: page, Language: x.Language, Direction: locale.Direction(language.Make(x.Language)), Network: s.o.Genesis.Name, Party: s.o.Genesis.Parties[s.o.Own], User: x.User.Name, Languages: x.languageLinks(), Data: data}
	if s.o.Unnamed {
		l.Network = "pyvnode"
	}
	if !x.LoggedIn() && !s.site.Public {
		return l
	}
	if x.LoggedIn() {
		l.Find = s.site.Find
	}
	section := cmp.Or(s.site.Sections[page], page)
	if !slices.ContainsFunc(s.site.Menu, func(m MenuEntry) bool { return m.Page == section }) { // such as a confirmation page
		for _, m := range s.site.Menu {
			if m.Path != "/" && strings.HasPrefix(x.URL.Path, m.Path) {
				section = m.Page
			}
		}
	}
	for _, m := range s.site.Menu {
		if m.Needs == 0 || x.HasRole(m.Needs|users.Admin) { // administrators can give themselves the role
			l.Menu = append(l.Menu, menuLink{Path: x.localizedPath(m.Path), Text: m.Page + ".title", Here: m.Page == section})
		}
	}
	return l
}

// severalLanguages reports whether the site has several languages. Then paths begin with the language.
func (s *Server) severalLanguages() bool { return len(s.site.Languages) > 1 }

// localizedPath returns the path of a page in the language of the exchange.
func (x *Exchange) localizedPath(path string) string {
	if !x.server.severalLanguages() {
		return path
	}
	return strings.TrimSuffix("/"+x.Language+path, "/")
}

// languageLinks returns links to the same page in all languages of the site, if there are several.
func (x *Exchange) languageLinks() (all []languageLink) {
	if !x.server.severalLanguages() || x.route == nil || !x.route.Localized {
		return nil
	}
	for _, tag := range x.server.site.Languages {
		lang := tag.String()
		all = append(all, languageLink{Tag: lang, Name: locale.Name(tag), Direction: locale.Direction(tag),
			Path: strings.TrimSuffix("/"+lang+x.URL.Path, "/"), Here: lang == x.Language})
	}
	return all
}

// functions returns the template functions of every site.
func (s *Server) functions(w *texts) template.FuncMap {
	all := w.functions()
	maps.Copy(all, template.FuncMap{
		"href":  s.Href,
		"asset": func(name string) string { return s.Href(s.assets.path(name)) },
		"hint": func(text string, do *problem.ToDo) template.HTML {
			return s.hint(text, do, string(w.htmlOrKey("layout.show-all")))
		},
		"party": func(value any) template.HTML { return partyText(s.o.Genesis.Parties, fmt.Sprint(value)) },
	})
	return all
}

// hint shows what to do, as a link if there is a page for it.
func (s *Server) hint(text string, do *problem.ToDo, showAll string) template.HTML {
	if text == "" {
		return ""
	}
	out := longText(Sentence(text), showAll)
	if page := s.taskPage(do); page != "" {
		return template.HTML(`<a href="`+html.EscapeString(s.Href(page))+`">`) + out + `</a>`
	}
	return out
}

// taskPage returns the path of a task's page, or "" if it has none or an argument is missing.
func (s *Server) taskPage(do *problem.ToDo) string {
	if do == nil {
		return ""
	}
	path, on := s.site.TaskPages[do.Task], do.On
	for {
		before, rest, found := strings.Cut(path, "{")
		if !found {
			return path
		}
		if len(on) == 0 || on[0] == "" {
			return ""
		}
		_, after, _ := strings.Cut(rest, "}")
		path, on = before+url.PathEscape(on[0])+after, on[1:]
	}
}
