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

// ReadSource parses and type-checks the packages that the program imports. It reads only as much of
// each as can shape the JSON that a command prints:
//
//   - Of a package below cmd, such as cmd/pyvnode/usercmd, it reads every function.
//   - Of another package of this module, such as ledger, it reads the types and MarshalJSON methods.
//   - Of a package of another module, it reads only the types, from the compiler's export data.
func ReadSource(t *testing.T) *Source {
	t.Helper()
	s := &Source{
		funcs: map[*types.Func]*ast.FuncDecl{},
		of:    map[string][]*types.Func{},
		sinks: map[*types.Func]int{},
		info: &types.Info{
			Types:     map[ast.Expr]types.TypeAndValue{},
			Uses:      map[*ast.Ident]types.Object{},
			Defs:      map[*ast.Ident]types.Object{},
			Instances: map[*ast.Ident]types.Instance{},
		},
	}

	files := token.NewFileSet()
	exported := map[string]string{}
	others := importer.ForCompiler(files, "gc", func(path string) (io.ReadCloser, error) { return os.Open(exported[path]) })
	own := map[string]*types.Package{}
	imports := importing(func(path string) (*types.Package, error) {
		if p := own[path]; p != nil {
			return p, nil
		}
		return others.Import(path)
	})

	for _, p := range listPackages(t) {
		exported[p.ImportPath] = p.Export
		if !p.Module.Main {
			continue
		}

		parsed := p.parse(t, files)
		config := types.Config{Importer: imports, Error: func(error) {}} // Removing bodies leaves imports unused.
		own[p.ImportPath], _ = config.Check(p.ImportPath, files, parsed, s.info)
		s.addFuncs(parsed, p.isCommand())
	}
	s.findSinks()
	return s
}

// listedPackage is a package as "go list" describes it.
type listedPackage struct {
	ImportPath, Export, Dir string
	GoFiles                 []string
	Module                  struct{ Main bool }
}

// listPackages returns the packages of the program, each after those that it imports.
func listPackages(t *testing.T) (all []listedPackage) {
	t.Helper()
	list := exec.CommandContext(t.Context(), "go", "list", "-export", "-deps", "-json=ImportPath,Export,Dir,GoFiles,Module", "pyvnode/cmd/pyvnode")
	out, err := list.Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}

	for dec := json.NewDecoder(strings.NewReader(string(out))); dec.More(); {
		var p listedPackage
		if err := dec.Decode(&p); err != nil {
			t.Fatal(err)
		}
		all = append(all, p)
	}
	return all
}

func (p *listedPackage) isCommand() bool { return strings.Contains(p.ImportPath, "/cmd/") }

// parse parses a package's files. Outside the commands, it keeps only the bodies of MarshalJSON
// methods.
func (p *listedPackage) parse(t *testing.T, files *token.FileSet) (parsed []*ast.File) {
	t.Helper()
	for _, name := range p.GoFiles {
		f, err := parser.ParseFile(files, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range f.Decls {
			if d, ok := d.(*ast.FuncDecl); ok && !p.isCommand() && d.Name.Name != "MarshalJSON" {
				d.Body = nil
			}
		}
		parsed = append(parsed, f)
	}
	return parsed
}

// addFuncs indexes the functions that have a body. Those of a command are also indexed by name.
func (s *Source) addFuncs(parsed []*ast.File, isCommand bool) {
	for _, f := range parsed {
		for _, d := range f.Decls {
			d, ok := d.(*ast.FuncDecl)
			if !ok || d.Body == nil {
				continue
			}
			defined, _ := s.info.Defs[d.Name].(*types.Func)
			s.funcs[defined] = d
			if isCommand {
				s.of[d.Name.Name] = append(s.of[d.Name.Name], defined)
			}
		}
	}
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
				for i := range params.Len() {
					if s.comesFrom(arg, params.At(i)) {
						s.sinks[f], again = i, true
					}
				}
				return true
			})
		}
	}
}

// comesFrom reports whether the type of a printed value depends on what the caller passes for a
// parameter. It does if the value is the parameter itself and has an interface type, or if both have
// the same type parameter, alone or as the element of a slice.
func (s *Source) comesFrom(value ast.Expr, param *types.Var) bool {
	id, _ := ast.Unparen(value).(*ast.Ident)
	if id != nil && s.info.Uses[id] == param && types.IsInterface(param.Type()) {
		return true
	}
	item, generic := itemType(s.info.TypeOf(value)).(*types.TypeParam)
	return generic && types.Identical(itemType(param.Type()), item)
}

// itemType returns the element type of a slice, and any other type unchanged.
func itemType(t types.Type) types.Type {
	if list, ok := t.(*types.Slice); ok {
		return list.Elem()
	}
	return t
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
