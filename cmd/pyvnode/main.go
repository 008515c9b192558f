// Command pyvnode runs a node and manages its ledger: it creates, stores, shows, verifies, exports
// and imports records. The manual is in docs/README.md.
//
// Start with package rootcmd, which assembles the command tree. The commands are in one package per
// subject, such as bookcmd and electioncmd, which never import each other. They only parse flags and
// print results; the logic is below node. They share package cli, for settings and for opening the
// ledger, and package terminal, for output, prompts and exit codes. Package e2e has the end-to-end tests.
package main

import (
	"cmp"
	_ "embed"
	"os"
	"strings"

	"pyvnode/cmd/pyvnode/rootcmd"
)

// version and revision are set by the linker (see the Makefile and scripts/package), and are empty
// in other builds.
var version, revision string

// lastRelease is the version of the last release, followed by a line break.
//
//go:embed VERSION
var lastRelease string

func main() {
	fromSource := strings.TrimSpace(lastRelease) + "+source"
	os.Exit(rootcmd.Main(cmp.Or(version, fromSource), revision))
}
