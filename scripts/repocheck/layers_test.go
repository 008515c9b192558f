package repocheck

import (
	"fmt"
	"maps"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"
)

// layers lists the folders from top to bottom. A package may import its own folder and the lines
// below it, but no other folder on its line.
var layers = []patterns{
	{"cmd/..."},
	{"node/api", "node/nodetest/..."},
	{"node"},
	{"node/maintenance/..."},
	{"node/frontend/..."},
	{"node/services/..."},
	{"node/apps"},
	{"node/apps/ballots/...", "node/apps/books/...", "node/apps/files/..."},
	{"node/apps/admission"},
	{"node/core/..."},
	{"node/base/..."},
	{"p2p/...", "legacy/..."},
	{"scripts/..."},
	{"node/client"},
	{"ledger/...", "docs"},
	{"."},
}

// An importRule keeps some packages from importing others, even indirectly.
type importRule struct {
	why    string
	from   patterns
	exempt patterns // not bound although from matches them
	barred patterns
	except patterns // allowed although barred matches them
}

var importRules = []importRule{
	{
		why:  "what everybody sees can neither read the vault nor write a record",
		from: patterns{"node/frontend/web/..."},
		barred: patterns{
			"node/base/vault", "node/apps/ballots/registry", "node/apps/books/treasury/...", "node/core/records/intake",
			"node/frontend/console/...",
		},
	},
	{
		why:    "the core stores records without counting them",
		from:   patterns{"node/core/..."},
		barred: countingRules,
	},
	{
		why: "only the books' own parts, and the packages that assemble the product, need the treasury",
		from: patterns{
			"node/maintenance/...", "node/services/...", "node/frontend/localapi", "node/frontend/console/*",
		},
		exempt: patterns{
			"node/services/practice", "node/frontend/console/api", "node/frontend/console/home", "node/frontend/console/network",
			"node/frontend/console/books", "node/frontend/console/bookpage", "node/frontend/console/statements",
		},
		barred: patterns{"node/apps/books/treasury"},
	},
	{
		why:  "the formats and their verifiers do no I/O",
		from: patterns{"ledger", "ledger/record", "ledger/proof", "ledger/sealed/..."},
		barred: patterns{
			"net/http", "log/slog", "os/exec",
			"github.com/libp2p/go-libp2p", "github.com/cockroachdb/pebble/v2", "github.com/ipfs/go-datastore",
		},
	},
	{
		why:  "the client links only the formats and their verifiers",
		from: patterns{"node/client"},
		barred: patterns{
			"ledger/...", "github.com/libp2p/go-libp2p...", "github.com/cockroachdb/pebble...", "github.com/ipfs/go-datastore...",
		},
		except: patterns{
			"ledger", "ledger/record", "ledger/proof", "ledger/count", "ledger/handover", "ledger/document", "ledger/jsonscan", "ledger/notary", "ledger/delay",
			"ledger/gather",
			"github.com/libp2p/go-libp2p/core/crypto/...", "github.com/libp2p/go-libp2p/core/peer/...",
			"github.com/libp2p/go-libp2p/core/record/...", "github.com/libp2p/go-libp2p/core/internal/...",
		},
	},
	{
		why:  "the recount needs no database or network",
		from: patterns{"ledger/recount"},
		barred: patterns{
			"ledger/store/...", "ledger/durable", "net/http", "os/exec",
			"github.com/libp2p/go-libp2p", "github.com/cockroachdb/pebble...", "github.com/ipfs/go-datastore...",
		},
	},
	{
		why:  "an auditor has to trust all of the recount page, so it links only the formats and their rules",
		from: patterns{recountModule},
		barred: patterns{
			"ledger/...", "net", "net/http", "os/exec",
			"github.com/libp2p/...", "github.com/cockroachdb/...", "github.com/ipfs/go-datastore...",
		},
		except: patterns{
			"ledger", "ledger/record", "ledger/proof", "ledger/jsonlimit", "ledger/jsonscan", "ledger/handover", "ledger/count", "ledger/count/marks", "ledger/audit",
			"ledger/election", "ledger/election/ranked", "ledger/election/ballotindex", "ledger/sealed/...",
			"ledger/book", "ledger/book/bookshelf", "ledger/recount/...",
		},
	},
	{
		why:    "a package that only keeps files does not need the ledger's database",
		from:   patterns{"ledger/durable", "node/base/access/users", "node/base/vault", "legacy/..."},
		exempt: patterns{"legacy/legacytest"},
		barred: patterns{"ledger/store", "github.com/cockroachdb/pebble..."},
	},
	{
		why: "the status types and errors in netstatus are all that it needs of the network",
		from: patterns{
			"node/base/...", "node/core/backup", "node/core/health", "node/core/metrics", "node/core/original",
			"node/core/readers", "node/core/records/...", "node/core/tlog/tiles",
			"node/apps/admission", "node/apps/ballots/...", "node/apps/books",
			"node/services/motions", "node/services/recount", "node/frontend/web", "node/frontend/web/published",
			"cmd/pyvnode/terminal",
		},
		exempt: patterns{
			"node/core/records/compare", "node/apps/ballots/casting", "node/apps/ballots/electionapp",
			"node/apps/ballots/ballotops", "node/apps/ballots/ballotstores",
		},
		barred: patterns{"p2p"},
	},
	{
		why:    "netstatus needs no network stack or database",
		from:   patterns{"p2p/netstatus"},
		barred: patterns{"p2p/...", "ledger/store", "github.com/libp2p/go-libp2p/p2p/..."},
	},
	{
		why:    "every package may use durable",
		from:   patterns{"ledger/durable"},
		barred: patterns{"ledger/..."},
		except: patterns{"ledger/oserror"},
	},
	{
		why:    "reading the original server's files needs no server or client",
		from:   patterns{"legacy/chainfile", "legacy/dataroot"},
		barred: patterns{"legacy", "legacy/client"},
	},
	{
		why:    "only the scripts use the scripts",
		from:   patterns{"cmd/...", "node/...", "p2p/...", "legacy/..."},
		barred: patterns{"scripts/..."},
	},
	{
		why:    "every package may explain its errors with problem",
		from:   patterns{"node/base/problem"},
		barred: patterns{"node/base/..."},
	},
	{
		why: "explain describes the errors of the packages below it, which explain their own",
		from: patterns{
			"node/base/settings", "node/base/access/users", "node/base/access/authority", "node/base/vault",
			"node/apps/ballots/roll", "node/apps/ballots/cards", "node/apps/books/bank",
		},
		barred: patterns{"node/base/explain"},
	},
	{
		why:    "the public pages use explain",
		from:   patterns{"node/base/explain"},
		barred: patterns{"node/base/vault"},
	},
	{
		why:    "these packages do not read records",
		from:   patterns{"node/core/health", "node/frontend/web"},
		barred: patterns{"node/core/records"},
	},
	{
		why:    "they do not depend on another way into the node",
		from:   patterns{"node/frontend/console", "node/frontend/localapi", "node/core/backup"},
		barred: patterns{"node/core/original", "node/frontend/localapi"},
	},
	{
		why:    "reading and admitting records is below comparing nodes",
		from:   patterns{"node/core/records", "node/core/records/intake"},
		barred: patterns{"node/core/records/compare"},
	},
	{
		why:    "subjects of the console share code only through the shared packages",
		from:   patterns{"node/frontend/console/*"},
		barred: patterns{"node/frontend/console/*"},
		except: patterns{
			"node/frontend/console/site", "node/frontend/console/feed", "node/frontend/console/tasklist",
			"node/frontend/console/ballotpage", "node/frontend/console/ballotform",
			"node/frontend/console/bookpage", "node/frontend/console/peoplefile",
		},
	},
	{
		why:    "the treasury's subjects share code only through donors and the shared packages",
		from:   patterns{"node/apps/books/treasury/*"},
		exempt: importEngine,
		barred: slices.Concat(importEngine, patterns{
			"node/apps/books/treasury", "node/apps/books/treasury/letters", "node/apps/books/treasury/taxclaim",
			"node/apps/books/treasury/reveal", "node/apps/books/treasury/bankfeed",
		}),
	},
	{
		why:    "the classifier, the booker and the comparison of balances share code only through the model",
		from:   importEngine,
		barred: patterns{"node/apps/books/treasury/..."},
		except: patterns{
			"node/apps/books/treasury/model", "node/apps/books/treasury/bankfeed", "node/apps/books/treasury/banktext",
			"node/apps/books/treasury/bookvault", "node/apps/books/treasury/contact", "node/apps/books/treasury/csvtable",
		},
	},
	{
		why:    "these packages work on a book in memory, and need no network",
		from:   importEngine,
		barred: patterns{"p2p", "node/apps/books/disclosure"},
	},
	{
		why: "these packages work on values, and read no book",
		from: patterns{
			"node/apps/books/treasury/bankfeed", "node/apps/books/treasury/banktext",
			"node/apps/books/treasury/contact", "node/apps/books/treasury/csvtable",
		},
		barred: patterns{"node/apps/books", "node/core/..."},
	},
	{
		why:    "commands share code only through cli and terminal",
		from:   patterns{"cmd/pyvnode/*"},
		exempt: patterns{"cmd/pyvnode/rootcmd"},
		barred: patterns{"cmd/pyvnode/*cmd"},
	},
	{
		why:    "terminal prints values, and does not run a node",
		from:   patterns{"cmd/pyvnode/terminal"},
		barred: patterns{"node"},
	},
}

