// Package promisetest describes JSON fields and their types, from the source of a command, from an
// OpenAPI schema, or from real output. Scripts depend on them, so tests compare them between releases.
//
// This package is internal to pyvnode, and can change with every release.
package promisetest

import (
	"encoding/json"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Source is the program's type-checked source.
type Source struct {
	info  *types.Info
	funcs map[*types.Func]*ast.FuncDecl
	of    map[string][]*types.Func // the command line's functions, by name
	sinks map[*types.Func]int      // functions that print their nth argument as JSON
}

// ReadSource parses and type-checks the packages of this module.
func ReadSource(t *testing.T) *Source {
	t.Helper()
	list := exec.CommandContext(t.Context(), "go", "list", "-export", "-deps", "-json=ImportPath,Export,Dir,GoFiles,Module", "pyvnode/cmd/pyvnode")
	out, err := list.Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	type listed struct {
		ImportPath, Export, Dir string
		GoFiles                 []string
		Module                  struct{ Main bool }
	}
	exported, own, order := map[string]string{}, map[string]*types.Package{}, []listed(nil)
	for dec := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p listed
		if err := dec.Decode(&p); err == io.EOF {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		exported[p.ImportPath] = p.Export
		if p.Module.Main {
			order = append(order, p)
		}
	}
	files := token.NewFileSet()
	others := importer.ForCompiler(files, "gc", func(path string) (io.ReadCloser, error) { return os.Open(exported[path]) })
	s := &Source{funcs: map[*types.Func]*ast.FuncDecl{}, of: map[string][]*types.Func{}, sinks: map[*types.Func]int{},
		info: &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Uses: map[*ast.Ident]types.Object{}, Defs: map[*ast.Ident]types.Object{}, Instances: map[*ast.Ident]types.Instance{}}}
	imports := importing(func(path string) (*types.Package, error) {
		if p := own[path]; p != nil {
			return p, nil
		}
		return others.Import(path)
	})
	for _, p := range order {
		var parsed []*ast.File
		for _, name := range p.GoFiles {
			f, err := parser.ParseFile(files, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			parsed = append(parsed, f)
		}
		command := strings.Contains(p.ImportPath, "/cmd/")
		if !command { // in other packages, only MarshalJSON methods matter
			for _, f := range parsed {
				for _, d := range f.Decls {
					if d, ok := d.(*ast.FuncDecl); ok && d.Name.Name != "MarshalJSON" {
						d.Body = nil
					}
				}
			}
		}
		config := types.Config{Importer: imports, Error: func(error) {}} // removing bodies leaves imports unused
		own[p.ImportPath], _ = config.Check(p.ImportPath, files, parsed, s.info)
		for _, f := range parsed {
			for _, d := range f.Decls {
				d, ok := d.(*ast.FuncDecl)
				if !ok || d.Body == nil {
					continue
				}
				is, _ := s.info.Defs[d.Name].(*types.Func)
				s.funcs[is] = d
				if command {
					s.of[d.Name.Name] = append(s.of[d.Name.Name], is)
				}
			}
		}
	}
	s.findSinks()
	return s
}

type importing func(path string) (*types.Package, error)

// Import implements [types.Importer].
func (i importing) Import(path string) (*types.Package, error) { return i(path) }

// callee returns the called function and the identifier that names it.
func (s *Source) callee(call *ast.CallExpr) (*types.Func, *ast.Ident) {
	name := ast.Unparen(call.Fun)
	switch indexed := name.(type) {
	case *ast.IndexExpr:
		name = indexed.X
	case *ast.IndexListExpr:
		name = indexed.X
	}
	id, _ := name.(*ast.Ident)
	if selector, ok := name.(*ast.SelectorExpr); ok {
		id = selector.Sel
	}
	if id == nil {
		return nil, nil
	}
	f, _ := s.info.Uses[id].(*types.Func)
	if f != nil {
		f = f.Origin()
	}
	return f, id
}

// printed returns the argument that call encodes as JSON, or nil.
func (s *Source) printed(call *ast.CallExpr) ast.Expr {
	f, _ := s.callee(call)
	if f == nil || len(call.Args) == 0 {
		return nil
	}
	switch f.FullName() {
	case "encoding/json.Marshal", "encoding/json.MarshalIndent", "(*encoding/json.Encoder).Encode":
		return call.Args[0]
	}
	if i, ok := s.sinks[f]; ok && i < len(call.Args) {
		return call.Args[i]
	}
	return nil
}

// findSinks finds the functions that print an interface or generic parameter as JSON.
func (s *Source) findSinks() {
	for again := true; again; {
		again = false
		for f, d := range s.funcs {
			if _, known := s.sinks[f]; known || f == nil || d.Name.Name == "MarshalJSON" {
				continue
			}
			params := f.Signature().Params()
			ast.Inspect(d.Body, func(n ast.Node) bool {
				call, ok := n.(*ast.CallExpr)
				if !ok {
					return true
				}
				arg := s.printed(call)
				if arg == nil {
					return true
				}
				id, _ := ast.Unparen(arg).(*ast.Ident)
				_, generic := s.info.TypeOf(arg).(*types.TypeParam)
				for i := range params.Len() {
					p := params.At(i)
					_, open := p.Type().Underlying().(*types.Interface)
					if id != nil && open && s.info.Uses[id] == p || generic && mentions(p.Type(), s.info.TypeOf(arg)) {
						s.sinks[f], again = i, true
					}
				}
				return true
			})
		}
	}
}

// mentions reports whether t is the type of, or a slice of it.
func mentions(t, of types.Type) bool {
	if list, ok := t.(*types.Slice); ok {
		t = list.Elem()
	}
	return types.Identical(t, of)
}

// PrintedBy returns the fields printed by every function reachable from a command's constructor.
func (s *Source) PrintedBy(constructor string) Fields {
	all, seen := Fields{}, map[*types.Func]bool{}
	var follow func(f *types.Func)
	follow = func(f *types.Func) {
		if f == nil || seen[f] || s.funcs[f] == nil || f.Name() == "MarshalJSON" {
			return
		}
		seen[f] = true
		ast.Inspect(s.funcs[f].Body, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.CallExpr:
				if arg := s.printed(n); arg != nil {
					all.Add(s.fieldsOf(s.info.TypeOf(arg), nil))
				}
			case *ast.Ident:
				if used, ok := s.info.Uses[n].(*types.Func); ok && !regexp.MustCompile(`^new[A-Z]\w*Cmd$`).MatchString(used.Name()) {
					follow(used.Origin())
				}
			}
			return true
		})
	}
	for _, f := range s.of[constructor] {
		follow(f)
	}
	return all
}

