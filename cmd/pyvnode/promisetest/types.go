package promisetest

import (
	"go/types"
	"strings"
)

// fieldType returns the JSON type of a struct field whose tag has the given options. The source does
// not show whether a slice can be nil: [Observe] finds that.
func fieldType(t types.Type, options string) string {
	name := jsonType(t)
	if strings.Contains(options, "string") {
		name = "string"
	}

	_, pointer := t.Underlying().(*types.Pointer)
	switch {
	case strings.Contains(options, "omit"):
		return name + "|absent"
	case pointer:
		return name + "|null"
	}
	return name
}

// jsonType returns the JSON type of a Go value that is not nil.
func jsonType(t types.Type) string {
	has := func(method string) bool {
		m, _, _ := types.LookupFieldOrMethod(t, true, nil, method)
		return m != nil
	}
	switch {
	case has("MarshalText"):
		return "string"
	case has("MarshalJSON"):
		return "any"
	}

	switch u := t.Underlying().(type) {
	case *types.Pointer:
		return jsonType(u.Elem())
	case *types.Slice:
		if types.Identical(u.Elem(), types.Typ[types.Byte]) {
			return "string"
		}
		return "[]" + jsonType(u.Elem())
	case *types.Array:
		return "[]" + jsonType(u.Elem())
	case *types.Map:
		return "map[]" + jsonType(u.Elem())
	case *types.Struct:
		return "object"
	case *types.Basic:
		if u.Info()&types.IsNumeric != 0 {
			return "number"
		}
		return u.Name()
	}
	return "any"
}
