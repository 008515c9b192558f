package terminal

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"pyvnode/node/base/problem"
)

// Talk prints an informational message to standard error, unless Quiet is set.
func (t *Terminal) Talk(format string, args ...any) {
	if !t.Quiet {
		_ = PrintLine(t.Stderr, format, args...) // informational only
	}
}

// PrintJSON prints v as one line of JSON.
func PrintJSON(w io.Writer, v any) error {
	to := PrintableWriter(w)
	if r, ok := w.(results); ok && r.earlierMissing() {
		to = markingWriter{to}
	}
	enc := json.NewEncoder(to)
	enc.SetEscapeHTML(false)
	return enc.Encode(v)
}

// MarkResults has [PrintJSON] mark each result on standard output if earlierMissing reports true.
// Signed documents and exports are not printed that way, and stay as they are.
func (t *Terminal) MarkResults(earlierMissing func() bool) {
	if r, ok := t.Stdout.(results); t.JSON() && (!ok || !r.earlierMissing()) {
		t.Stdout = results{t.Stdout, earlierMissing}
	}
}

// results is standard output after [Terminal.MarkResults].
type results struct {
	io.Writer
	earlierMissing func() bool
}

// markingWriter relies on a [json.Encoder] writing each value in one call.
type markingWriter struct{ io.Writer }

func (w markingWriter) Write(value []byte) (int, error) {
	if _, err := w.Writer.Write(problem.MarkEarlierMissing(value)); err != nil {
		return 0, err
	}
	return len(value), nil
}

// Buffered calls do with a buffered standard output. It flushes even if do fails, so that partial
// results are shown.
func (t *Terminal) Buffered(do func(w io.Writer) error) error {
	w := bufio.NewWriterSize(t.Stdout, 64<<10)
	var to io.Writer = w
	if r, ok := t.Stdout.(results); ok {
		to = results{w, r.earlierMissing}
	}
	err := do(to)
	if flushing := w.Flush(); err == nil {
		err = flushing
	}
	return err
}

// PrintLine prints one line, escaping any control characters in it.
func PrintLine(w io.Writer, format string, args ...any) error {
	_, err := io.WriteString(w, Printable(fmt.Sprintf(format, args...))+"\n")
	return err
}

// Pairs prints labels and values in two columns, wrapping long values. If a label takes half the
// line or more, its value starts on the next line.
func Pairs(w io.Writer, rows ...[2]string) error {
	const half = 40
	width := 0
	for _, r := range rows {
		if n := ColumnsOf(Printable(r[0])); n < half {
			width = max(width, n)
		}
	}
	var l layout
	for _, r := range rows {
		l.put(0, Printable(r[0]))
		l.put(width+columnGap, Printable(r[1]))
		l.end()
	}
	return l.writeTo(w)
}

// Columns prints one row in columns of fixed widths, so tables can be streamed. After a cell that
// overflows, the remaining cells continue in their columns on the next line.
func Columns(w io.Writer, widths []int, cells ...string) error {
	var l layout
	at := 0
	for i, cell := range cells {
		l.put(at, Printable(cell))
		at += widths[i] + columnGap
	}
	l.end()
	return l.writeTo(w)
}

// ColumnsFit reports whether [Columns] prints cells of these widths on one line.
func ColumnsFit(widths []int) bool {
	total := columnGap * (len(widths) - 1)
	for _, width := range widths {
		total += width
	}
	return total <= Screen
}

// Indented prints a detail line below a row.
func Indented(w io.Writer, text string) error {
	var l layout
	l.put(columnGap, Printable(text))
	l.end()
	return l.writeTo(w)
}

// RowsOrNone prints a table with headings, or "none" if there are no rows.
func RowsOrNone(w io.Writer, widths []int, heads []string, rows [][]string) error {
	if len(rows) == 0 {
		return PrintLine(w, "none")
	}
	for _, row := range append([][]string{heads}, rows...) {
		if err := Columns(w, widths, row...); err != nil {
			return err
		}
	}
	return nil
}

// Time layouts for text output.
const (
	layoutUTC   = "2006-01-02 15:04:05 UTC"
	layoutLocal = "2006-01-02 15:04:05 -07:00"
)

func UTC(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return t.UTC().Format(layoutUTC)
}

// ShortUTC formats t without the zone, for columns whose heading says UTC.
func ShortUTC(t time.Time) string { return strings.TrimSuffix(UTC(t), " UTC") }

func UTCAndLocal(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return t.UTC().Format(layoutUTC) + " (local " + t.Local().Format(layoutLocal) + ")"
}

// RawOut returns standard output for verbatim data. On a terminal, control characters are escaped.
func (t *Terminal) RawOut() io.Writer {
	if IsTerminal(t.Stdout) {
		return PrintableWriter(t.Stdout)
	}
	return t.Stdout
}
