// Package visible escapes untrusted text for display: network names, kinds, payloads, peer messages
// and file names. Such text can contain terminal control sequences, bidi overrides and invisible
// characters.
//
// This package is internal to pyvnode, and can change with every release.
//
// Those characters are written as JSON escapes, and invalid UTF-8 bytes as \xff. Escaped JSON
// therefore keeps its meaning, and text looks the same in a terminal and on a page.
package visible

import (
	"fmt"
	"iter"
	"strings"
	"unicode"
	"unicode/utf8"
)

// maxMarks is the maximum number of combining marks on one letter. No script needs more, and tall
// stacks overlap other lines.
const maxMarks = 6

// Text escapes control and invisible characters, so that text stays on one line and hides nothing.
func Text(text string) string {
	if plain(text) {
		return text
	}
	var b strings.Builder
	for part := range Parts(text) {
		b.WriteString(part)
	}
	return b.String()
}

// Parts yields text in pieces: unchanged runs with false, and escaped characters with true.
func Parts(text string) iter.Seq2[string, bool] {
	return func(yield func(string, bool) bool) {
		if plain(text) {
			_ = text == "" || yield(text, false)
			return
		}
		marks := maxMarks // a leading mark would combine with the surrounding text
		from := 0         // start of the current unchanged run
		for i := 0; i < len(text); {
			r, size := utf8.DecodeRuneInString(text[i:])
			bad := r == utf8.RuneError && size == 1
			if !bad && !odd(r, &marks) {
				i += size
				continue
			}
			if (from < i && !yield(text[from:i], false)) || !yield(escape(r, bad, text[i]), true) {
				return
			}
			i += size
			from = i
		}
		if from < len(text) {
			yield(text[from:], false)
		}
	}
}

func plain(text string) bool {
	for i := range len(text) {
		if text[i] < ' ' || text[i] > '~' {
			return false
		}
	}
	return true
}

// odd reports whether r must be escaped. marks counts the combining marks on the preceding letter.
func odd(r rune, marks *int) bool {
	switch {
	case unicode.In(r, unicode.Mn, unicode.Me):
		*marks++
		return *marks > maxMarks || hidden(r)
	case r == ' ':
		*marks = maxMarks
		return false
	}
	if *marks = 0; !unicode.IsPrint(r) || hidden(r) {
		*marks = maxMarks
		return true
	}
	return false
}

func escape(r rune, bad bool, first byte) string {
	switch {
	case bad:
		return fmt.Sprintf(`\x%02x`, first)
	case r == '\n':
		return `\n`
	case r == '\r':
		return `\r`
	case r == '\t':
		return `\t`
	case r > 0xffff:
		hi, lo := (r-0x10000)>>10+0xd800, (r-0x10000)&0x3ff+0xdc00
		return fmt.Sprintf(`\u%04x\u%04x`, hi, lo)
	}
	return fmt.Sprintf(`\u%04x`, r)
}

// hidden reports whether r is invisible although [unicode.IsPrint] accepts it.
func hidden(r rune) bool {
	const brailleBlank = '\u2800'
	return r == brailleBlank || unicode.In(r, unicode.Other_Default_Ignorable_Code_Point, unicode.Variation_Selector)
}
