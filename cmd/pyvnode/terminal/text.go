package terminal

import (
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/width"

	"pyvnode/node/text/visible"
)

// Everything that people see goes through printable: names of networks, kinds, payloads, what peers
// say, names of files. Others chose such text, and a terminal obeys some of it. What is written
// here, cell by cell and line by line, calls it itself, so that no caller has to think of it.

// screen is how many columns what is printed takes at most; longer is only what cannot be broken.
const Screen = 80

// Printable returns a text that stays on its line and shows all there is; see [visible.Text].
func Printable(text string) string { return visible.Text(text) }

// PrintableLines is printable for a text whose line breaks are to stay.
func PrintableLines(text string) string {
	lines := strings.Split(text, "\n")
	for i, l := range lines {
		lines[i] = Printable(l)
	}
	return strings.Join(lines, "\n")
}

// PrintableWriter makes all that is written through it printable, line breaks apart. Each Write is
// text by itself.
func PrintableWriter(w io.Writer) io.Writer { return printableWriter{w} }

type printableWriter struct{ io.Writer }

func (w printableWriter) Write(text []byte) (int, error) {
	if _, err := io.WriteString(w.Writer, PrintableLines(string(text))); err != nil {
		return 0, err
	}
	return len(text), nil
}

// ColumnsOf returns how many columns of a terminal a printable text takes.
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

// wrap breaks a text at spaces into lines of at most so many columns. What has no space is not
// broken.
func wrap(text string, columns int) []string {
	if ColumnsOf(text) <= columns {
		return []string{text}
	}
	var lines []string
	line, used := "", 0
	for word := range strings.SplitSeq(text, " ") {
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

// layout fills lines of a screen with pieces that each have a column to begin at.
type layout struct {
	b    strings.Builder
	used int // columns of the last line
}

// columnGap is how many spaces are between two columns.
const columnGap = 2

// minIndent is how far in a line begins at least that goes on with the one before.
const minIndent = 2

// put writes a printable text at a column, or on a new line where something stands there already.
// It is broken at spaces if it is too long; what still is begins further to the left, on a line
// of its own.
func (l *layout) put(column int, text string) {
	if text == "" {
		return
	}
	lines := wrap(text, Screen-column)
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

// end ends a line.
func (l *layout) end() {
	l.b.WriteByte('\n')
	l.used = 0
}

func (l *layout) writeTo(w io.Writer) error {
	_, err := io.WriteString(w, l.b.String())
	return err
}
