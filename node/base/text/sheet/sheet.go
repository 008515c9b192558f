// Package sheet reads and writes spreadsheet tables.
//
// This package is internal to pyvnode, and can change with every release.
//
// [Text] reads CSV in any supported encoding, and converts Excel and OpenDocument workbooks to CSV.
// [Writer] writes RFC 4180 CSV in UTF-8 with a byte order mark, without which Excel garbles
// non-ASCII letters.
//
// Cells contain untrusted text, so [Escape] guards them against formula injection. Reading is
// bounded by the limits in limits.go.
package sheet

import (
	"encoding/csv"
	"io"
	"strings"
	"unicode/utf8"
)

// Mark is the byte order mark that starts every written table.
const Mark = "\ufeff"

// Writer writes a table, row by row.
type Writer struct {
	csv   *csv.Writer
	cells []string
}

// New returns a Writer, after writing the byte order mark and the headings.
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

// Flush writes buffered rows and returns the first write error, if any.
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
