package jsonlimit

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
	"testing"
)

type mebibyte struct{ _ [1 << 20]byte }

type inner struct{ Embedded []mebibyte }

type request struct {
	inner
	Name     string     `json:"name,omitempty"`
	List     []mebibyte `json:"items"`
	Pointers []*mebibyte
	Map      map[string]mebibyte
	Batch    []request
	Any      any
	Raw      json.RawMessage
}

func list(item string, n int) string { return "[" + strings.Repeat(item+",", n-1) + item + "]" }

func TestLimits(t *testing.T) {
	many := list("{}", MaxDecoded>>20+1)
	for name, test := range map[string]struct{ text, want string }{
		"ordinary":           {` {"name": "a\"]", "items": [{}, null], "any": {"a": [1, true]}} `, ""},
		"raw text":           {`{"raw":` + many + `}`, ""},
		"list":               {`{"items":` + many + `}`, "160 MiB"},
		"escaped key":        {`{"\u0049TEMS":` + many + `}`, "160 MiB"},
		"embedded field":     {`{"embedded":` + many + `}`, "160 MiB"},
		"pointers":           {`{"pointers":` + many + `}`, "160 MiB"},
		"map":                {`{"map":{` + strings.Repeat(`"a":{},`, 200) + `"b":{}}}`, "160 MiB"},
		"untyped":            {`{"any":` + list("{}", 600_000) + `}`, "160 MiB"},
		"many short lists":   {`{"batch":` + list(`{"items":[{},{}]}`, 100) + `}`, "160 MiB"},
		"after a wrong type": {`{"name":[{}],"items":` + many + `}`, "160 MiB"},
		"deep":               {strings.Repeat(`{"batch":[`, 40) + strings.Repeat(`]}`, 40), "64 levels"},
		"two values":         {`{"name":"a","Name":"b"}`, "given twice"},
		"two equal lists":    {`{"batch":[{}],"batch":[{}]}`, "given twice"},
		"one value twice":    {`{"name":"a","name": "a"}`, ""},
		"unknown field":      {`{"other":1}`, "unknown field"},
		"trailing text":      {`{} {}`, "after top-level value"},
		"empty":              {``, "unexpected end"},
	} {
		err := UnmarshalStrict([]byte(test.text), new(request))
		if (err == nil) != (test.want == "") || (err != nil && !strings.Contains(err.Error(), test.want)) {
			t.Errorf("%s: got %v, want %q", name, err, test.want)
		}
	}
}

func FuzzWalkerReadsOneWholeValue(f *testing.F) {
	f.Add([]byte(`{"name":"\\","batch":[{"any":[-1e3,{"":null}]}],"map":{"a":{}},"x":[[],"}"]}`))
	f.Add([]byte(` 12`))
	f.Fuzz(func(t *testing.T, text []byte) {
		w := walker{rest: text, room: MaxDecoded}
		if json.Valid(text) && w.value(reflect.TypeFor[request](), 0) == nil && len(bytes.TrimSpace(w.rest)) > 0 {
			t.Errorf("%q was not read", w.rest)
		}
	})
}
