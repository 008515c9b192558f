package web

import (
	"embed"
	"errors"
	"fmt"
	"html"
	"html/template"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	"net/url"
	"path"
	"strings"
	"sync"
	texttemplate "text/template"

	"pyvnode/ledger"
	"pyvnode/node/apps/ballots/announce/sentence"
	"pyvnode/node/base/problem"
)

//go:embed templates/*.html texts/*.json
var commonFiles embed.FS // of every site

// templates are the pages of a site in one language: the layout, with each page's own templates in it. Each is parsed when
// it is first shown, so that a node starts quickly.
type templates struct {
	texts *texts
	log   *slog.Logger
	pages map[string]func() (*template.Template, error) // by name
}

const (
	layoutName = "layout.html"
	layoutFile = "templates/" + layoutName
	paperFile  = "templates/" + paperLayout
	formsFile  = "templates/forms.html"
	partsFile  = "templates/parts.html"  // shared by several pages
	siteParts  = "templates/parts*.html" // each site can add its own, such as parts-books.html
)

// readTemplates finds all templates, for one language.
func (s *Server) readTemplates(w *texts) (*templates, error) {
	all := &templates{texts: w, log: s.o.Log, pages: map[string]func() (*template.Template, error){}}
	layout := sync.OnceValues(func() (*template.Template, error) { return s.parseLayout(w) })
	for _, from := range append([]fs.FS{commonFiles}, s.site.Files...) {
		files, err := fs.Glob(from, "templates/*.html")
		if err != nil {
			return nil, err
		}
		for _, file := range files {
			if file == layoutFile || file == paperFile || file == formsFile || strings.HasPrefix(file, "templates/parts") {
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
	layout, err := template.New(layoutName).Funcs(s.functions(w)).Funcs(s.site.Functions).Option("missingkey=error").ParseFS(commonFiles, layoutFile, paperFile, formsFile, partsFile)
	if err != nil {
		return nil, err
	}
	for _, from := range s.site.Files {
		parts, err := fs.Glob(from, siteParts)
		if len(parts) > 0 {
			_, err = layout.ParseFS(from, parts...)
		}
		if err != nil {
			return nil, err
		}
	}
	return layout, nil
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

	err = of.ExecuteTemplate(out, part, data)
	if errors.As(err, new(texttemplate.ExecError)) { // The data does not fit the template.
		t.log.Error(problem.BugMessage, "page", page, "error", err)
	}
	return err
}

// RenderPart writes a part of a page: a template that the page defines.
func (s *Server) RenderPart(out io.Writer, lang, page, part string, data any) error {
	return s.templates[lang].render(out, page, part, data)
}

// Speaks reports whether the site has the language with the given tag.
func (s *Server) Speaks(lang string) bool { return s.templates[lang] != nil }

// HasPart reports whether a page defines the named template.
func (s *Server) HasPart(page, part string) bool {
	t, err := s.templates[s.site.Languages[0].String()].page(page)
	return err == nil && t.Lookup(part) != nil
}

// functions returns the template functions of every site.
func (s *Server) functions(w *texts) template.FuncMap {
	parties, standIns := s.partyNames()
	named := replaceIDs(standIns)
	all := w.functions()
	maps.Copy(all, template.FuncMap{
		"private": func() bool { return s.o.Private },
		"href":    s.Href,
		"back":    s.backLink,
		"asset":   func(name string) string { return s.Href(s.assets.path(name)) },
		"hint": func(text string, do *problem.ToDo) template.HTML {
			return s.hint(text, do, string(w.htmlOrKey("layout.show-all")))
		},
		"parties": func() ledger.Parties { return parties },
		"party":   func(value any) template.HTML { return partyText(parties, fmt.Sprint(value)) },
		"named":   named,
		"phrase":  func(text string) string { return Sentence(named(text)) },
		"say": func(sentences []sentence.Sentence) (template.HTML, error) {
			return w.say(sentences, func(text string) template.HTML { return wholeText(named(text)) })
		},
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
