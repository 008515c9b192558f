// Package apidoc validates API responses against openapi.json.
//
// This package is internal to pyvnode, and can change with every release.
//
// The schemas of OpenAPI 3.1 are plain JSON Schema, so a JSON Schema library does the work. A full
// OpenAPI validator takes minutes to compile.
package apidoc

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"mime"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/pb33f/libopenapi/datamodel"
	"github.com/santhosh-tekuri/jsonschema/v6"
)

// The schema compiler knows the two documents by these names.
const (
	descriptionURL = "urn:pyvnode:description"
	standardURL    = "urn:pyvnode:standard"
)

type operation struct {
	Responses map[string]*response // by status, or "default"
}

type response struct {
	Content map[string]*content // by media type
}

type content struct {
	Schema   json.RawMessage
	compiled *jsonschema.Schema
}

type validator struct {
	routes     http.ServeMux        // only finds the pattern of a request
	operations map[string]operation // by pattern
}

// Read validates an OpenAPI description, and returns a function that validates responses against
// it. That function is safe for concurrent use.
func Read(description []byte) (compare func(*http.Request, *http.Response) []error, err error) {
	compiler, err := newCompiler(description)
	if err != nil {
		return nil, err
	}
	var doc struct {
		Paths map[string]map[string]operation
	}
	if err := json.Unmarshal(description, &doc); err != nil {
		return nil, err
	}

	v := &validator{operations: map[string]operation{}}
	for path, methods := range doc.Paths {
		for method, op := range methods {
			if err := op.compile(compiler, descriptionURL+"#"+pointer("paths", path, method)); err != nil {
				return nil, err
			}
			pattern := strings.ToUpper(method) + " " + path
			v.routes.Handle(pattern, http.NotFoundHandler())
			v.operations[pattern] = op
		}
	}
	return func(r *http.Request, res *http.Response) []error {
		if err := v.validate(r, res); err != nil {
			return []error{err}
		}
		return nil
	}, nil
}

// newCompiler checks a description against the OpenAPI standard, and returns a compiler for its
// schemas.
func newCompiler(description []byte) (*jsonschema.Compiler, error) {
	compiler := jsonschema.NewCompiler()
	docs := map[string]any{}
	for name, text := range map[string][]byte{descriptionURL: description, standardURL: []byte(datamodel.OpenAPI31SchemaData)} {
		doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
		if err != nil {
			return nil, err
		}
		if err := compiler.AddResource(name, doc); err != nil {
			return nil, err
		}
		docs[name] = doc
	}
	standard, err := compiler.Compile(standardURL)
	if err != nil {
		return nil, err
	}
	return compiler, standard.Validate(docs[descriptionURL])
}

// compile compiles the response schemas of the operation at location.
func (op operation) compile(compiler *jsonschema.Compiler, location string) (err error) {
	for status, res := range op.Responses {
		for mediaType, c := range res.Content {
			if c.Schema == nil {
				continue
			}
			c.compiled, err = compiler.Compile(location + pointer("responses", status, "content", mediaType, "schema"))
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// pointer returns a JSON pointer for a URL's fragment (RFC 6901, section 6).
func pointer(keys ...string) (p string) {
	escaper := strings.NewReplacer("~", "~0", "/", "~1")
	for _, key := range keys {
		p += "/" + url.PathEscape(escaper.Replace(key))
	}
	return p
}

func (v *validator) validate(r *http.Request, res *http.Response) error {
	_, pattern := v.routes.Handler(r)
	op, ok := v.operations[pattern]
	if !ok {
		return fmt.Errorf("undocumented route %s %s", r.Method, r.URL.Path)
	}
	documented := cmp.Or(op.Responses[strconv.Itoa(res.StatusCode)], op.Responses["default"])
	if documented == nil {
		return fmt.Errorf("undocumented status %d", res.StatusCode)
	}
	mediaType, _, _ := mime.ParseMediaType(res.Header.Get("Content-Type"))
	c, ok := documented.Content[mediaType]
	if !ok {
		return fmt.Errorf("undocumented media type %q", mediaType)
	}
	if mediaType != "application/json" || c.compiled == nil {
		return nil
	}
	body, err := jsonschema.UnmarshalJSON(res.Body)
	if err != nil {
		return err
	}
	return c.compiled.Validate(body)
}
