package paper

import (
	_ "embed"
	"html/template"
	"io"
	"math"
	"strings"
	"sync"
)

// Document is the printed form of a page that an organisation sends out, such as its annual accounts
// or a letter.
type Document struct {
	Sender       string
	Registration string
	Address      []string

	// These are set only in a letter.
	Recipient []string
	Date      string
	Greeting  string

	Title    string
	Subtitle string
	Sections []Section
}

// Section is a part of a [Document]. All fields are optional, and are printed in this order.
type Section struct {
	NewPage    bool
	SmallPrint bool

	Heading    string
	Lead       string
	Figures    []Figure
	Chart      *Chart
	Concerns   []string // checks that need attention
	Passed     []string // checks that found nothing
	Table      *Page
	Paragraphs []string
	Notes      []string // numbered
	Facts      [][2]string
	Signatures []string // the labels of lines to sign on
	Signatory  []string // the name and role below a letter's signature
}

// Figure is a headline amount.
type Figure struct{ Label, Value, Comparison string }

// Chart is a chart of horizontal bars, each with two stacked parts.
type Chart struct {
	Description string
	Legend      [2]string
	Bars        []Bar
}

// Bar is one row of a [Chart]. Its parts are not negative.
type Bar struct {
	Label, Value string
	Parts        [2]int64
}

// The dimensions of a chart, in the units of its viewBox.
const (
	barStart  = 160
	barLength = 380
	barPitch  = 25
)

// PlacedBar is a bar with its coordinates.
type PlacedBar struct {
	Bar
	Top, Start, Middle, End int
	Widths                  [2]int
}

// Height returns the height of the chart's viewBox.
func (c *Chart) Height() int { return barPitch * len(c.Bars) }

// Placed returns the bars, scaled to the longest.
func (c *Chart) Placed() (all []PlacedBar) {
	longest := int64(1)
	for _, b := range c.Bars {
		longest = max(longest, b.Parts[0]+b.Parts[1])
	}

	const maxLabel = 24 // characters that fit before the bar
	for i, b := range c.Bars {
		p := PlacedBar{Bar: b, Top: i * barPitch, Start: barStart}
		for n, part := range b.Parts {
			p.Widths[n] = int(math.Ceil(barLength * float64(part) / float64(longest)))
		}
		p.Middle = p.Start + p.Widths[0]
		p.End = p.Middle + p.Widths[1]
		if label := []rune(b.Label); len(label) > maxLabel {
			p.Label = string(label[:maxLabel-1]) + "…"
		}
		all = append(all, p)
	}
	return all
}

// PrintAs makes d the HTML form of p. Terminals and spreadsheets still get the page's own fields.
func (p *Page) PrintAs(d *Document) { p.document = d }

//go:embed document.html
var documentSource string

// documentTemplate shares the definition of tables with plain pages.
var documentTemplate = sync.OnceValue(func() *template.Template {
	shared := template.Must(template.New("page").Parse(source))
	return template.Must(shared.New("document").Parse(documentSource))
})

// writeDocuments writes the page's document, or those of its sheets.
func (p *Page) writeDocuments(to io.Writer) error {
	whole := struct {
		Page
		Documents []*Document
	}{Page: *p}

	if p.document != nil {
		whole.Documents = []*Document{p.document}
	}
	for _, sheet := range p.Sheets {
		whole.Language = sheet.Language
		whole.Documents = append(whole.Documents, sheet.document)
	}
	return documentTemplate().Execute(to, &whole)
}

var currencySymbols = map[string]string{"GBP": "£", "EUR": "€", "USD": "$"}

// Money formats an amount for an English sentence, as in £1,234.50 or 1,234.50 CHF.
func Money(w Words, amount, currency string) string {
	symbol := currencySymbols[currency]
	if symbol == "" || w.Format == nil {
		return w.Amount(amount) + " " + currency
	}
	if size, negative := strings.CutPrefix(amount, "-"); negative {
		return "−" + symbol + w.Amount(size)
	}
	return symbol + w.Amount(amount)
}

// WithoutSymbol removes the symbol that [Money] writes for a currency from an amount.
func WithoutSymbol(amount, currency string) string {
	symbol := currencySymbols[currency]
	amount = strings.TrimSpace(amount)
	return strings.TrimSpace(strings.TrimSuffix(strings.TrimPrefix(amount, symbol), symbol))
}
