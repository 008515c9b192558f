package main

import (
	"fmt"
	"go/constant"
	"go/types"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

// surface is the API of a set of packages.
type surface struct {
	lines []string // one for each declaration, field and method; sorted

	module string
	names  map[*types.TypeName]string // the name by which callers know each type of the module
	queue  []*types.TypeName          // types whose members are still to be listed
}

func describe(pkgs []*packages.Package) *surface {
	s := &surface{module: pkgs[0].Module.Path, names: map[*types.TypeName]string{}}
	var objects []types.Object
	for _, pkg := range pkgs {
		for _, name := range pkg.Types.Scope().Names() {
			if obj := pkg.Types.Scope().Lookup(name); obj.Exported() {
				objects = append(objects, obj)
			}
		}
	}
	// A type's own name takes precedence over an alias.
	for _, aliases := range []bool{false, true} {
		for _, obj := range objects {
			if name, ok := obj.(*types.TypeName); ok && name.IsAlias() == aliases {
				if named, ok := types.Unalias(name.Type()).(*types.Named); ok && s.inModule(named.Obj()) {
					s.register(named.Obj(), qualified(name))
				}
			}
		}
	}
	for _, obj := range objects {
		s.addObject(obj)
	}
	for i := 0; i < len(s.queue); i++ { // the queue grows
		s.addType(s.queue[i])
	}
	slices.Sort(s.lines)
	return s
}

func qualified(obj types.Object) string { return obj.Pkg().Name() + "." + obj.Name() }

func (s *surface) inModule(obj types.Object) bool {
	return obj.Pkg() != nil && strings.HasPrefix(obj.Pkg().Path()+"/", s.module+"/")
}

func (s *surface) register(t *types.TypeName, name string) {
	if s.names[t] == "" {
		s.names[t] = name
		s.queue = append(s.queue, t)
	}
}

func (s *surface) add(format string, args ...any) {
	s.lines = append(s.lines, fmt.Sprintf(format, args...))
}

func (s *surface) addObject(obj types.Object) {
	name, typ := qualified(obj), s.format(obj.Type())
	switch obj := obj.(type) {
	case *types.Const:
		// Callers may have stored a typed constant, such as an action or a verdict. Untyped ones
		// are limits and messages, which releases may change.
		if _, typed := types.Unalias(obj.Type()).(*types.Named); typed && obj.Val().Kind() != constant.Float {
			typ += " = " + obj.Val().ExactString()
		}
		s.add("%s const %s", name, typ)
	case *types.Var:
		s.add("%s var %s", name, typ)
	case *types.Func:
		s.add("%s %s", name, typ)
	case *types.TypeName:
		if typ != name && !strings.HasPrefix(typ, name+"[") {
			s.add("%s = %s", name, typ)
		}
	}
}

// addType lists a type with its exported fields and methods, including promoted ones.
func (s *surface) addType(obj *types.TypeName) {
	name, t := s.names[obj], obj.Type().(*types.Named)
	kind := "type" + s.typeParams(t.TypeParams())
	switch u := t.Underlying().(type) {
	case *types.Struct:
		s.add("%s %s struct", name, kind)
		for _, field := range fieldNames(u, map[*types.Struct]bool{}) {
			if found, path, _ := types.LookupFieldOrMethod(t, true, nil, field); found != nil {
				if v, ok := found.(*types.Var); ok {
					s.add("%s.%s field %s", name, field, s.format(v.Type()))
					if len(path) == 1 { // only these can be set in a composite literal
						s.lines[len(s.lines)-1] += " (direct" + jsonName(u.Tag(path[0])) + ")"
					}
				}
			}
		}
		if types.Comparable(t) {
			s.add("%s is comparable", name)
		}
	case *types.Interface:
		// The method names share a line, because a new method breaks callers' implementations.
		var methods []string
		for m := range u.Methods() {
			methods = append(methods, m.Name())
		}
		s.add("%s %s interface {%s}", name, kind, strings.Join(methods, ", "))
	default:
		s.add("%s %s %s", name, kind, s.format(u))
	}
	onValue := types.NewMethodSet(t)
	for m := range onValue.Methods() {
		if m.Obj().Exported() {
			s.add("%s.%s method %s", name, m.Obj().Name(), s.format(m.Type()))
		}
	}
	for m := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		if m.Obj().Exported() && onValue.Lookup(nil, m.Obj().Name()) == nil {
			s.add("%s.%s pointer method %s", name, m.Obj().Name(), s.format(m.Type()))
		}
	}
}

func jsonName(tag string) string {
	if name, _, _ := strings.Cut(reflect.StructTag(tag).Get("json"), ","); name != "" {
		return ", json " + name
	}
	return ""
}

// fieldNames returns the names of the exported fields of a struct and of the structs it embeds.
func fieldNames(u *types.Struct, seen map[*types.Struct]bool) (names []string) {
	seen[u] = true
	for field := range u.Fields() {
		if field.Exported() {
			names = append(names, field.Name())
		}
		t := field.Type()
		if p, ok := t.Underlying().(*types.Pointer); ok {
			t = p.Elem()
		}
		if inner, ok := t.Underlying().(*types.Struct); ok && field.Embedded() && !seen[inner] {
			names = append(names, fieldNames(inner, seen)...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// format writes a type as callers see it: under its public name, and without parameter names.
func (s *surface) format(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		if t.TypeArgs().Len() > 0 {
			return s.nameOf(t.Obj()) + "[" + s.join(slices.Collect(t.TypeArgs().Types())) + "]"
		}
		return s.nameOf(t.Obj())
	case *types.Pointer:
		return "*" + s.format(t.Elem())
	case *types.Slice:
		return "[]" + s.format(t.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), s.format(t.Elem()))
	case *types.Map:
		return "map[" + s.format(t.Key()) + "]" + s.format(t.Elem())
	case *types.Chan:
		return [...]string{types.SendRecv: "chan ", types.SendOnly: "chan<- ", types.RecvOnly: "<-chan "}[t.Dir()] + s.format(t.Elem())
	case *types.Struct:
		var fields []string
		for field := range t.Fields() {
			fields = append(fields, field.Name()+" "+s.format(field.Type()))
		}
		return "struct{" + strings.Join(fields, "; ") + "}"
	case *types.Signature:
		text := "func" + s.typeParams(t.TypeParams()) + "(" + s.tuple(t.Params())
		if t.Variadic() {
			text += "..."
		}
		if t.Results().Len() == 0 {
			return text + ")"
		}
		return text + ") (" + s.tuple(t.Results()) + ")"
	default:
		return types.TypeString(t, (*types.Package).Name)
	}
}

func (s *surface) nameOf(obj *types.TypeName) string {
	switch {
	case obj.Pkg() == nil:
		return obj.Name()
	case !s.inModule(obj):
		return obj.Pkg().Path() + "." + obj.Name()
	}
	s.register(obj, qualified(obj))
	return s.names[obj]
}

func (s *surface) typeParams(list *types.TypeParamList) string {
	if list.Len() == 0 {
		return ""
	}
	var constraints []types.Type
	for p := range list.TypeParams() {
		constraints = append(constraints, p.Constraint())
	}
	return "[" + s.join(constraints) + "]"
}

func (s *surface) tuple(t *types.Tuple) string {
	var all []types.Type
	for v := range t.Variables() {
		all = append(all, v.Type())
	}
	return s.join(all)
}

func (s *surface) join(all []types.Type) string {
	texts := make([]string, len(all))
	for i, t := range all {
		texts[i] = s.format(t)
	}
	return strings.Join(texts, ", ")
}
