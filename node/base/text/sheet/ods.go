package sheet

import (
	"encoding/xml"
	"strconv"
	"strings"
)

const odsContent = "content.xml"

// readODS reads an OpenDocument spreadsheet (ISO/IEC 26300-3, section 9). Equal rows and cells are
// stored once, with a repeat count.
func (w *workbook) readODS() error {
	o := odsReader{book: w, hiddenStyles: map[string]bool{}}
	return w.scan(odsContent, o.visit)
}

// odsReader is the state of the parser.
type odsReader struct {
	book         *workbook
	hiddenStyles map[string]bool // of tables
	style        string          // that is being defined

	sheet     *sheetWriter // nil outside a table
	line      int          // rows before the current one
	rows      int          // repeat count of the current row
	rowHidden bool

	inCell     bool
	column     int
	columns    int // repeat count of the current cell
	text       cellText
	date       string
	number     string // the stored value of a numeric cell
	paragraphs int
}

// repeatCount returns a repeat count, capped so that sums cannot overflow.
func repeatCount(e *xml.StartElement, name string) int {
	n, err := strconv.Atoi(attr(e, name))
	if err != nil || n < 1 {
		return 1
	}
	return min(n, maxLines+1)
}

func (o *odsReader) visit(in *XMLScanner, token xml.Token) error {
	switch t := token.(type) {
	case xml.StartElement:
		return o.begin(in, &t)
	case xml.EndElement:
		return o.end(t.Name.Local)
	case xml.CharData:
		if o.inCell && o.paragraphs > 0 {
			return o.text.add(t)
		}
	}
	return nil
}

func (o *odsReader) begin(in *XMLScanner, e *xml.StartElement) (err error) {
	switch e.Name.Local {
	case "style":
		o.style = attr(e, "name")
	case "table-properties":
		if attr(e, "display") == "false" {
			if o.hiddenStyles[o.style] = true; len(o.hiddenStyles) > maxSheets {
				return errLimit
			}
			return o.book.reserve(len(o.style))
		}
	case "table":
		if o.sheet != nil || o.hiddenStyles[attr(e, "style-name")] { // nested in a cell, or hidden
			return in.skip()
		}
		o.line, o.rows = 0, 1
		o.sheet, err = o.book.newSheet(attr(e, "name"))
	case "table-row":
		o.column, o.rows = 0, repeatCount(e, "number-rows-repeated")
		shown := attr(e, "visibility")
		o.rowHidden = shown == "collapse" || shown == "filter"
	case "table-cell", "covered-table-cell":
		o.inCell, o.text, o.paragraphs, o.date = true, o.text[:0], 0, ""
		o.columns = repeatCount(e, "number-columns-repeated")
		o.number = attr(e, "value")
		if attr(e, "value-type") == "date" {
			o.date, _, _ = strings.Cut(attr(e, "date-value"), "T")
		}
	case "annotation", "shapes", "tracked-changes":
		return in.skip()
	case "p":
		if o.paragraphs++; o.inCell && o.paragraphs > 1 {
			return o.text.add([]byte("\n"))
		}
	case "line-break":
		if o.inCell {
			return o.text.add([]byte("\n"))
		}
	case "s", "tab":
		if o.inCell {
			return o.text.add([]byte(" "))
		}
	}
	return err
}

func (o *odsReader) end(name string) error {
	if o.sheet == nil {
		return nil
	}
	switch name {
	case "table-cell", "covered-table-cell":
		return o.endCell()
	case "table-row":
		line := o.line + 1
		o.line = min(o.line+o.rows, maxLines)
		return o.sheet.endRow(line, o.rows, o.rowHidden)
	case "table":
		o.sheet.close()
		o.sheet = nil
	}
	return nil
}

func (o *odsReader) endCell() error {
	if !o.inCell {
		return nil
	}
	text, first := o.text.take(), o.column
	if o.date != "" {
		text = o.date
	} else {
		text = o.book.numberCell(text, o.number)
	}
	o.inCell, o.column = false, min(first+o.columns, maxColumns)
	if text == "" {
		return nil
	}
	for i := range o.columns {
		if err := o.sheet.set(first+i, text); err != nil {
			return err
		}
	}
	return nil
}
