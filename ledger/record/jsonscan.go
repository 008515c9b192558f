package record

import "strings"

// jsonScan locates and describes the first syntax error in a JSON text (RFC 8259). encoding/json
// does that too, but its wording and offsets vary between Go versions.
type jsonScan struct {
	text  []byte
	at    int
	depth int
}

// maxScan is the maximum nesting depth, the same as encoding/json's.
const maxScan = 10_000

// document advances s.at to the first bad character and returns the rest of the error message. If
// s.at reaches the end, the text is either truncated or valid.
func (s *jsonScan) document() string {
	if why := s.value(); why != "" {
		return why
	}
	s.space()
	return ": unexpected data after the value"
}

func (s *jsonScan) space() {
	for s.at < len(s.text) && strings.IndexByte(" \t\r\n", s.text[s.at]) >= 0 {
		s.at++
	}
}

// next skips white space and returns the next character, or zero at the end.
func (s *jsonScan) next() byte {
	s.space()
	return s.here()
}

func (s *jsonScan) here() byte {
	if s.at >= len(s.text) {
		return 0
	}
	return s.text[s.at]
}

// value skips a value. Like the other scanning methods, it returns "" on success.
func (s *jsonScan) value() string {
	switch c := s.next(); {
	case c == '{' || c == '[':
		if s.depth++; s.depth > maxScan {
			return " begins a value that is nested too deep"
		}
		defer func() { s.depth-- }()
		s.at++
		return s.members(c == '{')
	case c == '"':
		return s.string()
	case c == '-' || c >= '0' && c <= '9':
		return s.number()
	case c == 't':
		return s.literal("true")
	case c == 'f':
		return s.literal("false")
	case c == 'n':
		return s.literal("null")
	}
	return ": want a value: text in quotes, a number, [ or {"
}

// members skips the rest of an object or array.
func (s *jsonScan) members(object bool) string {
	end, more := byte(']'), ": want a comma or ] after the value"
	if object {
		end, more = '}', ": want a comma or } after the value"
	}
	if s.next() == end {
		s.at++
		return ""
	}
	for {
		if object {
			if s.next() != '"' {
				return ": want a key in quotes"
			}
			if why := s.string(); why != "" {
				return why
			}
			if s.next() != ':' {
				return ": want a colon after the key"
			}
			s.at++
		}
		if why := s.value(); why != "" {
			return why
		}
		switch s.next() {
		case ',':
			s.at++
		case end:
			s.at++
			return ""
		default:
			return more
		}
	}
}

func (s *jsonScan) string() string {
	const early = " ends the text too early"
	const escape = ": no such escape; a backslash itself is written as \\\\"
	for s.at++; s.at < len(s.text); s.at++ {
		switch c := s.text[s.at]; {
		case c == '"':
			s.at++
			return ""
		case c < ' ':
			return ": line breaks and other control characters in text are written as escapes, such as \\n"
		case c != '\\':
			continue
		}
		s.at++
		digits := 0
		switch c := s.here(); {
		case s.at == len(s.text):
			return early
		case c == 'u':
			digits = 4
		case strings.IndexByte(`"\/bfnrt`, c) < 0:
			return escape
		}
		for range digits {
			if s.at++; s.at == len(s.text) {
				return early
			}
			if strings.IndexByte("0123456789abcdefABCDEF", s.text[s.at]) < 0 {
				return escape
			}
		}
	}
	return early
}

func (s *jsonScan) number() string {
	if s.here() == '-' {
		s.at++
	}
	switch c := s.here(); {
	case c == '0':
		s.at++
	case !s.digits():
		return " is not allowed in a number"
	}
	if s.here() == '.' {
		if s.at++; !s.digits() {
			return " is not allowed after the decimal point"
		}
	}
	if c := s.here(); c == 'e' || c == 'E' {
		s.at++
		if c := s.here(); c == '+' || c == '-' {
			s.at++
		}
		if !s.digits() {
			return " is not allowed in an exponent"
		}
	}
	return ""
}

// digits skips digits and reports whether there were any.
func (s *jsonScan) digits() bool {
	from := s.at
	for c := s.here(); c >= '0' && c <= '9'; c = s.here() {
		s.at++
	}
	return s.at > from
}

func (s *jsonScan) literal(text string) string {
	for i := range len(text) {
		if s.here() != text[i] {
			return " is not allowed in " + text
		}
		s.at++
	}
	return ""
}
