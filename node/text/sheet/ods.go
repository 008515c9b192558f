package sheet

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"strconv"
	"strings"
)

// readODS reads the sheets of an OpenDocument spreadsheet (ISO/IEC 26300-3, section 9): rows and cells that are alike
// stand there once, with a number.
func readODS(raw []byte) ([]Sheet, error) {
	parts, err := zip.NewReader(bytes.NewReader(raw), int64(len(raw)))
	if err != nil {
		return nil, err
	}
	content, err := parts.Open("content.xml")
	if err != nil {
		return nil, err
	}
	defer func() { _ = content.Close() }() // opened for reading only
	limited := &io.LimitedReader{R: content, N: maxUnpacked}
	o := odsReader{in: xml.NewDecoder(limited), left: maxUnpacked}
	for {
		token, err := o.in.Token()
		if errors.Is(err, io.EOF) {
			return o.sheets, nil
		}
		if limited.N == 0 {
			return nil, largeWorkbook()
		}
		if err != nil {
			return nil, err
		}
		if err := o.take(token); err != nil {
			return nil, err
		}
	}
}

// odsReader is where in a document reading has come to.
type odsReader struct {
	in     *xml.Decoder
	left   int
	sheets []Sheet
	hidden map[string]bool // styles of tables that are not shown
	style  string

	text      *quoting // of the sheet
	line      int      // rows that were written
	empty     int      // rows after them
	cells     []string
	rows      int // how often the row stands there
	rowHidden bool
	cell      *strings.Builder // nil outside of cells
	times     int              // how often the cell stands there
	date      string
	lines     int // of the cell
}

func attr(e *xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

// times returns how often something stands there that has a number.
func times(e *xml.StartElement, name string) int {
	n, err := strconv.Atoi(attr(e, name))
	if err != nil || n < 1 {
		return 1
	}
	return min(n, maxLines+1)
}

func (o *odsReader) take(token xml.Token) error {
	switch t := token.(type) {
	case xml.StartElement:
		return o.begin(&t)
	case xml.EndElement:
		return o.end(t.Name.Local)
	case xml.CharData:
		if o.cell != nil && o.lines > 0 {
			o.cell.Write(t)
		}
	}
	return nil
}

func (o *odsReader) begin(e *xml.StartElement) error {
	switch e.Name.Local {
	case "style":
		o.style = attr(e, "name")
	case "table-properties":
		if attr(e, "display") == "false" {
			if o.hidden == nil {
				o.hidden = map[string]bool{}
			}
			o.hidden[o.style] = true
		}
	case "table":
		if o.text != nil || o.hidden[attr(e, "style-name")] { // a table in a cell, or one that is not shown
			return o.in.Skip()
		}
		o.sheets = append(o.sheets, Sheet{Name: attr(e, "name")})
		o.text, o.line, o.empty = &quoting{left: &o.left}, 0, 0
	case "table-row":
		o.cells, o.rows = nil, times(e, "number-rows-repeated")
		shown := attr(e, "visibility")
		o.rowHidden = shown == "collapse" || shown == "filter"
	case "table-cell", "covered-table-cell":
		o.cell, o.lines, o.times, o.date = &strings.Builder{}, 0, times(e, "number-columns-repeated"), ""
		if attr(e, "value-type") == "date" {
			o.date, _, _ = strings.Cut(attr(e, "date-value"), "T")
		}
	case "annotation", "shapes", "tracked-changes":
		return o.in.Skip()
	case "p":
		if o.cell != nil {
			if o.lines++; o.lines > 1 {
				o.cell.WriteString("\n")
			}
		}
	case "s", "tab", "line-break":
		if o.cell != nil {
			o.cell.WriteString(map[string]string{"s": " ", "tab": " ", "line-break": "\n"}[e.Name.Local])
		}
	}
	return nil
}

func (o *odsReader) end(name string) error {
	if o.text == nil {
		return nil
	}
	switch name {
	case "table-cell", "covered-table-cell":
		if o.cell == nil {
			return nil
		}
		text := o.cell.String()
		if o.date != "" {
			text = o.date
		}
		if text != "" && len(o.cells)+o.times > maxColumns {
			return largeWorkbook()
		}
		for range min(o.times, maxColumns+1-min(len(o.cells), maxColumns)) { // many empty ones end a row
			o.cells = append(o.cells, text)
		}
		o.cell = nil
	case "table-row":
		return o.endRow()
	case "table":
		o.sheets[len(o.sheets)-1].Text = o.text.String()
		o.text = nil
	}
	return nil
}

// endRow writes a row as often as it stands there. Empty ones count once something follows them.
func (o *odsReader) endRow() error {
	if strings.TrimSpace(strings.Join(o.cells, "")) == "" {
		o.empty += o.rows
		return nil
	}
	if o.line += o.empty; o.line > maxLines {
		return largeWorkbook()
	}
	o.text.WriteString(strings.Repeat("\n", o.empty))
	o.empty = 0
	s := &o.sheets[len(o.sheets)-1]
	for range o.rows {
		if o.line++; o.line > maxLines {
			return largeWorkbook()
		}
		if o.rowHidden {
			s.Hidden = append(s.Hidden, o.line)
		}
		if err := o.text.row(o.cells); err != nil {
			return err
		}
	}
	return nil
}
