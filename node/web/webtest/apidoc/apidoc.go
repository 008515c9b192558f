// Package apidoc validates API responses against openapi.json.
//
// This package is internal to pyvnode, and can change with every release.
//
// It is a separate package and exposes none of the validation library's types, because any package
// that uses them takes 20 seconds to compile.
package apidoc

import (
	"fmt"
	"net/http"
	"sync"

	"github.com/pb33f/libopenapi"
	validator "github.com/pb33f/libopenapi-validator"
)

// Read parses an OpenAPI description and returns a function that validates responses against it.
func Read(description []byte) (compare func(*http.Request, *http.Response) []error, err error) {
	doc, err := libopenapi.NewDocument(description)
	if err != nil {
		return nil, err
	}
	v, errs := validator.NewValidator(doc)
	if len(errs) > 0 {
		return nil, errs[0]
	}
	if ok, problems := v.ValidateDocument(); !ok {
		return nil, problems[0]
	}
	var one sync.Mutex // the validator is not safe for concurrent use
	return func(r *http.Request, answer *http.Response) (all []error) {
		one.Lock()
		defer one.Unlock()
		if ok, problems := v.ValidateHttpResponse(r, answer); !ok {
			for _, p := range problems {
				all = append(all, fmt.Errorf("%s %s %v", p.Message, p.Reason, p.SchemaValidationErrors))
			}
		}
		return all
	}, nil
}