// recountModule is built only for WebAssembly.
const recountModule = "ledger/recount/wasm"

var countingRules = patterns{"ledger/election/...", "ledger/sealed/...", "ledger/book/..."}

// importEngine lists the packages that do the work of a bank import for the treasury.
var importEngine = patterns{
	"node/apps/books/treasury/model", "node/apps/books/treasury/classify",
	"node/apps/books/treasury/booker", "node/apps/books/treasury/balances",
}

// TestLayers enforces layers and importRules.
func TestLayers(t *testing.T) {
	t.Parallel()
	imports := listDependencies(t, nil, "./...")
	maps.Copy(imports, listDependencies(t, []string{"GOOS=js", "GOARCH=wasm"}, "./"+recountModule))
	for pkg, dependencies := range imports {
		for _, dependency := range dependencies {
			if err := checkImport(pkg, dependency); err != nil {
				t.Error(err)
			}
		}
		if line, _ := layerOf(pkg); line < 0 {
			t.Errorf("%s is in no layer", pkg)
		}
	}

	// A rule whose path has moved would pass for ever.
	known := slices.Concat(slices.Collect(maps.Values(imports))...)
	known = slices.AppendSeq(known, maps.Keys(imports))
	named := slices.Concat(layers...)
	for _, rule := range importRules {
		named = slices.Concat(named, rule.from, rule.exempt, rule.barred, rule.except)
	}
	for _, pattern := range named {
		if !slices.ContainsFunc(known, patterns{pattern}.match) {
			t.Errorf("%s matches no package", pattern)
		}
	}
}

