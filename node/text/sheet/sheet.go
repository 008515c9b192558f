// Package sheet reads and writes tables of spreadsheets.
//
// This package is internal to pyvnode, and can change with every release.
//
// It reads CSV in whatever encoding, and workbooks of Excel and OpenDocument as if they had been saved as CSV: [Text]
// has the text of all. It writes CSV as RFC 4180 has it, in UTF-8 with a byte order mark, without which Excel takes
// the file for something else and garbles every letter that is not ASCII.
//
// Whoever writes into a ledger decides what stands in a cell. A spreadsheet that opens the file would run
// a cell that begins with one of = + - @, a tab or a return as a formula. Such cells begin with an
// apostrophe here, which spreadsheets take for "this is text". A negative number is no formula, and stays one.
package sheet

import (
	"encoding/csv"
	"io"
	"strings"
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
		w.cells = append(w.cells, Disarmed(cell))
	}
	return w.csv.Write(w.cells)
}

// Flush writes what is buffered, and returns the first error of all.
func (w *Writer) Flush() error {
	w.csv.Flush()
	return w.csv.Error()
}

var negative = Pattern(`^-[0-9]+(\.[0-9]+)?$`)

// Disarmed returns a cell that no spreadsheet runs as a formula. The wide forms of the signs are signs
// where people type them.
func Disarmed(cell string) string {
	if negative().MatchString(cell) {
		return cell
	}
	if first := strings.TrimLeft(cell, " \u00a0\u3000"); first != "" && strings.ContainsRune("=+-@\t\r\n＝＋－＠", []rune(first)[0]) {
		return "'" + cell
	}
	return cell
}