// fieldsOf returns the JSON fields of a type, looking through pointers, slices and maps.
func (s *Source) fieldsOf(t types.Type, within []types.Type) Fields {
	if t == nil || slices.ContainsFunc(within, func(w types.Type) bool { return types.Identical(w, t) }) {
		return nil
	}
	within = append(slices.Clone(within), t)
	if named, ok := types.Unalias(t).(*types.Named); ok {
		if m, _, _ := types.LookupFieldOrMethod(named, true, named.Obj().Pkg(), "MarshalJSON"); m != nil {
			return s.marshalled(m.(*types.Func), within)
		}
		if m, _, _ := types.LookupFieldOrMethod(named, true, named.Obj().Pkg(), "MarshalText"); m != nil {
			return nil
		}
	}
	switch u := t.Underlying().(type) {
	case *types.Pointer:
		return s.fieldsOf(u.Elem(), within)
	case *types.Slice:
		return s.fieldsOf(u.Elem(), within)
	case *types.Array:
		return s.fieldsOf(u.Elem(), within)
	case *types.Map:
		return s.fieldsOf(u.Elem(), within)
	case *types.Struct:
		all := Fields{}
		for i := range u.NumFields() {
			f := u.Field(i)
			name, options, _ := strings.Cut(reflect.StructTag(u.Tag(i)).Get("json"), ",")
			switch {
			case name == "-", !f.Exported() && !f.Embedded():
			case f.Embedded() && name == "":
				all.Add(s.fieldsOf(f.Type(), within))
			default:
				if name == "" {
					name = f.Name()
				}
				all.Add(Fields{name + ":" + fieldType(f.Type(), options): s.fieldsOf(f.Type(), within)})
			}
		}
		return all
	}
	return nil
}

// marshalled returns the fields that a MarshalJSON method writes.
func (s *Source) marshalled(m *types.Func, within []types.Type) Fields {
	d := s.funcs[m.Origin()]
	if d == nil {
		return nil
	}
	all := Fields{}
	ast.Inspect(d.Body, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok {
			if arg := s.printed(call); arg != nil {
				all.Add(s.fieldsOf(s.info.TypeOf(arg), within))
			}
		}
		return true
	})
	return all
}
