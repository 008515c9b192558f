// Pagecover measures which branches of the pages' templates the tests render. scripts/cover-pages
// runs it from the root of the repository.
//
//	pagecover instrument DIR   writes DIR/overlay.json for the -overlay flag of the go command
//	pagecover report DIR       lists the branches that no program built with that overlay has rendered
//
// The report fails if one of those branches shows progress, an error or a confirmation.
package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
)

// reachedFile is the file in DIR to which instrumented programs append the IDs of their branches.
const reachedFile = "reached"

func main() {
	if len(os.Args) != 3 || (os.Args[1] != "instrument" && os.Args[1] != "report") {
		fmt.Fprintln(os.Stderr, "usage: pagecover instrument|report DIR")
		os.Exit(2)
	}
	if err := run(os.Args[1], os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, "pagecover:", err)
		os.Exit(1)
	}
}

func run(command, dir string) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	files, err := readTemplates("node/frontend")
	if err != nil {
		return err
	}
	if command == "instrument" {
		return writeOverlay(dir, files)
	}

	reached, err := os.ReadFile(filepath.Join(dir, reachedFile))
	if err != nil {
		return fmt.Errorf("no instrumented program has rendered a page: %w", err)
	}
	return report(os.Stdout, files, strings.Fields(string(reached)))
}

// report prints the branches that were not reached, and the totals.
func report(w io.Writer, files []templateFile, reachedIDs []string) error {
	isReached := map[string]bool{}
	for _, id := range reachedIDs {
		isReached[id] = true
	}

	total, missed := map[string]int{}, map[string]int{}
	for _, f := range files {
		for _, b := range f.branches {
			total[b.kind]++
			if !isReached[b.id] {
				missed[b.kind]++
				fmt.Fprintf(w, "%s:%d: %s: %s\n", f.path, b.line, b.kind, b.condition)
			}
		}
	}

	fmt.Fprintln(w)
	for _, kind := range []string{progressKind, errorKind, confirmationKind, otherKind} {
		fmt.Fprintf(w, "%-13s %4d of %4d branches rendered\n", kind, total[kind]-missed[kind], total[kind])
	}
	if missed[progressKind]+missed[errorKind]+missed[confirmationKind] > 0 {
		return errors.New("some branches that show progress, an error or a confirmation have no test")
	}
	return nil
}
