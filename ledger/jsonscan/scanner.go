// Package jsonscan reads JSON (RFC 8259) in one pass, without copying it.
//
// This package is internal to pyvnode, and can change with every release.
//
// Package encoding/json validates a text before it decodes it, and again for each nested value that is
// decoded separately. The write path uses a [Scanner] instead, because those passes cost a busy node
// a tenth of its time. Its syntax errors also keep their wording and offsets across Go versions.
package jsonscan

import (
	"bytes"
	"encoding/json"
	"fmt"
	"unicode/utf8"
)

// maxDepth is the deepest nesting of objects and arrays, the same as encoding/json's.
const maxDepth = 10_000

// Scanner reads the values of a JSON text in order. It must not be used after an error.
type Scanner struct {
	text []byte
	at   int

	depth   int
	deepest int
	spaced  bool
}

// New returns a scanner at the beginning of text.
func New(text []byte) *Scanner { return &Scanner{text: text} }

// SyntaxError describes the first character at which a text stops being JSON.
type SyntaxError struct{ message string }

func (e *SyntaxError) Error() string { return e.message }

// fail returns the error for the current character. why completes the message.
func (s *Scanner) fail(why string) error {
	if s.at >= len(s.text) {
		return ErrTruncated
	}
	r, _ := utf8.DecodeRune(s.text[s.at:])
	return &SyntaxError{fmt.Sprintf("%q at byte %d%s", r, s.at+1, why)}
}

// ErrTruncated is the [*SyntaxError] of a text that ends before its value does.
var ErrTruncated error = &SyntaxError{"the JSON ends too early"}

// Offset returns the number of bytes read so far.
func (s *Scanner) Offset() int { return s.at }

// Deepest returns the deepest nesting of objects and arrays so far.
func (s *Scanner) Deepest() int { return s.deepest }

// Spaced reports whether there has been any white space outside strings.
func (s *Scanner) Spaced() bool { return s.spaced }

// Peek skips white space and returns the next character, or zero at the end.
func (s *Scanner) Peek() byte {
	for {
		switch c := s.here(); c {
		case ' ', '\t', '\r', '\n':
			s.at++
			s.spaced = true
		default:
			return c
		}
	}
}

func (s *Scanner) here() byte {
	if s.at >= len(s.text) {
		return 0
	}
	return s.text[s.at]
}

// End returns an error unless only white space is left.
func (s *Scanner) End() error {
	if s.Peek(); s.at < len(s.text) {
		return s.fail(": unexpected data after the value")
	}
	return nil
}

// Only validates the next value, and returns an error unless the text ends after it. It combines
// [Scanner.Value] and [Scanner.End].
func (s *Scanner) Only() error {
	if _, err := s.Value(); err != nil {
		return err
	}
	return s.End()
}

// Value validates the next value, and returns its part of the text.
func (s *Scanner) Value() (text []byte, err error) {
	first := s.Peek()
	from := s.at
	switch first {
	case '{':
		err = s.Object(func([]byte) error { return s.skip() })
	case '[':
		err = s.Array(s.skip)
	default:
		err = s.scalar(first)
	}
	return s.text[from:s.at], err
}

func (s *Scanner) skip() error {
	_, err := s.Value()
	return err
}

// Object reads the object whose brace [Scanner.Peek] has returned. It calls member with each key, in its
// quotes. member must read the value.
func (s *Scanner) Object(member func(key []byte) error) error {
	return s.container('}', func() error {
		if s.Peek() != '"' {
			return s.fail(": want a key in quotes")
		}
		key, err := s.Value()
		if err != nil {
			return err
		}

		if s.Peek() != ':' {
			return s.fail(": want a colon after the key")
		}
		s.at++
		return member(key)
	})
}

// Array reads the array whose bracket [Scanner.Peek] has returned. element must read one value.
func (s *Scanner) Array(element func() error) error { return s.container(']', element) }

// container calls item for each item of an object or array, up to the character end.
func (s *Scanner) container(end byte, item func() error) error {
	s.depth++
	if s.depth > maxDepth {
		return s.fail(" begins a value that is nested too deep")
	}
	s.deepest = max(s.deepest, s.depth)
	s.at++

	for more := s.Peek() != end; more; {
		if err := item(); err != nil {
			return err
		}
		switch s.Peek() {
		case ',':
			s.at++
		case end:
			more = false
		default:
			return s.fail(": want a comma or " + string(end) + " after the value")
		}
	}

	s.at++
	s.depth--
	return nil
}

// Unquote returns the content of a string that a [Scanner] has read. Like encoding/json, it replaces
// invalid UTF-8 and unpaired surrogates by U+FFFD.
func Unquote(quoted []byte) string {
	if content := quoted[1 : len(quoted)-1]; bytes.IndexByte(content, '\\') < 0 && utf8.Valid(content) {
		return string(content)
	}

	var unescaped string
	_ = json.Unmarshal(quoted, &unescaped) // the scanner has validated it
	return unescaped
}
