package cards

import (
	"bytes"
	"io"
	"slices"
	"unicode"
)

// render executes a template. Titles and names come from the ledger, so it blanks the characters
// with which they could reorder the text around them or command a printer. Joiners and direction
// marks stay, because Arabic and Urdu need them.
func render(to io.Writer, name string, data any) error {
	return templates().ExecuteTemplate(printWriter{to}, name, data)
}

// printWriter replaces unprintable characters with spaces. Each write must hold whole characters,
// as those of a template do.
type printWriter struct{ to io.Writer }

func (w printWriter) Write(text []byte) (int, error) {
	if plainASCII(text) {
		return w.to.Write(text)
	}
	_, err := w.to.Write(bytes.Map(func(r rune) rune {
		if unprintable(r) {
			return ' '
		}
		return r
	}, text))
	if err != nil {
		return 0, err
	}
	return len(text), nil
}

// plainASCII reports whether text has only printable ASCII characters and newlines.
func plainASCII(text []byte) bool {
	return !slices.ContainsFunc(text, func(c byte) bool { return (c < ' ' && c != '\n') || c > '~' })
}

// unprintable reports whether r is a control character other than a newline, or a bidirectional
// embedding, override or isolate.
func unprintable(r rune) bool {
	control := unicode.IsControl(r) && r != '\n'
	embedsOrOverrides := '\u202a' <= r && r <= '\u202e'
	isolates := '\u2066' <= r && r <= '\u2069'
	return control || embedsOrOverrides || isolates
}
