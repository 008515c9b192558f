package operations_test

import (
	"go/ast"
	"go/constant"
	"go/types"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

// source is the type-checked code of the table and the front ends. Functions and variables are
// identified by their full names.
type source struct {
	uses     map[string][]string // what each declaration refers to
	fallible map[string]bool     // functions that return an error
	entries  map[string][]string // what each command, and each route other than GET, refers to
}

// module is the prefix of the import paths in this module. scripts/module-path renames only whole
// import paths.
var module = strings.TrimSuffix("pyvnode/node", "node")

// byInterface names the methods of the in-process services as the table calls them.
var byInterface = strings.NewReplacer(
	"(*pyvnode/node/apps/books.Local)", "(pyvnode/node/apps/books.Books)",
	"(*pyvnode/node/apps/ballots.Office)", "(pyvnode/node/apps/ballots.Elections)",
	"(*pyvnode/node/apps/ballots.OfficeReader)", "(pyvnode/node/apps/ballots.Elections)",
)

func fullName(o types.Object) string {
	if f, ok := o.(*types.Func); ok {
		return byInterface.Replace(f.Origin().FullName())
	}
	if o == nil || o.Pkg() == nil || o.Parent() != o.Pkg().Scope() {
		return ""
	}
	return o.Pkg().Path() + "." + o.Name()
}

func (s *source) references(info *types.Info, root ast.Node) (names []string) {
	for n := range ast.Preorder(root) {
		id, _ := n.(*ast.Ident)
		name := fullName(info.Uses[id])
		if !strings.Contains(name, module) {
			continue
		}
		names = append(names, name)
		if f, ok := info.Uses[id].(*types.Func); ok {
			s.fallible[name] = strings.HasSuffix(f.Signature().Results().String(), "error)")
		}
	}
	return names
}

func (s *source) declare(info *types.Info, id *ast.Ident, decl ast.Node) {
	name := fullName(info.Defs[id])
	s.uses[name] = s.references(info, decl)

	for n := range ast.Preorder(decl) {
		literal, ok := n.(*ast.CompositeLit)
		if !ok || len(literal.Elts) == 0 {
			continue
		}
		switch info.TypeOf(literal).String() {
		case "github.com/spf13/cobra.Command":
			s.entries[path.Base(name)] = []string{name}
		case "pyvnode/node/frontend/web.Route":
			pattern := info.Types[literal.Elts[0].(*ast.KeyValueExpr).Value].Value // nil for the table's own routes
			if pattern != nil && !strings.HasPrefix(constant.StringVal(pattern), "GET ") {
				s.entries[constant.StringVal(pattern)] = s.references(info, literal)
			}
		}
	}
}

// reach returns everything that names refer to, directly or not.
func (s *source) reach(names ...string) (all []string) {
	seen := map[string]bool{}
	for queue := slices.Clone(names); len(queue) > 0; queue = queue[1:] {
		if name := queue[0]; !seen[name] {
			seen[name] = true
			all = append(all, name)
			if !strings.HasSuffix(name, "Entry).run") && !strings.HasSuffix(name, "App).tendOutbox") { // neither is a particular action
				queue = append(queue, s.uses[name]...)
			}
		}
	}
	return all
}

// acts reports whether names lead to an entry of the table that has an effect.
func (s *source) acts(names ...string) bool {
	return slices.ContainsFunc(s.reach(names...), func(name string) bool {
		return slices.Contains([]string{"Records", "Changes", "Exports", "Creates"}, strings.TrimPrefix(name, "pyvnode/node/core/operations."))
	})
}

func loadSource(t *testing.T) *source {
	config := &packages.Config{Context: t.Context(), Mode: packages.NeedTypes | packages.NeedSyntax | packages.NeedTypesInfo}
	all, err := packages.Load(config, ".", "../../apps/ballots/ballotops", "../../apps/books/bookops", "../../apps/files/fileops",
		"../../services/serviceops", "../../frontend/localapi/...", "../../frontend/console/...", "../../../cmd/...")
	if err != nil || packages.PrintErrors(all) > 0 {
		t.Fatalf("the source does not load: %v", err)
	}

	s := &source{map[string][]string{}, map[string]bool{}, map[string][]string{}}
	for _, p := range all {
		for _, file := range p.Syntax {
			ast.Inspect(file, func(n ast.Node) bool {
				switch n := n.(type) {
				case *ast.FuncDecl:
					s.declare(p.TypesInfo, n.Name, n)
				case *ast.ValueSpec:
					s.declare(p.TypesInfo, n.Names[0], n)
				default:
					return true
				}
				return false
			})
		}
	}
	return s
}

func TestFrontEndsDoNotBypassTheTable(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	const file = "testdata/no-effect.txt"
	raw, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	listed := slices.DeleteFunc(strings.Split(string(raw), "\n"), func(line string) bool { return line == "" || line[0] == '#' })
	needed := map[string]bool{}
	s := loadSource(t)

	for entry, names := range s.entries {
		needed[entry] = !s.acts(names...)
		if needed[entry] && !slices.Contains(listed, entry) {
			t.Errorf("%s runs no operation; if it changes and exports nothing, list it in %s", entry, file)
		}
	}

	// These open the vault too, but print no names from it. "election check" prints only IDs. "book check"
	// saves only whether two names differ, and makes its report without the vault.
	printsNoNames := []string{"electioncmd.newElectionCheckCmd", "bookcmd.newBookCheckCmd"}
	for entry, names := range s.entries {
		opensVault := slices.Contains(s.reach(names...), "(*pyvnode/cmd/pyvnode/cli.App).WithVault")
		if needed[entry] && opensVault && !slices.Contains(printsNoNames, entry) {
			t.Errorf("%s opens the vault, but runs no operation that could journal it", entry)
		}
	}

	inTable := regexp.MustCompile(`/(operations|[a-z]+ops)\.`).MatchString
	work := map[string]bool{}
	for name := range s.uses {
		if inTable(name) && s.acts(name) {
			for _, callee := range s.reach(name) {
				work[callee] = s.fallible[callee] && !inTable(callee)
			}
		}
	}
	for caller, callees := range s.uses {
		for _, callee := range callees {
			if caller == "" || inTable(caller) || !work[callee] {
				continue
			}
			needed[callee] = true
			if !slices.Contains(listed, callee) {
				t.Errorf("%s calls %s directly; run the operation that calls it", caller, callee)
			}
		}
	}

	for _, name := range listed {
		if !needed[name] {
			t.Errorf("%s no longer needs to list %s", file, name)
		}
	}
}
