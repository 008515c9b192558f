//go:build unix

package e2e

import (
	"os"
	"strings"
	"testing"

	"pyvnode/ledger/needtest"
)

// TestElectionWalkthrough runs the election of docs/operating/command-line.md and checks the output shown there.
func TestElectionWalkthrough(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	path := binary(t) + string(os.PathListSeparator) + os.Getenv("PATH")
	walk(t, "docs/operating/command-line.md", "A secret ballot", []string{"PATH=" + path}, strings.NewReplacer("4711", freePort(t)))
}

// TestBookWalkthrough does the same with the book.
func TestBookWalkthrough(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	needtest.Program(t, "hledger")
	path := binary(t) + string(os.PathListSeparator) + os.Getenv("PATH")
	walk(t, "docs/operating/command-line.md", "A month of a book", []string{"PATH=" + path}, strings.NewReplacer("4712", freePort(t)))
}

// TestResourcesGuide does the same with docs/guides/share-resources.md.
func TestResourcesGuide(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	walk(t, "docs/guides/share-resources.md", "", []string{"PATH=" + binary(t) + string(os.PathListSeparator) + os.Getenv("PATH")}, strings.NewReplacer())
}
