// Package paper prints reports: a heading, a table and notes, as HTML for A4 or as a table for
// spreadsheets (see package sheet). Nothing in the HTML is loaded from elsewhere.
//
// This package is internal to pyvnode, and can change with every release.
package paper

import (
	"cmp"
	_ "embed"
	"html/template"
	"io"
	"slices"
	"strings"
	"sync"

	"golang.org/x/text/language"

	"pyvnode/node/text/locale"
	"pyvnode/node/text/qr"
	"pyvnode/node/text/sheet"
)

// Page is a report as people get it.
type Page struct {
	Title string
	// Language is that of all texts on it; without one it is English.
	Language language.Tag
	About    [][2]string // names and values above the table
	Heads    []Head
	Rows     [][]string // a cell for each head
	Notes    []string   // sentences after the table
	Scan     string     // text of a QR code beside the heading; empty without one
	Exact    []Exact    // texts as they are, after all else
	// Sheets are printed in place of the rest, each by itself, such as letters. A spreadsheet gets the table.
	Sheets []*Page
}

// Of returns the page of an answer that can be printed, unless there was an error.
func Of[T interface{ Page() *Page }](answer T, err error) (*Page, error) {
	if err != nil {
		return nil, err
	}
	return answer.Page(), nil
}

// Spoken returns the language as HTML has it, and Direction how it is written.
func (p *Page) Spoken() string { return cmp.Or(p.Language, language.English).String() }

// Direction returns ltr or rtl.
func (p *Page) Direction() string { return locale.Direction(p.Language) }

// Exact is a text of which every character matters, or every space.
type Exact struct{ Title, Text string }

// QR returns the image of the code, or nothing if there is none.
func (p *Page) QR() (template.HTML, error) {
	if p.Scan == "" {
		return "", nil
	}
	svg, err := qr.SVG(p.Scan)
	return template.HTML(svg), err
}

// Head is the head of a column.
type Head struct {
	Name   string
	Amount bool // its cells are numbers, which stand below each other
	Spare  bool // only a spreadsheet has it if all its cells are empty
}

// Heads reads the heads of columns from their names. Those of amounts begin with a #.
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

// Bare returns the page without spare columns that are empty.
func (p *Page) Bare() *Page {
	bare := *p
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

// HTML writes the page to be printed.
func (p *Page) HTML(to io.Writer) error {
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

// CSV writes the table; of a page without one what stands above it.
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
		names[i] = h.Name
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
