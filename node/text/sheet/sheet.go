// Package sheet reads and writes tables of spreadsheets.
//
// This package is internal to pyvnode, and can change with every release.
//
// It reads CSV in whatever encoding, and workbooks of Excel and OpenDocument as if they had been saved as CSV: [Text]
// has the text of all. It writes CSV as RFC 4180 has it, in UTF-8 with a byte order mark, without which Excel takes
// the file for something else and garbles every letter that is not ASCII.
//
// Cells hold text that others wrote, so [Escape] guards them against formula injection. Reading is
// bounded by the limits in limits.go.
package sheet

import (
	"encoding/csv"
	"io"
	"strings"
	"unicode/utf8"
)

// Mark is the byte order mark with which tables begin.
const Mark = "\ufeff"

// Writer writes a table, row by row.
type Writer struct {
	csv   *csv.Writer
	cells []string
}

// New begins a table with its headings.
func New(to io.Writer, headings ...string) (*Writer, error) {
	if _, err := io.WriteString(to, Mark); err != nil {
		return nil, err
	}
	w := &Writer{csv: csv.NewWriter(to)}
	w.csv.UseCRLF = true
	return w, w.Row(headings...)
}

// Row writes a row.
func (w *Writer) Row(cells ...string) error {
	w.cells = w.cells[:0]
	for _, cell := range cells {
		w.cells = append(w.cells, Escape(cell))
	}
	return w.csv.Write(w.cells)
}

// Flush writes what is buffered, and returns the first error of all.
func (w *Writer) Flush() error {
	w.csv.Flush()
	return w.csv.Error()
}

const (
	// formulaSigns begin a formula. Spreadsheets for East Asia also take the full-width forms.
	formulaSigns = "=+-@＝＋－＠"
	spaces       = " \u00a0\u3000"
)

var (
	negative = Pattern(`^-[0-9]+(\.[0-9]+)?$`)

	// A spreadsheet that splits at semicolons or tabs ignores our quotation marks, so it starts a new
	// cell at each of these, and a new row at each line break.
	innerBreak   = `([;\t\r\n])`
	innerFormula = `(['"` + spaces + `]*[` + strings.ReplaceAll(formulaSigns, "-", `\-`) + `])`
	unsafeInner  = Pattern(innerBreak + innerFormula)
	escapedInner = Pattern(innerBreak + `'` + innerFormula)
)

// Escape puts an apostrophe, which marks text, wherever a spreadsheet could start a formula: at the
// beginning of the cell, and after a semicolon, tab or line break in it. A negative number is left alone.
func Escape(cell string) string {
	if strings.ContainsAny(cell, ";\t\r\n") {
		cell = unsafeInner().ReplaceAllString(cell, "$1'$2")
	}
	if beginsFormula(cell) {
		return "'" + cell
	}
	return cell
}

// Unescape reverses [Escape].
func Unescape(cell string) string {
	if !strings.Contains(cell, "'") {
		return cell
	}
	if rest, ok := strings.CutPrefix(cell, "'"); ok && beginsFormula(rest) {
		cell = rest
	}
	return escapedInner().ReplaceAllString(cell, "$1$2")
}

func beginsFormula(cell string) bool {
	first, _ := utf8.DecodeRuneInString(strings.TrimLeft(cell, spaces))
	return strings.ContainsRune(formulaSigns+"\t\r\n", first) && !negative().MatchString(cell)
}
