// Apicheck guards the Go API that releases promise to keep.
//
// Usage, from the repository root:
//
//	go run ./scripts/apicheck [-write] FILE
//
// It lists every declaration of the promised packages, and every exported field and method that a
// caller can reach from them, one line each. It fails if a line of FILE is missing from that list,
// or if an interface in FILE has gained a method. With -write it replaces FILE instead.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

// promised lists the packages whose whole API is promised. Package node/api has tests for its own names,
// and for those of the ledger packages.
var promised = []string{"./legacy/client", "./node/client"}

func main() {
	write := flag.Bool("write", false, "record the current API in FILE")
	flag.Parse()
	if flag.NArg() != 1 {
		fmt.Fprintln(os.Stderr, "usage: apicheck [-write] FILE")
		os.Exit(2)
	}
	if err := run(flag.Arg(0), *write); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(file string, write bool) error {
	api, err := load(".", promised...)
	if err != nil {
		return err
	}
	if write {
		return os.WriteFile(file, []byte(strings.Join(api.lines, "\n")+"\n"), 0o644)
	}
	released, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	listed := strings.Split(strings.TrimSpace(string(released)), "\n")
	if broken := breaks(listed, api.lines); len(broken) > 0 {
		return fmt.Errorf("these parts of the released Go API were removed or changed:\n\t%s", strings.Join(broken, "\n\t"))
	}
	return nil
}

// load describes the API of some packages of the module in dir.
func load(dir string, patterns ...string) (*surface, error) {
	mode := packages.NeedName | packages.NeedTypes | packages.NeedModule
	pkgs, err := packages.Load(&packages.Config{Mode: mode, Dir: dir}, patterns...)
	if err != nil {
		return nil, err
	}
	if packages.PrintErrors(pkgs) > 0 {
		return nil, errors.New("the promised packages do not build")
	}
	return describe(pkgs), nil
}

// breaks returns the released lines that are missing from current, which is sorted.
func breaks(released, current []string) []string {
	return slices.DeleteFunc(slices.Clone(released), func(line string) bool {
		_, found := slices.BinarySearch(current, line)
		return found
	})
}
