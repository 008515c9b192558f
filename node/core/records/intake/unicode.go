package intake

import (
	"bytes"
	"errors"
	"strconv"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// ErrNotUnicode is the error of [CheckUnicode].
var ErrNotUnicode = errors.New(`the text is not valid UTF-8, or has an unpaired surrogate such as \ud800`)

// CheckUnicode rejects JSON with invalid UTF-8 or an unpaired surrogate. Decoding would replace either
// with U+FFFD, which alters the text and makes different strings equal. The JSON must be well formed.
func CheckUnicode(text []byte) error {
	if !utf8.Valid(text) {
		return ErrNotUnicode
	}

	for {
		at := bytes.IndexByte(text, '\\')
		if at < 0 {
			return nil
		}

		var first, second rune
		if first, text = cutEscape(text[at:]); !utf16.IsSurrogate(first) {
			continue
		}
		if second, text = cutEscape(text); utf16.DecodeRune(first, second) == unicode.ReplacementChar {
			return ErrNotUnicode
		}
	}
}

// cutEscape removes a JSON escape sequence, if any, from the start of text. It returns the UTF-16 code
// unit of a \u escape, and otherwise 0.
func cutEscape(text []byte) (unit rune, rest []byte) {
	switch {
	case text[0] != '\\':
		return 0, text
	case text[1] != 'u':
		return 0, text[2:]
	}

	n, _ := strconv.ParseUint(string(text[2:6]), 16, 16) // well-formed JSON has four hex digits here
	return rune(n), text[6:]
}
