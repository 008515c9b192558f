package treasury

import (
	"errors"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestBookerDecidesNothing follows every call from [booker.apply] and [booker.try]. None of the functions that
// it finds may use the classifier, the rules, the payees' history, an import's options or an answer's mark.
func TestBookerDecidesNothing(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}
	p := checkOwnSource(t)
	forbidden := slices.Concat(
		p.members("classifier"),
		p.members("Rule"),
		p.members("payees"),
		p.members("bankfeed.Source", "Fund", "From", "To", "Category"),
		p.members("Answer", "since", "guessed", "mark", "isUnchanged"),
	)

	reached := p.members("booker", "apply", "try")
	for i := 0; i < len(reached); i++ {
		caller := reached[i]
		ast.Inspect(p.bodies[caller], func(n ast.Node) bool {
			name, _ := n.(*ast.Ident)
			used := p.info.Uses[name]
			if slices.Contains(forbidden, used) {
				t.Errorf("the booker can reach %s, which uses %s", caller.Name(), used)
			} else if p.bodies[used] != nil && !slices.Contains(reached, used) {
				reached = append(reached, used)
			}
			return true
		})
	}

	if sentinel := p.members("accountView", "cardBill")[0]; !slices.Contains(reached, sentinel) {
		t.Errorf("the search has not found %s", sentinel)
	}
}

// ownSource is this package with bankfeed and banktext, checked without most of their imports.
type ownSource struct {
	t         *testing.T
	positions *token.FileSet
	standard  types.Importer
	packages  map[string]*types.Package // by directory
	info      *types.Info
	bodies    map[types.Object]*ast.BlockStmt
}

func checkOwnSource(t *testing.T) *ownSource {
	positions := token.NewFileSet()
	p := &ownSource{
		t:         t,
		positions: positions,
		standard:  importer.ForCompiler(positions, "source", nil),
		packages:  map[string]*types.Package{},
		info:      &types.Info{Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}},
		bodies:    map[types.Object]*ast.BlockStmt{},
	}
	for _, dir := range []string{"banktext", "bankfeed", "."} {
		p.check(dir)
	}
	return p
}

// check adds the package in a directory.
func (p *ownSource) check(dir string) {
	paths, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil {
		p.t.Fatal(err)
	}
	var files []*ast.File
	for _, path := range slices.DeleteFunc(paths, func(p string) bool { return strings.HasSuffix(p, "_test.go") }) {
		file, err := parser.ParseFile(p.positions, path, nil, parser.SkipObjectResolution)
		if err != nil {
			p.t.Fatal(err)
		}
		files = append(files, file)
	}

	config := types.Config{Importer: p, Error: func(error) {}}
	p.packages[dir], _ = config.Check(dir, p.positions, files, p.info) // The missing imports are errors.
	for _, file := range files {
		for _, decl := range file.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok {
				p.bodies[p.info.Defs[f.Name]] = f.Body
			}
		}
	}
}

// Import imports only the checked packages, and those whose functions return their types.
func (p *ownSource) Import(importPath string) (*types.Package, error) {
	if checked := p.packages[path.Base(importPath)]; checked != nil {
		return checked, nil
	}
	if !slices.Contains([]string{"cmp", "maps", "slices"}, importPath) {
		return nil, errors.ErrUnsupported
	}
	return p.standard.Import(importPath)
}

// members returns the named fields and methods of a struct, or the struct and all of its own. The name
// of a struct in another package is qualified.
func (p *ownSource) members(typeName string, names ...string) []types.Object {
	dir, name, isQualified := strings.Cut(typeName, ".")
	if !isQualified {
		dir, name = ".", typeName
	}

	named := p.packages[dir].Scope().Lookup(name).Type().(*types.Named)
	all := []types.Object{named.Obj()}
	for field := range named.Underlying().(*types.Struct).Fields() {
		all = append(all, field)
	}
	for method := range named.Methods() {
		all = append(all, method)
	}
	if names == nil {
		return all
	}

	all = slices.DeleteFunc(all, func(o types.Object) bool { return !slices.Contains(names, o.Name()) })
	if len(all) != len(names) {
		p.t.Fatalf("%s has %v, want %v", typeName, all, names)
	}
	return all
}
