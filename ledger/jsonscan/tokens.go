package jsonscan

import "strings"

// scalar skips a string, a number or a literal that begins with the character first.
func (s *Scanner) scalar(first byte) error {
	switch {
	case first == '"':
		return s.string()
	case first == '-' || isDigit(first):
		return s.number()
	case first == 't':
		return s.literal("true")
	case first == 'f':
		return s.literal("false")
	case first == 'n':
		return s.literal("null")
	}
	return s.fail(": want a value: text in quotes, a number, [ or {")
}

func (s *Scanner) string() error {
	s.at++
	for {
		s.at += plainLength(s.text[s.at:])
		switch s.here() {
		case '"':
			s.at++
			return nil
		case '\\':
			if err := s.escape(); err != nil {
				return err
			}
		default:
			return s.fail(": line breaks and other control characters in text are written as escapes, such as \\n")
		}
	}
}

// plainLength returns the number of leading bytes that stand for themselves in a string.
func plainLength(text []byte) int {
	for i, c := range text {
		if c == '"' || c == '\\' || c < ' ' {
			return i
		}
	}
	return len(text)
}

// escape skips an escape sequence, from its backslash.
func (s *Scanner) escape() error {
	const why = ": no such escape; a backslash itself is written as \\\\"
	s.at++
	kind := s.here()
	if !s.skipOneOf(`"\/bfnrtu`) {
		return s.fail(why)
	}
	if kind != 'u' {
		return nil
	}

	for range 4 {
		if !s.skipOneOf("0123456789abcdefABCDEF") {
			return s.fail(why)
		}
	}
	return nil
}

func (s *Scanner) number() error {
	s.skipOneOf("-")
	if !s.skipOneOf("0") && !s.digits() {
		return s.fail(" is not allowed in a number")
	}
	if s.skipOneOf(".") && !s.digits() {
		return s.fail(" is not allowed after the decimal point")
	}

	if s.skipOneOf("eE") {
		s.skipOneOf("+-")
		if !s.digits() {
			return s.fail(" is not allowed in an exponent")
		}
	}
	return nil
}

// skipOneOf skips the current character if it is in set, and reports whether it was.
func (s *Scanner) skipOneOf(set string) bool {
	if strings.IndexByte(set, s.here()) < 0 {
		return false
	}
	s.at++
	return true
}

// digits skips digits and reports whether there were any.
func (s *Scanner) digits() bool {
	from := s.at
	for isDigit(s.here()) {
		s.at++
	}
	return s.at > from
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

func (s *Scanner) literal(text string) error {
	for i := range len(text) {
		if s.here() != text[i] {
			return s.fail(" is not allowed in " + text)
		}
		s.at++
	}
	return nil
}
