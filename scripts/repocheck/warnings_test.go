package repocheck

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// TestWarningsAreExplained compares the manual's list of a node's warnings with the code.
func TestWarningsAreExplained(t *testing.T) {
	t.Parallel()
	texts := repositoryTexts(t)
	page, _, _ := strings.Cut(texts["docs/reference/warnings.md"], "\n## Warnings about a result")

	listed := map[string]bool{}
	for _, cell := range regexp.MustCompile("(?m)^\\| `[^|]*").FindAllString(page, -1) {
		for reason := range strings.SplitSeq(cell, ",") {
			listed[strings.Trim(reason, "|` …")] = true
		}
	}

	code := scanWarnings(t, texts)
	if len(code.reasons) < len(listed)/2 {
		t.Fatalf("the scan finds only %d reasons in the code", len(code.reasons))
	}
	for _, use := range code.reasons {
		if reason := code.valueOf(use); reason != "" && !listed[reason] {
			t.Errorf("%s warns with %q, which warnings.md does not explain", use.dir, reason)
		}
	}
	for reason := range listed {
		if !code.literals[reason] {
			t.Errorf("warnings.md explains %q, which is not in the code", reason)
		}
	}
}

// warningScan holds what the program's source says about warnings.
type warningScan struct {
	reasons   []reasonUse
	constants map[string]string // by PACKAGE.NAME
	literals  map[string]bool
}

// reasonUse is an expression that gives a warning its reason.
type reasonUse struct {
	dir  string
	expr ast.Expr
}

func scanWarnings(t *testing.T, texts map[string]string) *warningScan {
	s := &warningScan{constants: map[string]string{}, literals: map[string]bool{}}
	for file, text := range texts {
		isSource := path.Ext(file) == ".go" && !strings.HasSuffix(file, "_test.go")
		if !isSource || strings.HasPrefix(file, "scripts/") {
			continue
		}

		tree, err := parser.ParseFile(token.NewFileSet(), file, text, parser.SkipObjectResolution)
		must(t, err)
		for node := range ast.Preorder(tree) {
			s.visit(path.Dir(file), node)
		}
	}
	return s
}

func (s *warningScan) visit(dir string, node ast.Node) {
	const healthDir = "node/core/health"

	switch n := node.(type) {
	case *ast.BasicLit:
		s.literals[stringOf(n)] = true
	case *ast.ValueSpec:
		for i, value := range n.Values {
			s.constants[path.Base(dir)+"."+n.Names[i].Name] = stringOf(value)
		}
	case *ast.CallExpr:
		name := types.ExprString(n.Fun)
		if dir == healthDir && (name == "w.warn" || name == "w.grave") {
			s.reasons = append(s.reasons, reasonUse{dir, n.Args[0]})
		}
	case *ast.CompositeLit:
		// The warnings in cmd concern a single command, and are not part of a node's status.
		if n.Type == nil || !strings.HasPrefix(dir, "node") {
			return
		}
		name := strings.TrimPrefix(types.ExprString(n.Type), "[]")
		if name == "health.Warning" || (dir == healthDir && name == "Warning") {
			s.addReasons(dir, n)
		}
	}
}

// addReasons adds the reasons in a literal of one warning or several.
func (s *warningScan) addReasons(dir string, literal *ast.CompositeLit) {
	for node := range ast.Preorder(literal) {
		if field, ok := node.(*ast.KeyValueExpr); ok && types.ExprString(field.Key) == "Reason" {
			s.reasons = append(s.reasons, reasonUse{dir, field.Value})
		}
	}
}

// valueOf returns a reason, or its constant prefix. It returns "" for a reason that is passed on from
// elsewhere.
func (s *warningScan) valueOf(use reasonUse) string {
	switch e := use.expr.(type) {
	case *ast.Ident:
		return s.constants[path.Base(use.dir)+"."+e.Name]
	case *ast.SelectorExpr:
		return s.constants[types.ExprString(e)]
	case *ast.BinaryExpr:
		return stringOf(e.X)
	}
	return stringOf(use.expr)
}

// stringOf returns the value of a string literal, and "" for any other expression.
func stringOf(expr ast.Expr) string {
	literal, ok := expr.(*ast.BasicLit)
	if !ok || literal.Kind != token.STRING {
		return ""
	}
	value, _ := strconv.Unquote(literal.Value) // the parser has checked it
	return value
}
