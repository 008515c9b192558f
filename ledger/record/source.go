package record

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"unicode/utf8"

	"pyvnode/ledger/jsonscan"
)

// byteOrderMark is U+FEFF in UTF-8. Some editors write it at the start of a file.
const byteOrderMark = "\ufeff"

// TrimMark returns text without a leading byte order mark.
func TrimMark(text []byte) []byte { return bytes.TrimPrefix(text, []byte(byteOrderMark)) }

// SourceBytes is the number of leading bytes that [ForeignForm] inspects.
const SourceBytes = 8

// ForeignForm recognizes common wrong file types by their first [SourceBytes], where UTF-8 text or
// one of our own formats was expected. It returns a description of the type and a hint for converting it.
// Both are empty if the type is not recognized.
func ForeignForm(start []byte) (what, hint string) {
	const unpack = "unpack it first, with "
	for _, f := range []struct{ magic, what, hint string }{
		{"\xff\xfe\x00\x00", "text in UTF-32", "save it as UTF-8"},
		{"\x00\x00\xfe\xff", "text in UTF-32", "save it as UTF-8"},
		{"\xff\xfe", "text in UTF-16", "save it as UTF-8"},
		{"\xfe\xff", "text in UTF-16", "save it as UTF-8"},
		{"\x1f\x8b", "compressed by gzip", unpack + "gunzip"},
		{"PK\x03\x04", "a zip archive", unpack + "unzip"},
		{"PK\x05\x06", "an empty zip archive", unpack + "unzip"},
		{"\x28\xb5\x2f\xfd", "compressed by zstd", unpack + "unzstd"},
		{"BZh", "compressed by bzip2", unpack + "bunzip2"},
		{"\xfd7zXZ\x00", "compressed by xz", unpack + "unxz"},
		{"7z\xbc\xaf\x27\x1c", "a 7-Zip archive", unpack + "7z"},
		{"SQLite f", "an SQLite database", ""},
		{"%PDF-", "a PDF document", ""},
	} {
		if strings.HasPrefix(string(start), f.magic) {
			return f.what, f.hint
		}
	}
	if len(start) >= 4 { // UTF-16 without a byte order mark: ASCII text has every other byte zero
		zero := func(i int) bool { return start[i] == 0 }
		switch {
		case zero(0) && !zero(1) && zero(2) && !zero(3), !zero(0) && zero(1) && !zero(2) && zero(3):
			return "text in UTF-16", "save it as UTF-8"
		}
	}
	return "", ""
}

// ExplainJSON returns a user-friendly description of err, an encoding/json error for text, saying
// where the problem is and what was found. err's own message would refer to Go types and to single
// bytes of a character.
func ExplainJSON(text []byte, err error) string {
	if what, hint := ForeignForm(text); what != "" {
		if hint != "" {
			hint = "; " + hint
		}
		return "it is " + what + hint
	}
	if !utf8.Valid(text) {
		return "it is not text in UTF-8"
	}
	if syntax := jsonscan.New(text).Only(); syntax != nil {
		return syntax.Error()
	}
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		where := ""
		if wrong.Field != "" {
			where = fmt.Sprintf("%q: ", wrong.Field)
		}
		return fmt.Sprintf("%swant %s, found %s", where, jsonWant(wrong.Type), jsonFound(wrong.Value))
	}
	return strings.TrimPrefix(err.Error(), "json: ")
}

// jsonWant describes the JSON value that decodes into t.
func jsonWant(t reflect.Type) string {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch t.Kind() {
	case reflect.Bool:
		return "true or false"
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return "a whole number"
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return "a whole number that is not negative"
	case reflect.Float32, reflect.Float64:
		return "a number"
	case reflect.Slice:
		if t.Elem().Kind() != reflect.Uint8 {
			return "a list"
		}
	case reflect.Map:
		return "an object"
	case reflect.Struct:
		if !reflect.PointerTo(t).Implements(reflect.TypeFor[interface{ UnmarshalText([]byte) error }]()) {
			return "an object"
		}
	}
	return "text in quotes"
}

// jsonFound translates the Value of a [json.UnmarshalTypeError] into plain words.
func jsonFound(value string) string {
	switch {
	case value == "string":
		return "text"
	case value == "bool":
		return "true or false"
	case value == "array":
		return "a list"
	case value == "object":
		return "an object"
	case value == "number":
		return "a number"
	}
	return value // "number 1.5"
}

// Shorten truncates untrusted text to 60 bytes and an ellipsis, for use in a message.
func Shorten(text string) string {
	const limit = 60
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit], "") + "…"
}
