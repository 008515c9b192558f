package taxclaim

import (
	"bytes"
	"embed"
	"encoding/json"
	"io"
	"path"
	"slices"
	"strings"

	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

//go:embed schemes/*.json
var schemeFiles embed.FS

// Scheme is a tax office's format for claiming tax back on gifts. The built-in schemes are in the
// schemes directory. Others can be read from a file in the same format.
type Scheme struct {
	Name     string      `json:"name"`
	Country  string      `json:"country"`
	Currency string      `json:"currency"`
	Least    string      `json:"least,omitempty"` // minimum that a donor must give in the period
	Columns  [][2]string `json:"columns"`         // pairs of heading and field name; see donorTotal.fields
	Date     string      `json:"date"`            // a Go date layout, such as 02/01/2006
	Needs    []string    `json:"needs"`           // donor fields that must not be empty
	Rules    string      `json:"rules,omitempty"` // "hmrc" adds the rules of Gift Aid; see giftaid.go
}

// Schemes returns the names of the built-in schemes.
func Schemes() (all []string) {
	files, _ := schemeFiles.ReadDir("schemes") // embedded, so it cannot fail
	for _, f := range files {
		all = append(all, strings.TrimSuffix(f.Name(), ".json"))
	}
	return all
}

// SchemeFile returns the JSON source of a built-in scheme.
func SchemeFile(name string) ([]byte, error) {
	raw, err := schemeFiles.ReadFile(path.Join("schemes", strings.ToLower(name)+".json"))
	if err != nil {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "name one of "+strings.Join(Schemes(), ", ")+", or a file of your own", "there is no tax scheme %q", record.Shorten(name))
	}
	return raw, nil
}

// SchemeNamed returns a built-in scheme.
func SchemeNamed(name string) (*Scheme, error) {
	raw, err := SchemeFile(name)
	if err != nil {
		return nil, err
	}
	return ReadScheme(bytes.NewReader(raw))
}

// ReadScheme parses and validates a scheme file.
func ReadScheme(in io.Reader) (*Scheme, error) {
	const most = 64 << 10
	s := &Scheme{}
	d := json.NewDecoder(io.LimitReader(in, most))
	d.DisallowUnknownFields()
	refuse := func(format string, args ...any) error {
		return problem.Refuse(problem.ClassBad, "bad-scheme", "use a built-in scheme as an example", "this is not a tax scheme: "+format, args...)
	}
	if err := d.Decode(s); err != nil {
		return nil, refuse("%v", err)
	}
	if s.Name == "" || s.Currency == "" || len(s.Columns) == 0 || s.Date == "" {
		return nil, refuse("it needs a name, a currency, columns and a date format")
	}
	if s.Rules != "" && s.Rules != hmrcRules {
		return nil, refuse("unknown rules %q", record.Shorten(s.Rules))
	}
	for _, field := range s.fields() {
		if _, ok := (&donorTotal{}).fields(s)[field]; !ok {
			return nil, refuse("unknown field %q", field)
		}
	}
	return s, nil
}

func (s *Scheme) fields() []string {
	all := slices.Clone(s.Needs)
	for _, c := range s.Columns {
		all = append(all, c[1])
	}
	return all
}
