package apidoc

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

const description = `{
	"openapi": "3.1.0",
	"info": {"title": "Books", "version": "1"},
	"paths": {"/books/{book}": {"get": {"responses": {"200": {
		"description": "A book",
		"content": {"application/json": {"schema": {"$ref": "#/components/schemas/Book"}}}
	}}}}},
	"components": {"schemas": {"Book": {"type": "object", "required": ["funds"], "properties": {"funds": {"type": "array"}}}}}
}`

func TestResponsesMustMatchTheDescription(t *testing.T) {
	compare, err := Read([]byte(description))
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		path                  string
		status                int
		mediaType, body, want string
	}{
		{"/books/a", 200, "application/json; charset=utf-8", `{"funds": []}`, ""},
		{"/books/a", 200, "application/json", `{"funds": null}`, "got null, want array"},
		{"/books/a", 200, "application/json", `{}`, "missing property 'funds'"},
		{"/books/a", 200, "application/json", `{"funds"`, "unexpected EOF"},
		{"/books/a", 201, "application/json", `{"funds": []}`, "undocumented status"},
		{"/books/a", 200, "text/plain", `{"funds": []}`, "undocumented media type"},
		{"/votes/a", 200, "application/json", `{"funds": []}`, "undocumented route"},
	} {
		err := errors.Join(compare(httptest.NewRequest(http.MethodGet, test.path, nil), &http.Response{
			StatusCode: test.status,
			Header:     http.Header{"Content-Type": {test.mediaType}},
			Body:       io.NopCloser(strings.NewReader(test.body)),
		})...)
		if (err == nil) != (test.want == "") || (err != nil && !strings.Contains(err.Error(), test.want)) {
			t.Errorf("%+v: got %v", test, err)
		}
	}
}

func TestInvalidDescriptionsAreRejected(t *testing.T) {
	for valid, invalid := range map[string]string{`"title"`: `"name"`, `schemas/Book`: `schemas/Gone`, `"array"`: `"list"`} {
		if _, err := Read([]byte(strings.Replace(description, valid, invalid, 1))); err == nil {
			t.Errorf("a description with %s in place of %s is accepted", invalid, valid)
		}
	}
}
