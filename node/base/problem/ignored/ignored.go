// Package ignored warns of the fields of a request that had no effect. Such a request is not refused,
// because released programs send these fields and get the right result.
//
// This package is internal to pyvnode, and can change with every release.
package ignored

import (
	"reflect"
	"strings"
)

// Effects reports whether the fields of a request took effect, by their JSON names. Fields that always
// do are left out.
type Effects map[string]bool

// Fields lists fields that had no effect.
func Fields(names ...string) Effects {
	e := Effects{}
	for _, name := range names {
		e[name] = false
	}
	return e
}

// Warnings returns a warning for each field of a struct that is set but had no effect.
func (e Effects) Warnings(request any) (warnings []string) {
	v := reflect.Indirect(reflect.ValueOf(request))
	for i := range v.NumField() {
		value := v.Field(i)
		if value.IsZero() || (value.Kind() == reflect.Slice && value.Len() == 0) {
			continue
		}
		field := v.Type().Field(i)
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if field.Anonymous {
			warnings = append(warnings, e.Warnings(value.Interface())...)
		} else if took, listed := e[name]; listed && !took {
			warnings = append(warnings, name+" was ignored, because it does not apply to this request")
		}
	}
	return warnings
}
