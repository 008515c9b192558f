// Package visible shows texts that others chose: names of networks, kinds, payloads, what peers
// say, names of files. A terminal obeys some of what can be in them, and a page shows some of it in
// another order or not at all.
//
// This package is internal to pyvnode, and can change with every release.
//
// What would not show, or not where it stands, is written as JSON escapes it, and bytes that are
// not UTF-8 as \xff. So JSON stays the same JSON, and a text is the same in a terminal and on a
// page.
package visible

import (
	"fmt"
	"iter"
	"strings"
	"unicode"
	"unicode/utf8"
)

// maxMarks is how many marks may stand on one letter. No script needs more, and piles of them reach
// into other lines.
const maxMarks = 6

// Text returns a text that stays on its line and shows all there is.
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

// Parts yields a text piece by piece: pieces that are as they were, and, with true, characters that
// would not show, each escaped.
func Parts(text string) iter.Seq2[string, bool] {
	return func(yield func(string, bool) bool) {
		if plain(text) {
			_ = text == "" || yield(text, false)
			return
		}
		marks := maxMarks // a mark with nothing before it would stand on what is not of this text
		from := 0         // of the piece that is as it was
		for i := 0; i < len(text); {
			r, size := utf8.DecodeRuneInString(text[i:])
			bad := r == utf8.RuneError && size == 1
			if !bad && !odd(r, &marks) {
				i += size
				continue
			}
			if from < i && !yield(text[from:i], false) || !yield(escape(r, bad, text[i]), true) {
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

// odd reports whether a character would not show, or not where it stands. Marks counts those that
// stand on the letter before.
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

// hidden reports whether a character that counts as printable shows nothing.
func hidden(r rune) bool {
	const brailleBlank = '\u2800'
	return r == brailleBlank || unicode.In(r, unicode.Other_Default_Ignorable_Code_Point, unicode.Variation_Selector)
}
