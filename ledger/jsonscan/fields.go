package jsonscan

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Field says where [Scanner.Fields] stores the value of an object's member.
type Field struct {
	Name string
	// Into is a pointer to a [json.RawMessage] or a scalar, or a [Reader].
	Into any
}

// Reader is a function that reads the next value of a scanner.
type Reader func(*Scanner) error

// Fields reads an object into fields, as encoding/json reads one into a struct: names match in any case,
// and null is like an empty object. It rejects unknown members, and a field with two values.
func (s *Scanner) Fields(fields []Field) error {
	if s.Peek() != '{' {
		text, err := s.Value()
		if err == nil && string(text) != "null" {
			err = errors.New("want an object")
		}
		return err
	}

	seen := make([][]byte, len(fields)) // the text of each field's value
	return s.Object(func(key []byte) error {
		name := Unquote(key)
		i := slices.IndexFunc(fields, func(f Field) bool { return strings.EqualFold(f.Name, name) })
		if i < 0 {
			return fmt.Errorf("unknown field %.60q", name)
		}

		s.Peek() // skips white space
		from := s.at
		if err := s.field(fields[i]); err != nil {
			return err
		}

		text := s.text[from:s.at]
		if seen[i] != nil && !MayRepeat(seen[i], text) {
			return fmt.Errorf("the field %q is given twice", name)
		}
		seen[i] = text
		return nil
	})
}

// MayRepeat reports whether an object may give a field twice, with these two JSON values. A scalar
// that is repeated with the same value is harmless. A repeated object or array is rejected even if
// it is equal, because it may be meant as a second item, such as a second gift of the same amount.
func MayRepeat(first, second []byte) bool {
	isScalar := !bytes.HasPrefix(second, []byte("{")) && !bytes.HasPrefix(second, []byte("["))
	return isScalar && bytes.Equal(first, second)
}

// field reads the next value into f.
func (s *Scanner) field(f Field) error {
	if read, ok := f.Into.(Reader); ok {
		return read(s)
	}
	text, err := s.Value()
	if err != nil {
		return err
	}

	if into, ok := f.Into.(*json.RawMessage); ok {
		*into = bytes.Clone(text)
		return nil
	}
	if into, ok := f.Into.(*string); ok && text[0] == '"' {
		*into = Unquote(text)
		return nil
	}
	if err := json.Unmarshal(text, f.Into); err != nil {
		return fmt.Errorf("the field %q: %w", f.Name, err)
	}
	return nil
}
