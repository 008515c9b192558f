package vault

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// Length limits for a person's fields, in bytes of UTF-8.
const (
	MaxField = 1000
	MaxNotes = 4000
)

// Person holds a person's data. The JSON names follow the original's kind "voter"
// (docs/design/original-protocol.md §10), plus "number", which the association assigns. Only the name is
// required. All values must be in the form that [Clean] returns.
type Person struct {
	Name      string `json:"name"`
	Born      string `json:"dob,omitempty"` // YYYY-MM-DD
	BornIn    string `json:"lob,omitempty"`
	Nick      string `json:"nick,omitempty"`
	Address   string `json:"addr1,omitempty"`
	Address2  string `json:"addr2,omitempty"`
	City      string `json:"city,omitempty"`
	Territory string `json:"terr,omitempty"`
	Zip       string `json:"zip,omitempty"`
	Country   string `json:"country,omitempty"`
	Phone     string `json:"phone,omitempty"`
	Phone2    string `json:"phone2,omitempty"`
	Email     string `json:"email,omitempty"`
	Email2    string `json:"email2,omitempty"`
	Notes     string `json:"notes,omitempty"`
	Number    string `json:"number,omitempty"`   // member, household or customer number
	Voter     string `json:"uuid,omitempty"`     // the voter ID, if one already existed
	Language  string `json:"language,omitempty"` // language tag for letters, such as de; empty for the default
}

// Field gives read and write access to one field of a person.
type Field struct {
	Name string // the JSON name
	Text *string
}

// Fields returns the person's fields, sorted by name.
func (p *Person) Fields() []Field {
	return []Field{
		{"addr1", &p.Address}, {"addr2", &p.Address2}, {"city", &p.City}, {"country", &p.Country}, {"dob", &p.Born}, {"email", &p.Email},
		{"email2", &p.Email2}, {"language", &p.Language}, {"lob", &p.BornIn}, {"name", &p.Name}, {"nick", &p.Nick}, {"notes", &p.Notes}, {"number", &p.Number},
		{"phone", &p.Phone}, {"phone2", &p.Phone2}, {"terr", &p.Territory}, {"uuid", &p.Voter}, {"zip", &p.Zip},
	}
}

// FieldNames returns the sorted field names.
func FieldNames() (names []string) {
	for _, f := range new(Person).Fields() {
		names = append(names, f.Name)
	}
	return names
}

// private is printed in place of redacted values.
const private = "[private]"

// Format implements [fmt.Formatter] and redacts the person. Code that shows a person to an
// authorised user must access the fields explicitly.
func (Person) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, private) }

// LogValue implements [slog.LogValuer].
func (Person) LogValue() slog.Value { return slog.StringValue(private) }

// Clean normalises a field value: Unicode NFC, with white space trimmed and collapsed to single
// spaces. It leaves invalid characters for [Person.Check] to report.
func Clean(text string) string { return strings.Join(strings.Fields(norm.NFC.String(text)), " ") }

// Check returns a [*FieldError] for the first invalid field.
func (p *Person) Check() error {
	for _, f := range p.Fields() {
		if err := CheckField(f.Name, *f.Text); err != nil {
			return err
		}
	}
	return nil
}

// CheckField returns a [*FieldError] if text is not a valid value for the field.
func CheckField(name, text string) error {
	limit := MaxField
	if name == "notes" {
		limit = MaxNotes
	}
	bad := ""
	switch {
	case name == "name" && text == "":
		bad = "it is empty"
	case len(text) > limit:
		bad = fmt.Sprintf("it is longer than %d bytes", limit)
	case !utf8.ValidString(text):
		bad = "it is not valid UTF-8"
	case strings.ContainsFunc(text, unprintable):
		bad = "it contains unprintable characters"
	case text != Clean(text):
		bad = "it is not in Unicode normal form C, or has extra spaces"
	case name == "dob" && text != "" && !isDate(text):
		bad = "it is not a date; write YYYY-MM-DD"
	}
	if bad != "" {
		return &FieldError{name, bad}
	}
	return nil
}

// unprintable reports whether r is forbidden in a field. The zero-width joiners are allowed, since
// some scripts need them.
func unprintable(r rune) bool {
	const joiner, nonJoiner = '\u200d', '\u200c'
	return !unicode.IsPrint(r) && r != joiner && r != nonJoiner
}

func isDate(text string) bool {
	_, err := time.Parse(time.DateOnly, text)
	return err == nil
}

// Canonical returns the bytes that a commitment covers. See the package documentation.
func (p *Person) Canonical() []byte {
	fields, size := p.Fields(), len("{}")
	for _, f := range fields {
		if *f.Text != "" {
			size += len(`"":"",`) + len(f.Name) + len(*f.Text)
		}
	}
	out := append(make([]byte, 0, size), '{') // an open vault keeps the result, so it must not be oversized
	for _, f := range fields {
		if *f.Text == "" {
			continue
		}
		if len(out) > 1 {
			out = append(out, ',')
		}
		out = append(append(append(out, '"'), f.Name...), `":"`...)
		for _, c := range []byte(*f.Text) {
			if c == '"' || c == '\\' {
				out = append(out, '\\')
			}
			out = append(out, c)
		}
		out = append(out, '"')
	}
	return append(out, '}')
}

// ParsePerson parses a JSON object of a person's fields, and cleans and validates them. Errors
// never quote the input.
func ParsePerson(raw []byte) (Person, error) {
	var p Person
	if !utf8.Valid(raw) {
		return p, errors.New("it is not valid UTF-8")
	}
	given, err := parseStringObject(raw)
	if err != nil {
		return p, err
	}
	fields := p.Fields()
	for name, text := range given {
		at, known := slices.BinarySearchFunc(fields, name, func(f Field, name string) int { return cmp.Compare(f.Name, name) })
		if !known {
			return p, fmt.Errorf("it has a field that is not one of %s", strings.Join(FieldNames(), ", "))
		}
		*fields[at].Text = Clean(text)
	}
	return p, p.Check()
}

// parseStringObject parses a flat JSON object of strings and rejects duplicate names.
func parseStringObject(raw []byte) (map[string]string, error) {
	texts := map[string]string{}
	broken := errors.New("it is not a JSON object with only string values")
	dec := json.NewDecoder(bytes.NewReader(raw))
	text := func() (string, bool) {
		token, err := dec.Token()
		text, ok := token.(string)
		return text, err == nil && ok
	}
	if token, err := dec.Token(); err != nil || token != json.Delim('{') {
		return nil, broken
	}
	for dec.More() {
		name, named := text()
		value, ok := text()
		if !named || !ok {
			return nil, broken
		}
		if _, twice := texts[name]; twice {
			return nil, errors.New("it has a duplicate field")
		}
		texts[name] = value
	}
	if token, err := dec.Token(); err != nil || token != json.Delim('}') {
		return nil, broken
	}
	if _, err := dec.Token(); !errors.Is(err, io.EOF) {
		return nil, errors.New("unexpected data after the JSON object")
	}
	return texts, nil
}
