package sheet

import (
	"encoding/xml"
	"errors"
	"io/fs"
	"path"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"
)

// An XLSX file (ECMA-376, part 1, section 18) is streamed here rather than opened with excelize,
// which builds a tree of the shared strings and styles, however many there are.

const (
	xlsxWorkbook      = "xl/workbook.xml"
	xlsxRelationships = "xl/_rels/workbook.xml.rels"
)

// xlsxReader holds the parts that cells refer to.
type xlsxReader struct {
	book    *workbook
	formats *numberFormats

	// The shared strings are concatenated, which costs 4 bytes for each instead of a string header.
	strings strings.Builder
	ends    []uint32
}

// relationship links the workbook to another part.
type relationship struct{ kind, part string }

func (w *workbook) readXLSX() (err error) {
	related, err := w.relationships()
	if err != nil {
		return err
	}
	x := &xlsxReader{book: w, formats: newNumberFormats()}
	defer func() { err = errors.Join(err, x.formats.close()) }()

	parts := map[string]string{"sharedStrings": "xl/sharedStrings.xml", "styles": "xl/styles.xml"}
	for _, r := range related {
		parts[r.kind] = r.part
	}
	if err := x.readStrings(parts["sharedStrings"]); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := w.scan(parts["styles"], x.formats.visit); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return w.scan(xlsxWorkbook, func(_ *XMLScanner, token xml.Token) error {
		switch e, _ := token.(xml.StartElement); e.Name.Local {
		case "workbookPr":
			if isTrue(attr(&e, "date1904")) {
				return x.formats.countFrom1904()
			}
		case "sheet":
			r, state := related[attr(&e, "id")], attr(&e, "state")
			if (state == "" || state == "visible") && r.kind == "worksheet" { // not a chart
				return x.readSheet(attr(&e, "name"), r.part)
			}
		}
		return nil
	})
}

func isTrue(value string) bool { return value == "1" || value == "true" }

// relationships returns the workbook's relationships by ID.
func (w *workbook) relationships() (map[string]relationship, error) {
	all := map[string]relationship{}
	err := w.scan(xlsxRelationships, func(_ *XMLScanner, token xml.Token) error {
		e, _ := token.(xml.StartElement)
		if e.Name.Local != "Relationship" {
			return nil
		}
		id, kind, target := attr(&e, "Id"), attr(&e, "Type"), strings.ReplaceAll(attr(&e, "Target"), `\`, "/")
		if !path.IsAbs(target) {
			target = "/xl/" + target
		}
		if all[id] = (relationship{path.Base(kind), path.Clean(target)[1:]}); len(all) > maxParts {
			return errLimit
		}
		return w.reserve(len(id) + len(kind) + len(target))
	})
	return all, err
}

func (x *xlsxReader) readStrings(part string) error {
	var text cellText
	return x.book.scan(part, func(in *XMLScanner, token xml.Token) error {
		if e, _ := token.(xml.StartElement); e.Name.Local != "si" {
			return nil
		}
		if err := readValue(in, &text); err != nil {
			return err
		}
		one := unescape(text.take())
		if len(x.ends) == x.book.limit.cells() || x.strings.Len()+len(one) > int(x.book.limit) {
			return errLimit
		}
		x.strings.WriteString(one)
		x.ends = append(x.ends, uint32(x.strings.Len()))
		return nil
	})
}

// sharedString returns the shared string with an index.
func (x *xlsxReader) sharedString(index string) (string, error) {
	i, err := strconv.Atoi(strings.TrimSpace(index))
	if err != nil || i < 0 || i >= len(x.ends) {
		return "", brokenWorkbook()
	}
	start := uint32(0)
	if i > 0 {
		start = x.ends[i-1]
	}
	return x.strings.String()[start:x.ends[i]], nil
}

// readValue reads the rest of a cell or a shared string, and collects the text of its v and t
// elements. It leaves out formulas and phonetic guides.
func readValue(in *XMLScanner, text *cellText) error {
	inValue := false
	for depth := in.depth; in.depth >= depth; {
		token, err := in.Token()
		switch t := token.(type) {
		case xml.StartElement:
			if inValue = t.Name.Local == "v" || t.Name.Local == "t"; t.Name.Local == "rPh" {
				err = in.skip()
			}
		case xml.EndElement:
			inValue = false
		case xml.CharData:
			if inValue {
				err = text.add(t)
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

var escaped = Pattern(`_x[0-9A-Fa-f]{4}_`)

// unescape decodes the characters that XML cannot hold, which are written like _x000D_.
func unescape(text string) string {
	if !strings.Contains(text, "_x") {
		return text
	}
	return escaped().ReplaceAllStringFunc(text, func(code string) string {
		r, _ := strconv.ParseUint(code[2:6], 16, 16) // the pattern has matched
		return string(rune(r))
	})
}

func (x *xlsxReader) readSheet(name, part string) error {
	sheet, err := x.book.newSheet(name)
	if err != nil {
		return err
	}
	sheet.sheet.from1904 = x.formats.from1904
	var (
		line, column int // from 1; a row or cell without a reference follows the one before
		hidden       bool
		value        cellText
	)
	err = x.book.scan(part, func(in *XMLScanner, token xml.Token) (err error) {
		if end, _ := token.(xml.EndElement); end.Name.Local == "row" {
			return sheet.endRow(line, 1, hidden)
		}
		switch e, _ := token.(xml.StartElement); e.Name.Local {
		case "row":
			line, column, hidden = line+1, 0, isTrue(attr(&e, "hidden"))
			if n, err := strconv.Atoi(attr(&e, "r")); err == nil && n > 0 {
				line = min(n, maxLines+1)
			}
		case "c":
			if column++; attr(&e, "r") != "" {
				if column, _, err = excelize.CellNameToCoordinates(attr(&e, "r")); err != nil {
					return err
				}
			}
			if err := readValue(in, &value); err != nil {
				return err
			}
			text, err := x.display(&e, value.take())
			if err != nil {
				return err
			}
			return sheet.set(column-1, text)
		case "extLst", "controls", "oleObjects": // their anchors have elements named row too
			return in.skip()
		}
		return nil
	})
	sheet.close()
	return err
}

// display returns the text that a spreadsheet shows for the stored value of a cell.
func (x *xlsxReader) display(cell *xml.StartElement, value string) (string, error) {
	if value == "" {
		return "", nil
	}
	switch attr(cell, "t") {
	case "s":
		return x.sharedString(value)
	case "inlineStr", "str", "e":
		return unescape(value), nil
	case "b":
		return strings.ToUpper(strconv.FormatBool(isTrue(value))), nil
	case "d":
		day, _, _ := strings.Cut(value, "T")
		return day, nil
	}
	style, _ := strconv.Atoi(attr(cell, "s")) // the default is 0
	shown, err := x.formats.format(value, style)
	return x.book.numberCell(shown, value), err
}
