package intake

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	"pyvnode/ledger/jsonlimit"
)

// FuzzDecodeRequest compares the one-pass decoder with the general one, which reads the struct's tags.
func FuzzDecodeRequest(f *testing.F) {
	for _, field := range reflect.VisibleFields(reflect.TypeFor[PutRequest]()) {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		for _, value := range []string{
			`null`, `true`, `7`, `""`, `"a\u00e9\ud800"`, `{"a": [1]}`, `"2026-11-22T18:00:00Z"`,
			`"88d3d000-e69e-11f1-9577-c786ca7c0a40"`,
		} {
			f.Add(`{"` + name + `": ` + value + `}`)
			f.Add(`{"` + name + `":` + value + `,"` + strings.ToUpper(name) + `":` + value + `}`)
		}
	}
	for _, text := range []string{``, `null`, `[]`, `{} x`, `{"more":1}`, `{"kind":"a","kind":"b"}`, `{"k\u0069nd":"a"}`} {
		f.Add(text)
	}

	f.Fuzz(func(t *testing.T, text string) {
		var got PutRequest
		err := DecodeRequest([]byte(text), &got)
		if errors.Is(err, ErrNotUnicode) {
			return // the general decoder accepts such a key, and alters it
		}
		if err != nil && strings.Contains(err.Error(), `the field "replaces"`) {
			return // it accepts null and a long list there
		}

		want := PutRequest{IfNewest: new("\xff")}
		if wantErr := jsonlimit.UnmarshalStrict([]byte(text), &want); (err == nil) != (wantErr == nil) {
			t.Fatalf("%q gives %v, want %v", text, err, wantErr)
		}
		if want.To == nil && got.To != nil && len(got.To) == 0 {
			want.To = got.To // null must not count as omitted
		}
		switch {
		case want.IfNewest == nil:
			want.IfNewest = new("")
		case *want.IfNewest == "\xff":
			want.IfNewest = nil
		}
		if err == nil && !reflect.DeepEqual(got, want) {
			t.Fatalf("%q gives %+v, want %+v", text, got, want)
		}
	})
}
