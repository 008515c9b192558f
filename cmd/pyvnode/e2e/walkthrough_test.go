//go:build unix

package e2e

import (
	"os"
	"strings"
	"testing"

	"pyvnode/ledger/needtest"
)

// TestElectionWalkthrough_Long runs the election of docs/operating/command-line.md and checks the output shown there.
func TestElectionWalkthrough_Long(t *testing.T) {
	t.Parallel()
	path := binary(t) + string(os.PathListSeparator) + os.Getenv("PATH")
	walk(t, "docs/operating/command-line.md", "A secret ballot", []string{"PATH=" + path}, strings.NewReplacer("4711", freePort(t)))
}

// TestBookWalkthrough_Long does the same with the book.
func TestBookWalkthrough_Long(t *testing.T) {
	t.Parallel()
	needtest.Program(t, "hledger")
	path := binary(t) + string(os.PathListSeparator) + os.Getenv("PATH")
	walk(t, "docs/operating/command-line.md", "A month of a book", []string{"PATH=" + path}, strings.NewReplacer("4712", freePort(t)))
}

// TestResourcesGuide_Long does the same with docs/guides/resources.md.
func TestResourcesGuide_Long(t *testing.T) {
	t.Parallel()
	walk(t, "docs/guides/resources.md", "", []string{"PATH=" + binary(t) + string(os.PathListSeparator) + os.Getenv("PATH")}, strings.NewReplacer())
}
