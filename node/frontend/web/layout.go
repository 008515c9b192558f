package web

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/language"

	"pyvnode/node/base/access/users"
	"pyvnode/node/base/text/locale"
)

// layout is what layout.html shows around a page.
type layout struct {
	// Page is the page's name.
	Page     string
	Language string
	// Direction is the language's writing direction: ltr or rtl.
	Direction string
	Network   string
	// Name is the name of the party that runs the node or, if it has none, of the network.
	Name    string
	Logo    string // path of the party's logo; empty for none
	Initial string // stands in for the logo
	User    string // empty if nobody is logged in
	// Sidebar is set if the menu is a sidebar instead of the top bar.
	Sidebar  bool
	Practice bool
	Behind   bool // the node may lack records after a rollback
	Counting bool // the states of records are not yet known
	KeptCopy bool // see [Options]
	Invited  bool // see [Options]
	Menu     []menuLink
	Find     string // path of the search form
	Help     string // the page's section of the manual; empty for none
	// Languages links to this page in each language, if the site has several.
	Languages []languageLink
	// Data is passed to the page's template.
	Data any
}

// Varied is implemented by the data of a page that serves several purposes, such as one of many forms.
type Varied interface {
	// Variant names the purpose. It may be empty for the usual one.
	Variant() string
}

// helpFor returns the section of the manual for a page's variant, or else for the page.
func (s *Site) helpFor(page string, data any) string {
	if varied, ok := data.(Varied); ok {
		return cmp.Or(s.Help[page+":"+varied.Variant()], s.Help[page])
	}
	return s.Help[page]
}

type menuLink struct {
	Path, Text, Icon string
	Here             bool
	// Entries holds the links of a group.
	Entries []menuLink
}

// languageLink leads to the same page in another language.
type languageLink struct {
	Tag, Name, Direction, Path string
	Here                       bool
}

func (x *Exchange) layout(page string, data any) layout {
	s := x.server
	l := layout{
		Page: page, Language: x.Language, Direction: locale.Direction(language.Make(x.Language)),
		Network: s.o.Genesis.Name, Name: cmp.Or(s.o.Genesis.Parties[s.o.Own], s.o.Genesis.Name),
		Logo: s.logoPath(), User: x.User.Name, Find: s.site.Find, Languages: x.languageLinks(), Data: data,
		Help:     s.site.helpFor(page, data),
		Practice: s.o.Practice,
		Behind:   x.warnsOfRollback(),
		Counting: x.warnsOfCounting(),
		KeptCopy: s.o.KeptCopy && x.LoggedIn(),
		Invited:  x.LoggedIn() && s.o.Invited != nil && s.o.Invited(),
	}
	if s.o.Unnamed {
		l.Network, l.Name = "pyvnode", "pyvnode"
	}
	l.Sidebar = x.LoggedIn() && !slices.Contains(s.site.Bare, page)
	if i := strings.IndexFunc(l.Name, unicode.IsLetter); i >= 0 && !s.o.Unnamed {
		l.Initial = string(unicode.ToUpper([]rune(l.Name[i:])[0]))
	}
	if l.Sidebar || s.site.Public {
		l.Menu = x.menuLinks(s.site.Menu, page)
	}
	return l
}

// menuLinks returns the entries that the user may see, and marks the one that page belongs to.
func (x *Exchange) menuLinks(entries []MenuEntry, page string) (links []menuLink) {
	section, listed := x.server.site.Sections[page]
	for _, m := range entries {
		if m.Needs != 0 && !x.HasRole(m.Needs|users.Admin) { // administrators can give themselves the role
			continue
		}
		link := menuLink{Path: x.localizedPath(m.Path), Text: cmp.Or(m.Text, m.Page+".title"), Icon: m.Icon, Entries: x.menuLinks(m.Entries, page)}
		switch {
		case len(link.Entries) > 0:
			link.Here = slices.ContainsFunc(link.Entries, func(l menuLink) bool { return l.Here })
		case listed:
			link.Here = m.Page == section
		default:
			belowEntry := strings.HasPrefix(x.URL.Path+"/", m.Path+"/")
			belowOwnedPath := m.Owns != "" && strings.HasPrefix(x.URL.Path, m.Owns+"/")
			link.Here = m.Page == page || belowEntry || belowOwnedPath
		}
		links = append(links, link)
	}
	return links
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
