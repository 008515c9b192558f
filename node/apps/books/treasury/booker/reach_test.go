package booker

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

// TestBookerReadsNoOptionOrMark covers the part of the booker's boundary that the compiler cannot guard. The
// lines, answers and reports of the model carry an import's defaults, the marks and the classifier's guesses.
// No function that the booker can call may use those fields.
func TestBookerReadsNoOptionOrMark(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}
	p := checkOwnSource(t)
	forbidden := slices.Concat(
		p.fields("bankfeed", "Source", "Fund", "From", "To", "Category"),
		p.fields("model", "Answer", "ShownMark", "Guessed"),
		p.fields("model", "Reasoning", "Mark", "History", "Guess", "Planned"),
	)

	var reached []types.Object
	for function := range p.bodies {
		if function.Pkg() == p.packages["booker"] {
			reached = append(reached, function)
		}
	}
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

	isSentinel := func(function types.Object) bool { return function.Name() == "CardBill" }
	if !slices.ContainsFunc(reached, isSentinel) {
		t.Error("the search has not followed the calls into the model")
	}
}

// ownSource is this package with model, bankfeed and banktext, checked without most of their imports.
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
	for _, dir := range []string{"banktext", "bankfeed", "model", "booker"} {
		p.check(dir)
	}
	return p
}

// check adds the package in a directory of the treasury.
func (p *ownSource) check(dir string) {
	paths, err := filepath.Glob(filepath.Join("..", dir, "*.go"))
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

// fields returns some fields of a struct in a checked package.
func (p *ownSource) fields(dir, typeName string, names ...string) (found []types.Object) {
	declared := p.packages[dir].Scope().Lookup(typeName).Type().Underlying().(*types.Struct)
	for field := range declared.Fields() {
		if slices.Contains(names, field.Name()) {
			found = append(found, field)
		}
	}

	if len(found) != len(names) {
		p.t.Fatalf("%s has %v, want %v", typeName, found, names)
	}
	return found
}
