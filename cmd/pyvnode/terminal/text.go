package terminal

import (
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/width"

	"pyvnode/node/base/text/visible"
)

// Network names, kinds, payloads, peer messages and file names are untrusted, and may contain
// terminal escape sequences. This package's printing functions escape them with Printable, so that
// callers need not.

// Screen is the output width in columns. Only text without spaces may exceed it.
const Screen = 80

// Printable escapes control and invisible characters; see [visible.Text].
func Printable(text string) string { return visible.Text(text) }

// PrintableLines is like [Printable], but keeps newlines.
func PrintableLines(text string) string {
	lines := strings.Split(text, "\n")
	for i, l := range lines {
		lines[i] = Printable(l)
	}
	return strings.Join(lines, "\n")
}

// PrintableWriter returns a writer that applies [PrintableLines] to each Write separately.
func PrintableWriter(w io.Writer) io.Writer { return printableWriter{w} }

type printableWriter struct{ io.Writer }

func (w printableWriter) Write(text []byte) (int, error) {
	if _, err := io.WriteString(w.Writer, PrintableLines(string(text))); err != nil {
		return 0, err
	}
	return len(text), nil
}

// ColumnsOf returns the display width of printable text.
func ColumnsOf(text string) int {
	n := 0
	for _, r := range text {
		switch {
		case r < utf8.RuneSelf:
			n++
		case unicode.In(r, unicode.Mn, unicode.Me):
		default:
			n++
			if k := width.LookupRune(r).Kind(); k == width.EastAsianWide || k == width.EastAsianFullwidth {
				n++
			}
		}
	}
	return n
}

// Wrap breaks text at spaces into lines of at most columns. Words are never split.
func Wrap(text string, columns int) []string {
	if ColumnsOf(text) <= columns {
		return []string{text}
	}
	return wrapWords(strings.Split(text, " "), columns)
}

// wrapWords fills lines with whole words.
func wrapWords(words []string, columns int) []string {
	var lines []string
	line, used := "", 0
	for _, word := range words {
		switch n := ColumnsOf(word); {
		case line != "" && used+1+n > columns:
			lines = append(lines, strings.TrimRight(line, " "))
			line, used = word, n
		case line == "" && used == 0:
			line, used = word, n
		default:
			line, used = line+" "+word, used+1+n
		}
	}
	return append(lines, line)
}

// layout builds screen lines from pieces of text placed at given columns.
type layout struct {
	b    strings.Builder
	used int // width of the current line
}

// columnGap is the number of spaces between columns.
const columnGap = 2

// minIndent is the minimum indentation of a continuation line.
const minIndent = 2

// put writes printable text at column, starting a new line if that column is taken. Long text wraps
// at spaces; a word that still does not fit goes on its own line, further left.
func (l *layout) put(column int, text string) {
	if text == "" {
		return
	}
	lines := Wrap(text, Screen-column)
	first := ColumnsOf(lines[0])
	if l.used > 0 && (l.used+columnGap > column || column+first > Screen) {
		l.end()
	}
	for i, line := range lines {
		if i > 0 {
			l.end()
		}
		at := column
		if n := ColumnsOf(line); at+n > Screen && at > 0 {
			at = min(at, 2*minIndent)
			if at+n > Screen {
				at = min(at, minIndent)
			}
		}
		l.b.WriteString(strings.Repeat(" ", at-l.used))
		l.b.WriteString(line)
		l.used = at + ColumnsOf(line)
	}
}

// end ends the current line.
func (l *layout) end() {
	l.b.WriteByte('\n')
	l.used = 0
}

func (l *layout) writeTo(w io.Writer) error {
	_, err := io.WriteString(w, l.b.String())
	return err
}
