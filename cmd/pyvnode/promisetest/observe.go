package promisetest

import (
	"encoding/json"
	"errors"
	"io"
	"regexp"
	"strings"
)

// Observe returns the fields of a stream of JSON values, as if each were a field with this name.
func Observe(name, output string) (Fields, error) {
	f := Fields{}
	for dec := json.NewDecoder(strings.NewReader(output)); ; {
		var value any
		if err := dec.Decode(&value); errors.Is(err, io.EOF) {
			return f, nil
		} else if err != nil {
			return nil, err
		}
		f.observe(name+":", value)
	}
}

// fieldName matches the keys that are names of fields, as opposed to IDs and other data.
var fieldName = regexp.MustCompile(`^[A-Za-z_]\w{0,30}$`)

// observe adds a value under the key that consists of prefix and its type.
func (f Fields) observe(prefix string, value any) {
	switch v := value.(type) {
	case nil:
		f[prefix+"null"] = Fields{}
	case string:
		f[prefix+"string"] = Fields{}
	case float64:
		f[prefix+"number"] = Fields{}
	case bool:
		f[prefix+"bool"] = Fields{}
	case []any:
		if len(v) == 0 {
			f[prefix+emptyList] = Fields{}
		}
		for _, element := range v {
			f.observe(prefix+emptyList, element)
		}
	case map[string]any:
		inside := Fields{}
		for name, member := range v {
			if !fieldName.MatchString(name) {
				name = "*"
			}
			inside.observe(name+":", member)
		}
		f.Add(Fields{prefix + "object": inside})
	}
}