// TestCoreStandsAlone checks that even the core's tests need no application or front end.
func TestCoreStandsAlone(t *testing.T) {
	t.Parallel()
	dependencies := listDependencies(t, nil, "-test", "./node/core")["node/core.test"]
	if !slices.Contains(dependencies, "node/core/original") {
		t.Fatalf("the core's dependencies are incomplete: %q", dependencies)
	}

	for _, dependency := range dependencies {
		if err := checkImport("node/core", dependency); err != nil {
			t.Error(err)
		}
	}
}

// TestPebbleStaysInOnePackage checks direct imports, because every user of the store depends on Pebble
// indirectly. Tests elsewhere may import Pebble's file systems, to simulate a disk.
func TestPebbleStaysInOnePackage(t *testing.T) {
	t.Parallel()
	const owner = "ledger/store/pebbledb"
	pebble := patterns{"github.com/cockroachdb/pebble...", "github.com/ipfs/go-ds-pebble"}
	fileSystems := patterns{"github.com/cockroachdb/pebble/v2/vfs/..."}

	for _, system := range []string{"linux", "darwin", "windows"} {
		env := []string{"GOOS=" + system}
		imports := listImports(t, env, `{{join .Imports " "}}`, "./...")
		testImports := listImports(t, env, `{{join .TestImports " "}} {{join .XTestImports " "}}`, "./...")
		if !slices.ContainsFunc(imports[owner], pebble.match) {
			t.Fatalf("%s does not import Pebble, so this test is out of date", owner)
		}
		delete(imports, owner)

		for pkg, imported := range imports {
			imported = append(imported, slices.DeleteFunc(testImports[pkg], fileSystems.match)...)
			if i := slices.IndexFunc(imported, pebble.match); i >= 0 {
				t.Errorf("%s imports %s on %s, but only %s may", pkg, imported[i], system, owner)
			}
		}
	}
}

