package treasury

import (
	"errors"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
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
		p.members("lineSource", "accountFor", "Fund", "From", "To", "Category"),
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

// ownSource is this package, checked without most of its imports.
type ownSource struct {
	t      *testing.T
	pkg    *types.Package
	info   *types.Info
	bodies map[types.Object]*ast.BlockStmt
}

func checkOwnSource(t *testing.T) *ownSource {
	paths, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	positions := token.NewFileSet()
	var files []*ast.File
	for _, path := range slices.DeleteFunc(paths, func(p string) bool { return strings.HasSuffix(p, "_test.go") }) {
		file, err := parser.ParseFile(positions, path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}

	p := &ownSource{t: t, bodies: map[types.Object]*ast.BlockStmt{}}
	p.info = &types.Info{Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}}
	config := types.Config{Importer: genericImporter{importer.ForCompiler(positions, "source", nil)}, Error: func(error) {}}
	p.pkg, _ = config.Check("treasury", positions, files, p.info) // The missing imports are errors.
	for _, file := range files {
		for _, decl := range file.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok {
				p.bodies[p.info.Defs[f.Name]] = f.Body
			}
		}
	}
	return p
}

// genericImporter imports only the packages whose functions return this package's types.
type genericImporter struct{ types.Importer }

func (g genericImporter) Import(path string) (*types.Package, error) {
	if !slices.Contains([]string{"cmp", "maps", "slices"}, path) {
		return nil, errors.ErrUnsupported
	}
	return g.Importer.Import(path)
}

// members returns the named fields and methods of a struct, or the struct and all of its own.
func (p *ownSource) members(typeName string, names ...string) []types.Object {
	named := p.pkg.Scope().Lookup(typeName).Type().(*types.Named)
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
