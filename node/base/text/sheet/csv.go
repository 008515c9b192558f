package sheet

import (
	"bufio"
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
	text *bufio.Reader
	in   *io.LimitedReader
	line int // on which the last complete row began
	err  error
}

// NewReader returns a reader of rows, which may differ in their number of cells.
func NewReader(text string, separator rune) *Reader {
	return NewStreamReader(strings.NewReader(trimAroundQuotes(text, separator)), separator)
}

// NewStreamReader is like [NewReader] for a stream of UTF-8. It allows no spaces around quoted cells.
func NewStreamReader(text io.Reader, separator rune) *Reader {
	r := &Reader{text: bufio.NewReader(text)}
	r.in = &io.LimitedReader{R: r.text}
	r.csv = csv.NewReader(r.in)
	r.csv.Comma, r.csv.FieldsPerRecord, r.csv.ReuseRecord = separator, -1, true
	return r
}

// trimAroundQuotes removes the spaces and tabs between a quoted cell and its separators, which some
// banks write and [csv.Reader] rejects. It does not copy a text that has none.
func trimAroundQuotes(text string, separator rune) string {
	blanks := strings.ReplaceAll(" \t", string(separator), "")
	isBoundary := func(b byte) bool { return rune(b) == separator || b == '\n' || b == '\r' }
	var out strings.Builder
	copied := 0
	drop := func(from, to int) {
		if from < to {
			out.Grow(len(text) - out.Len()) // allocates only the first time
			out.WriteString(text[copied:from])
			copied = to
		}
	}
	for at := 0; ; {
		n := strings.IndexByte(text[at:], '"')
		if n < 0 {
			break
		}
		open := at + n
		start := len(strings.TrimRight(text[:open], blanks))
		if at = open + 1; start > 0 && !isBoundary(text[start-1]) {
			continue // inside an unquoted cell
		}
		drop(start, open)
		at = closingQuote(text, at)
		if end := len(text) - len(strings.TrimLeft(text[at:], blanks)); end == len(text) || isBoundary(text[end]) {
			drop(at, end)
		}
	}
	if copied == 0 {
		return text
	}
	out.WriteString(text[copied:])
	return out.String()
}

// closingQuote returns the index after the quotation mark that ends the cell whose contents begin
// at the given index, or the length of the text if there is none.
func closingQuote(text string, at int) int {
	for {
		n := strings.IndexByte(text[at:], '"')
		if n < 0 {
			return len(text)
		}
		if at += n + 1; at == len(text) || text[at] != '"' {
			return at
		}
		at++
	}
}

// Read returns the next row in a slice that the next call reuses. Reading can continue after a
// [*csv.ParseError], but not after [io.EOF] or a [*FileError].
func (r *Reader) Read() ([]string, error) {
	if r.err != nil {
		return nil, r.err
	}
	r.in.N = maxRow
	cells, err := r.csv.Read()
	if r.in.N == 0 && !r.atEnd() {
		r.err = Unreadable(fmt.Sprintf("a row after line %d is longer than %d MB", r.line, maxPiece>>20),
			"look there for a quotation mark that is not closed")
		return nil, r.err
	}
	if bad, ok := errors.AsType[*csv.ParseError](err); ok {
		r.line = bad.StartLine
	} else if err == nil {
		r.line, _ = r.csv.FieldPos(0)
	}
	return cells, err
}

func (r *Reader) atEnd() bool {
	_, err := r.text.Peek(1)
	return err != nil
}

// maxRow is how much one call of Read may consume. That includes the empty lines before a row, of
// which a sheet can have maxLines.
const maxRow = maxPiece + maxLines

// Line returns the line on which the row last read begins, from 1.
func (r *Reader) Line() int { return r.line }

// UnixLines replaces CR LF and CR with LF. It does not copy a text that has neither.
func UnixLines(text string) string {
	if !strings.Contains(text, "\r") {
		return text
	}
	var out strings.Builder
	out.Grow(len(text))
	for {
		line, rest, found := strings.Cut(text, "\r")
		out.WriteString(line)
		if !found {
			return out.String()
		}
		out.WriteByte('\n')
		text = strings.TrimPrefix(rest, "\n")
	}
}
