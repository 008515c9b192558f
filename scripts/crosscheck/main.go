// Command crosscheck type-checks the module and its tests for other operating systems. "go vet" would
// compile every dependency for each system, which takes minutes; this reads only their declarations.
//
//	go run ./scripts/crosscheck darwin windows
package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

func main() {
	for _, system := range os.Args[1:] {
		if err := check(system); err != nil {
			fmt.Fprintf(os.Stderr, "for %s:\n%v\n", system, err)
			os.Exit(1)
		}
	}
}

// check returns the errors in the packages below the working directory.
func check(system string) error {
	root, err := os.Getwd()
	if err != nil {
		return fmt.Errorf("find the module: %w", err)
	}

	config := &packages.Config{
		Mode:  packages.NeedName | packages.NeedImports | packages.NeedDeps | packages.NeedTypes | packages.NeedSyntax,
		Env:   append(os.Environ(), "GOOS="+system, "CGO_ENABLED=0"),
		Tests: true,
		ParseFile: func(fset *token.FileSet, name string, source []byte) (*ast.File, error) {
			file, err := parser.ParseFile(fset, name, source, parser.SkipObjectResolution)
			if err == nil && !strings.HasPrefix(name, root+string(filepath.Separator)) {
				dropBodies(file)
			}
			return file, err
		},
	}
	own, err := packages.Load(config, "./...")
	if err != nil {
		return fmt.Errorf("load the packages: %w", err)
	}

	found := map[string]bool{} // a package is checked twice: with its tests, and without
	for _, p := range own {
		if strings.HasSuffix(p.PkgPath, ".test") { // generated, so its bodies were dropped
			continue
		}
		for _, e := range p.Errors {
			found[e.Error()] = true
		}
	}
	if len(found) > 0 {
		return errors.New(strings.Join(slices.Sorted(maps.Keys(found)), "\n"))
	}
	return nil
}

func dropBodies(file *ast.File) {
	for _, declaration := range file.Decls {
		if function, ok := declaration.(*ast.FuncDecl); ok {
			function.Body = nil
		}
	}
}
