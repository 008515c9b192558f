package promisetest

import (
	"go/token"
	"go/types"
	"strings"
	"testing"
)

// checkBreaks compares two trees as the guard does, with the older one read back from its text.
func checkBreaks(t *testing.T, was, is Fields, want string) {
	t.Helper()
	if got := strings.Join(is.Breaks(Read(was.String())), "; "); got != want {
		t.Errorf("%v becomes %v: got %q, want %q", was, is, got, want)
	}
}

func TestBreaksInOutput(t *testing.T) {
	t.Parallel()
	observe := func(output string) Fields {
		f, err := Observe("out", output)
		if err != nil {
			t.Fatal(err)
		}
		return f
	}
	for _, c := range []struct{ was, is, want string }{
		{`{"warnings":[]}`, `{"warnings":null}`, "out.warnings was [] and is null"},
		{`{"a":[]} {"a":[]}`, `{"a":[]} {"a":null}`, "out.a was [] and is [] or null"},
		{`{"a":{}}`, `{"a":null}`, "out.a was object and is null"},
		{`{"a":""}`, `{}`, "out.a is gone"},
		{`[{"a":1}]`, `[{"a":"1"}]`, "out.a was number and is string"},
		{`{"a":["x"]}`, `{"a":[{}]}`, "out.a was []string and is []object"},
		{`{"a":1}`, ``, "out is gone"},
		{`{"a":1}`, `{"a":2,"b":null}`, ""},
		{`{"a":[],"b":[{"c":1}],"d":null}`, `{"a":[1],"b":[],"d":[]}`, ""},
		{`{"12D3KooWA":1}`, `{"12D3KooWB":1}`, ""},
	} {
		checkBreaks(t, observe(c.was), observe(c.is), c.want)
	}
}

func TestBreaksInSource(t *testing.T) {
	t.Parallel()
	fields := func(field string) Fields {
		v, err := types.Eval(token.NewFileSet(), nil, token.NoPos, "struct{"+field+"}")
		if err != nil {
			t.Fatal(err)
		}
		return new(Source).fieldsOf(v.Type, nil)
	}
	for _, c := range []struct{ was, is, want string }{
		{"A int", "A string", "A was number and is string"},
		{"A int", "A *int", "A was number and is number|null"},
		{"A []int", "A []int `json:\",omitempty\"`", "A was []number and is []number|absent"},
		{"A []struct{B bool}", "A []struct{C bool}", "A.B is gone"},
		{"A *int", "A uint64", ""},
	} {
		checkBreaks(t, fields(c.was), fields(c.is), c.want)
	}
}
