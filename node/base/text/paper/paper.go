// Package paper renders reports, made of a heading, a table and notes, as self-contained HTML for
// A4 paper or as CSV (see package sheet).
//
// This package is internal to pyvnode, and can change with every release.
package paper

import (
	"cmp"
	_ "embed"
	"encoding/base64"
	"html/template"
	"io"
	"slices"
	"strings"
	"sync"

	"golang.org/x/text/language"

	"pyvnode/node/base/text/locale"
	"pyvnode/node/base/text/qr"
	"pyvnode/node/base/text/sheet"
)

// Page is a report ready for rendering.
type Page struct {
	Title string
	// Language is the language of the page. The default is English.
	Language   language.Tag
	Logo       []byte      // a PNG at the top of every sheet; nil for none
	About      [][2]string // labels and values above the table
	Warnings   []string    // reasons to doubt the table, which CSV omits
	Heads      []Head
	Rows       [][]string   // one cell per column
	Strong     map[int]bool // the rows, by index, that are headings or totals
	Annex      *Page        // a second table with its title, which CSV omits; optional
	Signatures []string     // the labels of lines to sign on
	Notes      []string     // sentences after the table
	Scan       string       // optional content of a QR code beside the heading
	Exact      []Exact      // verbatim blocks at the end
	// Sheets, such as letters, are printed instead of this page, each on its own sheet. CSV output
	// still uses the table.
	Sheets []*Page

	document *Document // see [Page.PrintAs]
}

// Of returns answer.Page(), or err if it is not nil.
func Of[T interface{ Page() *Page }](answer T, err error) (*Page, error) {
	if err != nil {
		return nil, err
	}
	return answer.Page(), nil
}

// Spoken returns the page's language for the HTML lang attribute.
func (p *Page) Spoken() string { return cmp.Or(p.Language, language.English).String() }

// Direction returns the page's writing direction: "ltr" or "rtl".
func (p *Page) Direction() string { return locale.Direction(p.Language) }

// LogoURL returns the logo as a data URL.
func (p *Page) LogoURL() template.URL {
	return template.URL("data:image/png;base64," + base64.StdEncoding.EncodeToString(p.Logo))
}

// IsHeading reports whether the row at an index introduces a section.
func (p *Page) IsHeading(row int) bool {
	return p.Strong[row] && strings.Join(p.Rows[row][1:], "") == ""
}

// Exact is a titled block of preformatted text.
type Exact struct{ Title, Text string }

// QR returns the page's QR code as SVG, or "" if it has none.
func (p *Page) QR() (template.HTML, error) {
	if p.Scan == "" {
		return "", nil
	}
	svg, err := qr.SVG(p.Scan)
	return template.HTML(svg), err
}

// Head is a column heading.
type Head struct {
	Name   string
	Column string // replaces Name in CSV, where programs depend on it; optional
	Amount bool   // the cells are numbers, aligned to the right
	Spare  bool   // omit the column if it is empty, except in CSV
}

// Heads parses comma-separated column names. A leading # marks an amount column.
func Heads(names string) (heads []Head) {
	for name := range strings.SplitSeq(names, ",") {
		bare, amount := strings.CutPrefix(name, "#")
		heads = append(heads, Head{Name: bare, Amount: amount})
	}
	return heads
}

//go:embed paper.html
var source string

var page = sync.OnceValue(func() *template.Template { return template.Must(template.New("").Parse(source)) })

// Bare returns a copy of the page without its empty Spare columns.
func (p *Page) Bare() *Page {
	bare := *p
	if p.Annex != nil {
		bare.Annex = p.Annex.Bare()
	}
	bare.Heads, bare.Rows = nil, make([][]string, len(p.Rows))
	for i, h := range p.Heads {
		if h.Spare && !slices.ContainsFunc(p.Rows, func(row []string) bool { return row[i] != "" }) {
			continue
		}
		bare.Heads = append(bare.Heads, h)
		for n, row := range p.Rows {
			bare.Rows[n] = append(bare.Rows[n], row[i])
		}
	}
	return &bare
}

// HTML writes the page as printable HTML.
func (p *Page) HTML(to io.Writer) error {
	if p.document != nil || (len(p.Sheets) > 0 && p.Sheets[0].document != nil) {
		return p.writeDocuments(to)
	}

	whole := *p.Bare()
	whole.Sheets = make([]*Page, len(p.Sheets))
	for i, sheet := range p.Sheets {
		whole.Sheets[i] = sheet.Bare()
	}
	if len(p.Sheets) > 0 {
		whole.Language = p.Sheets[0].Language
	}
	return page().Execute(to, &whole)
}

// CSV writes the table, or the About pairs if the page has no table.
func (p *Page) CSV(to io.Writer) error {
	heads, rows := p.Heads, p.Rows
	if len(heads) == 0 {
		heads = Heads("name,value")
		for _, pair := range p.About {
			rows = append(rows, pair[:])
		}
	}
	names := make([]string, len(heads))
	for i, h := range heads {
		names[i] = cmp.Or(h.Column, h.Name)
	}
	w, err := sheet.New(to, names...)
	if err != nil {
		return err
	}
	for _, row := range rows {
		if err := w.Row(row...); err != nil {
			return err
		}
	}
	return w.Flush()
}