func TestLayersRejectImports(t *testing.T) {
	t.Parallel()
	for pkg, dependency := range map[string]string{
		"ledger/store":                    "p2p",
		"ledger/recount":                  "ledger/store",
		recountModule:                     "github.com/libp2p/go-libp2p/core/peer",
		"legacy/wire":                     "p2p/relay",
		"node/base/vault":                 "node/core/health",
		"node/core/records":               "ledger/election",
		"node/core/health":                "p2p",
		"p2p/netstatus":                   "p2p/tunnel",
		"node/apps/books/treasury":        "node/apps/ballots/roll",
		"node/apps/books/treasury/booker": "node/apps/books/treasury/classify",
		"node/apps/books/treasury/model":  "p2p",
		"node/apps/ballots":               "node/services/audience",
		"node/services/mail":              "node/frontend/reach",
		"node/maintenance/recovery":       "node",
		"node/frontend/web/public":        "node/base/vault",
		"node/frontend/console/votes":     "node/frontend/console/books",
		"node/frontend/console/books":     "node/frontend/console/statements",
		"node/client":                     "github.com/libp2p/go-libp2p-pubsub",
		"ledger/proof":                    "net/http",
		"cmd/pyvnode/bookcmd":             "cmd/pyvnode/electioncmd",
		"scripts/speed":                   "node/api",
	} {
		if checkImport(pkg, dependency) == nil {
			t.Errorf("%s may import %s", pkg, dependency)
		}
	}
}

func checkImport(pkg, dependency string) error {
	line, folder := layerOf(pkg)
	otherLine, otherFolder := layerOf(dependency)
	if otherLine >= 0 && otherLine <= line && otherFolder != folder {
		return fmt.Errorf("%s imports %s, which is not below it", pkg, dependency)
	}

	for _, rule := range importRules {
		bound := rule.from.match(pkg) && !rule.exempt.match(pkg)
		if bound && rule.barred.match(dependency) && !rule.except.match(dependency) {
			return fmt.Errorf("%s imports %s, but %s", pkg, dependency, rule.why)
		}
	}
	return nil
}

// layerOf returns a package's line in layers and its folder. The line is -1 for other modules.
func layerOf(pkg string) (line int, folder string) {
	for line, folders := range layers {
		for _, folder := range folders {
			if (patterns{folder}).match(pkg) {
				return line, folder
			}
		}
	}
	return -1, ""
}

// patterns are import paths, with this module's own relative to its root. "DIR/..." matches a
// folder and everything below it, and "*" is a wildcard as in [path.Match].
type patterns []string

func (p patterns) match(pkg string) bool {
	return slices.ContainsFunc(p, func(pattern string) bool {
		if prefix, ok := strings.CutSuffix(pattern, "..."); ok {
			return strings.HasPrefix(pkg+"/", prefix)
		}
		matched, _ := path.Match(pattern, pkg) // an invalid pattern matches no package, which TestLayers reports
		return matched
	})
}

// listDependencies returns the direct and indirect imports of each package that "go list" selects.
// env is added to its environment.
func listDependencies(t *testing.T, env []string, args ...string) map[string][]string {
	t.Helper()
	return listImports(t, env, `{{join .Deps " "}}`, args...)
}

// listImports is like [listDependencies], for the import paths that a template of "go list" prints.
func listImports(t *testing.T, env []string, template string, args ...string) map[string][]string {
	t.Helper()
	list := func(args ...string) string {
		cmd := exec.CommandContext(t.Context(), "go", append([]string{"list"}, args...)...)
		cmd.Dir = repositoryRoot
		cmd.Env = append(cmd.Environ(), env...)
		out, err := cmd.Output()
		must(t, err)
		return string(out)
	}
	module := strings.TrimSpace(list("-m"))
	out := list(append([]string{"-f", "{{.ImportPath}} " + template}, args...)...)

	all := map[string][]string{}
	for line := range strings.Lines(out) {
		var names []string
		for name := range strings.FieldsSeq(line) {
			if name == module {
				name = "."
			}
			if !strings.HasPrefix(name, "[") { // "[PACKAGE.test]" marks a package that is compiled for a test
				names = append(names, strings.TrimPrefix(name, module+"/"))
			}
		}
		all[names[0]] = names[1:]
	}
	return all
}
