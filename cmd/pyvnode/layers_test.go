package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
)

// TestLayers keeps the direction of imports: cmd → node → {p2p, legacy} → ledger, and p2p and
// legacy do not know each other. The core of the ledger, and the record format, do no I/O over a
// network and know no libp2p host. Packages that keep files beside the ledger do not know its
// database. Inside node, what can be asked of a node does not know who asks.
func TestLayers(t *testing.T) {
	t.Parallel()
	out, err := exec.CommandContext(t.Context(), "go", "list", "-f", "{{.ImportPath}}: {{join .Deps \" \"}}", "pyvnode/...").Output()
	if err != nil {
		t.Fatal(err)
	}
	layer := func(path string) string {
		rest, ok := strings.CutPrefix(path, "pyvnode/")
		if !ok {
			return ""
		}
		top, _, _ := strings.Cut(rest, "/")
		return top
	}
	allowed := map[string][]string{
		"cmd":    {"cmd", "node", "p2p", "legacy", "ledger"},
		"node":   {"node", "p2p", "legacy", "ledger"},
		"p2p":    {"p2p", "ledger"},
		"legacy": {"legacy", "ledger"},
		"ledger": {"ledger"},
	}
	// pure packages may not reach these; what they are given from outside comes as arguments.
	pure := []string{"pyvnode/ledger", "pyvnode/ledger/record", "pyvnode/ledger/proof", "pyvnode/ledger/sealed", "pyvnode/ledger/sealed/ceremony"}
	// Files are no reason to know the ledger's database: packages that only keep files do so by
	// ledger/durable.
	keepFiles := func(path string) bool {
		return path == "pyvnode/ledger/durable" || path == "pyvnode/node/base/access/users" || path == "pyvnode/node/base/vault" || layer(path) == "legacy" && path != "pyvnode/legacy/legacytest"
	}
	database := []string{"pyvnode/ledger/store", "github.com/cockroachdb/pebble/v2"}
	// What knows the original server's files needs no server of it.
	formats := []string{"pyvnode/legacy/chainfile", "pyvnode/legacy/dataroot"}
	barred := []string{"net/http", "github.com/libp2p/go-libp2p", "github.com/cockroachdb/pebble/v2", "github.com/ipfs/go-datastore", "log/slog", "os/exec"}
	// Rooms of a node, and those above them.
	above := map[string][]string{
		"pyvnode/node/base/problem":          {"pyvnode/node/base/explain", "pyvnode/node/base/settings", "pyvnode/node/base/access/users"}, // all can explain themselves by it
		"pyvnode/node/base/settings":         {"pyvnode/node/base/explain"},
		"pyvnode/node/base/access/users":     {"pyvnode/node/base/explain"},
		"pyvnode/node/base/access/authority": {"pyvnode/node/base/explain"},
		"pyvnode/node/base/vault":            {"pyvnode/node/base/explain"},
		"pyvnode/node/apps/ballots/roll":     {"pyvnode/node/base/explain"},
		"pyvnode/node/apps/ballots/cards":    {"pyvnode/node/base/explain"},
		"pyvnode/node/apps/books/bank":       {"pyvnode/node/base/explain"},
		"pyvnode/node/base/explain":          {"pyvnode/node/base/vault", "pyvnode/node/core/records"},
		"pyvnode/node/core/health":           {"pyvnode/node/core/records"},
		"pyvnode/node/core/records/intake":   {"pyvnode/node/apps/ballots", "pyvnode/node/apps/books", "pyvnode/node/core/records/compare"},
		"pyvnode/node/core/records":          {"pyvnode/node/apps/ballots", "pyvnode/node/apps/books", "pyvnode/node/core/records/compare"},
		"pyvnode/node/apps/ballots":          {"pyvnode/node/core/records/intake", "pyvnode/node/apps/ballots/registry", "pyvnode/node/apps/books"},
		"pyvnode/node/apps/books":            {"pyvnode/node/core/records/intake", "pyvnode/node/apps/books/treasury", "pyvnode/node/apps/ballots"},
		"pyvnode/node/frontend/localapi":     {"pyvnode/node", "pyvnode/node/core/original", "pyvnode/node/api"},
		"pyvnode/node/core/backup":           {"pyvnode/node", "pyvnode/node/frontend/localapi", "pyvnode/node/core/original"},
		"pyvnode/node/core/original":         {"pyvnode/node", "pyvnode/node/frontend/localapi", "pyvnode/node/api"},
		"pyvnode/node/frontend/web":          {"pyvnode/node/frontend/console", "pyvnode/node/frontend/web/public", "pyvnode/node/core/records"},
		"pyvnode/node/frontend/console":      {"pyvnode/node", "pyvnode/node/frontend/localapi", "pyvnode/node/core/original", "pyvnode/node/api"},
		"pyvnode/node":                       {"pyvnode/node/api"}, // which is for others

		"pyvnode/cmd/pyvnode/terminal": {"pyvnode/node"}, // it prints what the packages below hold
	}
	// What everybody sees can neither read the vault nor write a record, by any way.
	open := []string{"pyvnode/node/frontend/web/published", "pyvnode/node/frontend/web", "pyvnode/node/frontend/web/public"}
	private := []string{"pyvnode/node/base/vault", "pyvnode/node/apps/ballots/registry", "pyvnode/node/apps/books/treasury", "pyvnode/node/core/records/intake", "pyvnode/node/frontend/console"}
	// Every package below the console is a subject, unless it is listed as shared.
	const console = "pyvnode/node/frontend/console/"
	consoleShared := []string{"site", "feed", "ballotpage", "ballotform", "tasklist", "bookpage", "peoplefile"}
	isCommands := func(path string) bool { return layer(path) == "cmd" && strings.HasSuffix(path, "cmd") }
	seen := 0
	for line := range strings.Lines(string(out)) {
		path, deps, _ := strings.Cut(strings.TrimSpace(line), ": ")
		from := layer(path)
		if from == "scripts" { // they import nothing of a node but its client
			deps = strings.Replace(deps, "pyvnode/node/client", "", 1)
			from = "ledger"
		}
		if _, ok := allowed[from]; !ok {
			t.Errorf("%s is in no layer", path)
			continue
		}
		seen++
		for _, dep := range strings.Fields(deps) {
			if to := layer(dep); to != "" && !slices.Contains(allowed[from], to) {
				t.Errorf("%s imports %s", path, dep)
			}
			if isCommands(dep) && path != "pyvnode/cmd/pyvnode" {
				t.Errorf("%s imports the commands in %s; move shared code to package cli", path, dep)
			}
			if slices.Contains(pure, path) && slices.Contains(barred, dep) {
				t.Errorf("%s, which is pure, imports %s", path, dep)
			}
			if slices.Contains(formats, path) && slices.Contains([]string{"pyvnode/legacy", "pyvnode/legacy/client"}, dep) {
				t.Errorf("%s, which knows files and no server, imports %s", path, dep)
			}
			if slices.Contains(above[path], dep) {
				t.Errorf("%s imports %s, which is above it", path, dep)
			}
			if slices.Contains(open, path) && slices.Contains(private, dep) {
				t.Errorf("%s, which everybody sees, imports %s", path, dep)
			}
			if name, ok := strings.CutPrefix(dep, console); ok && strings.HasPrefix(path, console) && !slices.Contains(consoleShared, name) {
				t.Errorf("%s imports the console's subject %s; move what they share to a shared package", path, name)
			}
			if keepFiles(path) && slices.Contains(database, dep) {
				t.Errorf("%s, which only keeps files, imports %s", path, dep)
			}
			if path == "pyvnode/ledger/durable" && layer(dep) != "" && dep != "pyvnode/ledger/oserror" {
				t.Errorf("%s, which everybody may use, imports %s", path, dep)
			}
		}
	}
	if seen < 8 {
		t.Errorf("only %d packages were looked at", seen)
	}
	checkCoreStandsAlone(t)
	checkClientIsSmall(t)
}

