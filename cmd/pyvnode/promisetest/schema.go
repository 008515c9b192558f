package promisetest

import (
	"path"
	"slices"
	"strings"
)

// Schemas are the named schemas of an OpenAPI description.
type Schemas map[string]*schema

type schema struct {
	Ref        string `json:"$ref"`
	Type       any    // a name, or a list of names
	AnyOf      []*schema
	Items      *schema
	Properties map[string]*schema
	Required   []string
}

// Fields returns the properties of a schema, without those of the schemas that it refers to.
func (all Schemas) Fields(name string) Fields {
	f := Fields{}
	for property, s := range all[name].Properties {
		types := all.typesOf(s)
		if !slices.Contains(all[name].Required, property) {
			types = append(types, "absent")
		}
		f[property+":"+strings.Join(types, "|")] = Fields{}
	}
	return f
}

// typesOf returns the types that a schema allows, at least one.
func (all Schemas) typesOf(s *schema) (types []string) {
	switch {
	case s == nil:
		return []string{"any"}
	case s.Ref != "":
		return all.typesOf(all[path.Base(s.Ref)])
	case len(s.AnyOf) > 0:
		for _, one := range s.AnyOf {
			types = append(types, all.typesOf(one)...)
		}
		return types
	}

	names, ok := s.Type.([]any)
	if !ok {
		names = []any{s.Type}
	}
	for _, name := range names {
		switch name, _ := name.(string); name {
		case "":
			types = append(types, "any")
		case "array":
			types = append(types, "[]"+all.typesOf(s.Items)[0])
		case "integer":
			types = append(types, "number")
		case "boolean":
			types = append(types, "bool")
		default:
			types = append(types, name)
		}
	}
	return types
}
