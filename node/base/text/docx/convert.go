package docx

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/net/html"
)

// textWidth is the width between the margins, in twentieths of a point.
const textWidth = 9400

const leftToRightMark = "\u200e"

type document struct {
	Language string
	RTL      bool
	Body     []block
	Footer   []block
}

// block is a paragraph or, if Table is set, a table.
type block struct {
	Style   string
	NewPage bool
	Runs    []run
	Table   *table
}

type table struct {
	RTL    bool
	Widths []int
	Rows   []row
}

type row struct {
	Header bool
	Cells  [][]block
}

// run is a piece of text in one format, or a line break.
type run struct {
	Text                         string
	Break                        bool
	Bold, Deleted, Inserted, RTL bool
}

// format is the formatting that an element passes on to its children.
type format struct {
	run
	style                           string
	newPage, keepLines, inline, ltr bool
}

// blockStyles maps the elements that start a paragraph to its style. An empty style is inherited.
var blockStyles = map[string]string{
	"h1": "Title", "h2": "Heading1", "h3": "Heading2", "small": "Small",
	"p": "", "div": "", "li": "", "section": "", "summary": "", "footer": "",
}

// flow collects the blocks of the body, the footer or a cell.
type flow struct {
	doc    *document
	blocks []block
	open   bool // text continues the last block
}

func convert(root *html.Node) *document {
	doc := new(document)
	doc.Body = doc.blocksIn(root, format{style: "Normal"})
	return doc
}

// blocksIn converts the children of a node.
func (d *document) blocksIn(n *html.Node, f format) []block {
	w := flow{doc: d}
	w.addChildren(n, f)
	return w.blocks
}

func (w *flow) addChildren(n *html.Node, f format) {
	items := 0
	for child := range n.ChildNodes() {
		switch {
		case child.Type == html.TextNode:
			w.addText(child.Data, f)
		case child.Type != html.ElementNode:
		case n.Data == "ol":
			items++
			w.open = false
			w.addText(fmt.Sprintf("%d. ", items), f)
			w.addChildren(child, f)
			w.open = false
		default:
			w.addElement(child, f)
		}
	}
}

func (w *flow) addElement(n *html.Node, f format) {
	style, isBlock := blockStyles[n.Data]
	switch {
	case n.Data == "head", attribute(n, "aria-hidden") == "true":
	case n.Data == "html":
		w.doc.Language = attribute(n, "lang")
		w.doc.RTL = attribute(n, "dir") == "rtl"
		w.addChildren(n, f)
	case n.Data == "br":
		w.addRun(run{Break: true}, f)
	case n.Data == "table":
		w.addBlock(block{Table: w.doc.tableOf(n)})
	case hasClass(n, "write"):
		w.addBlock(block{Style: "Signature"})
	case hasClass(n, "page-footer"):
		w.doc.Footer = w.doc.blocksIn(n, format{style: "Small"})
	case n.Data == "code" && w.doc.RTL: // or the groups of a fingerprint would swap places
		f.ltr = true
		w.addText(leftToRightMark, f)
		w.addChildren(n, f)
		w.addText(leftToRightMark, f)
	case isBlock && f.inline:
		w.addChildren(n, f)
		w.addText(" ", f)
	case isBlock:
		if style != "" {
			f.style = style
			f.Bold = false
		}
		w.open = false
		w.addChildren(n, f.within(n))
		w.open = false
	default:
		w.addChildren(n, f.within(n))
	}
}

// within returns the format of an element's children.
func (f format) within(n *html.Node) format {
	switch n.Data {
	case "b", "strong", "th":
		f.Bold = true
	case "del":
		f.Deleted = true
	case "ins":
		f.Inserted = true
	}
	for class := range strings.FieldsSeq(attribute(n, "class")) {
		switch class {
		case "new-page":
			f.newPage = true
		case "signature", "signatures":
			f.style = "Signature"
		case "wording":
			f.keepLines = true
		case "row":
			f.inline = true
		}
	}
	return f
}

var spaces = regexp.MustCompile(`\s+`)

// addText collapses white space as a browser does.
func (w *flow) addText(text string, f format) {
	lines := []string{text}
	if f.keepLines {
		lines = strings.Split(text, "\n")
	}
	for i, line := range lines {
		if i > 0 {
			w.addRun(run{Break: true}, f)
		}
		r := f.run
		r.Text = spaces.ReplaceAllString(line, " ")
		if !w.followsWord() {
			r.Text = strings.TrimPrefix(r.Text, " ")
		}
		if r.Text != "" {
			r.RTL = isRTL(r.Text, w.doc.RTL && !f.ltr)
			w.addRun(r, f)
		}
	}
}

func (w *flow) followsWord() bool {
	if !w.open {
		return false
	}
	runs := w.blocks[len(w.blocks)-1].Runs
	last := runs[len(runs)-1]
	return !last.Break && !strings.HasSuffix(last.Text, " ")
}

func (w *flow) addRun(r run, f format) {
	if !w.open {
		w.addBlock(block{Style: f.style, NewPage: f.newPage})
		w.open = true
	}
	last := &w.blocks[len(w.blocks)-1]
	last.Runs = append(last.Runs, r)
}

func (w *flow) addBlock(b block) {
	w.blocks = append(w.blocks, b)
	w.open = false
}

func (d *document) tableOf(n *html.Node) *table {
	t := &table{RTL: d.RTL}
	columns := 1
	for tr := range n.Descendants() {
		if tr.Type != html.ElementNode || tr.Data != "tr" {
			continue
		}
		r := row{Header: tr.Parent.Data == "thead"}
		for cell := range tr.ChildNodes() {
			if cell.Type == html.ElementNode {
				r.Cells = append(r.Cells, d.blocksIn(cell, format{style: "TableText"}.within(cell)))
			}
		}
		t.Rows = append(t.Rows, r)
		columns = max(columns, len(r.Cells))
	}

	t.Widths = slices.Repeat([]int{textWidth / columns}, columns)
	if columns == 2 { // labels and their values
		t.Widths = []int{textWidth / 4, textWidth * 3 / 4}
	}
	return t
}

// isRTL reports whether the first letter is written from right to left. Without letters, it returns fallback.
func isRTL(text string, fallback bool) bool {
	for _, r := range text {
		if unicode.IsLetter(r) {
			return unicode.In(r, unicode.Arabic, unicode.Hebrew)
		}
	}
	return fallback
}

func attribute(n *html.Node, key string) string {
	for _, a := range n.Attr {
		if a.Key == key {
			return a.Val
		}
	}
	return ""
}

func hasClass(n *html.Node, class string) bool {
	return slices.Contains(strings.Fields(attribute(n, "class")), class)
}