// checkClientIsSmall fails if package client links more than the formats and their verifiers. Those
// need libp2p's keys and peer IDs, but no host.
func checkClientIsSmall(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", "../../node/client").Output()
	if err != nil {
		t.Fatal(err)
	}
	heavy := regexp.MustCompile(`^pyvnode/|/go-libp2p|/pebble|/go-datastore`)
	allowed := regexp.MustCompile(`^pyvnode/(node/client|ledger(/(record|proof|count|handover|document))?)$|/go-libp2p/core/(crypto|peer|record|internal)(/|$)`)
	for dep := range strings.FieldsSeq(string(out)) {
		if heavy.MatchString(dep) && !allowed.MatchString(dep) {
			t.Errorf("package client links %s", dep)
		}
	}
}

// checkCoreStandsAlone fails if the ledger core or its tests reach an application or a front end.
func checkCoreStandsAlone(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", "-test", "../../node/core/...").Output()
	if err != nil {
		t.Fatal(err)
	}
	deps := strings.Fields(string(out))
	if !slices.Contains(deps, "pyvnode/node/core/original") {
		t.Fatalf("the core's dependencies are incomplete: %q", deps)
	}

	barred := []string{"ledger/election", "ledger/sealed", "ledger/book", "node/ballots", "node/books", "node/mail", "node/web"}
	for _, dep := range deps {
		for _, tree := range barred {
			if strings.HasPrefix(dep+"/", "pyvnode/"+tree+"/") {
				t.Errorf("the ledger core imports %s", dep)
			}
		}
	}
}

// For example, "election tally" is in electioncmd/tally.go, and "meeting add" in
// electioncmd/meeting_add.go. A command may also be in its parent's file.
func TestCommandsAreInFilesOfTheirName(t *testing.T) {
	t.Parallel()
	seen := 0
	var visit func(*cobra.Command, []string)
	visit = func(c *cobra.Command, words []string) {
		for _, sub := range c.Commands() {
			visit(sub, append(slices.Clip(words), sub.Name()))
		}
		if len(words) == 0 || words[0] == "completion" || words[0] == "help" || words[0] == "legacy" {
			return
		}
		seen++
		for n := len(words); n > 0; n-- {
			file := strings.ReplaceAll(strings.Join(words[:n], "_"), "-", "_") + ".go"
			files, _ := filepath.Glob("*cmd/" + file) // the pattern is valid
			for _, name := range append(files, file, strings.Replace(file, "_", "cmd/", 1)) {
				if source, err := os.ReadFile(name); err == nil && strings.Contains(string(source), c.Short) {
					return
				}
			}
		}
		t.Errorf("%s is neither in a file of its name nor in one of its groups", c.CommandPath())
	}
	visit(newRootCmd(new(cli.App)), nil)
	if seen < 50 {
		t.Errorf("only %d commands were looked at", seen)
	}
}
