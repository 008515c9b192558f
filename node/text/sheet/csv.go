package sheet

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"strings"
)

// Reader is a [csv.Reader] that rejects a row of more than 1 MiB before splitting it. Splitting
// costs 40 bytes for each separator, so one long row could otherwise exhaust memory.
type Reader struct {
	csv  *csv.Reader
	text *strings.Reader
	in   *io.LimitedReader
	line int // on which the last complete row began
	err  error
}

// NewReader returns a reader of rows, which may differ in their number of cells.
func NewReader(text string, separator rune) *Reader {
	r := &Reader{text: strings.NewReader(text)}
	r.in = &io.LimitedReader{R: r.text}
	r.csv = csv.NewReader(r.in)
	r.csv.Comma, r.csv.FieldsPerRecord, r.csv.ReuseRecord = separator, -1, true
	return r
}

// Read returns the next row in a slice that the next call reuses. Reading can continue after a
// [*csv.ParseError], but not after [io.EOF] or a [*FileError].
func (r *Reader) Read() ([]string, error) {
	if r.err != nil {
		return nil, r.err
	}
	r.in.N = maxRow
	cells, err := r.csv.Read()
	if r.in.N == 0 && r.text.Len() > 0 {
		r.err = &FileError{fmt.Sprintf("a row after line %d is longer than %d MB", r.line, maxPiece>>20),
			"look there for a quotation mark that is not closed"}
		return nil, r.err
	}
	if bad, ok := errors.AsType[*csv.ParseError](err); ok {
		r.line = bad.StartLine
	} else if err == nil {
		r.line, _ = r.csv.FieldPos(0)
	}
	return cells, err
}

// maxRow is how much one call of Read may consume. That includes the empty lines before a row, of
// which a sheet can have maxLines.
const maxRow = maxPiece + maxLines

// Line returns the line on which the row last read begins, from 1.
func (r *Reader) Line() int { return r.line }

// UnixLines replaces CR LF and CR with LF. It does not copy a text that has neither.
func UnixLines(text string) string {
	return strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\r", "\n")
}
