package rootcmd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest/garbledtest"
)

// TestGarbled runs every command about elections, books and records on ledgers whose records make no sense. It answers or
// says what is wrong, and a terminal shows it as it is. PYVNODE_HISTORIES says on how many ledgers.
func TestGarbled(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	for seed := range uint64(ledgertest.Number(t, "PYVNODE_HISTORIES", 1)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			g := &garbled{Rand: rand.New(rand.NewPCG(seed, 33)), t: t, dir: filepath.Join(t.TempDir(), "node")}
			g.values = map[string][]string{"DIR": {g.dir + "-made"}, "FILE": {g.dir + "-made/none"}}
			garbledtest.New(t, g.dir, seed)
			g.list()
			for _, cmd := range New(&cli.App{}).Commands() {
				switch cmd.Name() {
				case "election", "book", "resource", "list", "log", "get", "have", "frontier", "export":
					g.each(cmd)
				}
			}
		})
	}
}

// garbled is a node that commands are asked about.
type garbled struct {
	*rand.Rand
	t      *testing.T
	dir    string
	values map[string][]string // of arguments, by what a usage calls them, some after the ballot or book
	of     string              // the ballot or book that a command is about
}

// run runs a command, and returns what it prints.
func (g *garbled) run(args ...string) string {
	g.t.Helper()
	var out, said bytes.Buffer
	a := &cli.App{Terminal: terminal.Terminal{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &said}, Home: g.t.TempDir()}
	code := Execute(g.t.Context(), a, append([]string{"--data", g.dir, "--quiet"}, args...))
	exports := slices.Contains(args, "export") || slices.Contains(args, "minutes") // in forms of other programs, as it is
	if a.JSON() {
		for line := range strings.Lines(out.String()) {
			if !exports && !json.Valid([]byte(line)) {
				g.t.Errorf("%q prints no JSON: %s", args, line)
			}
		}
		if code != terminal.ExitOK && strings.Contains(said.String(), `"reason":"failure"`) {
			g.t.Errorf("%q does not know what is wrong: %s", args, said.String())
		}
	} else if exports {
		return out.String()
	} else if got := out.String() + said.String(); terminal.PrintableLines(got) != got {
		g.t.Errorf("%q prints what a terminal obeys: %q", args, got)
	}
	return out.String()
}

func (g *garbled) list() {
	for _, what := range []string{"election", "book"} {
		for line := range strings.Lines(g.run(what, "list", "--format", "json")) {
			var one struct{ Ballot, Book string }
			g.read(line, &one)
			if one.Ballot != "" {
				g.add("BALLOT", one.Ballot)
				for line := range strings.Lines(g.run("election", "events", one.Ballot, "--format", "json")) {
					var e ballots.ToldEvent
					g.read(line, &e)
					g.add(one.Ballot+"EVENT", e.Event.String())
					if e.Reg != nil {
						g.add(one.Ballot+"REGISTRATION", e.Reg.String())
						g.add(one.Ballot+"VOTER", e.Reg.String())
					}
				}
				continue
			}
			g.add("BOOK", one.Book)
			g.add("RESOURCE", one.Book)
			var b books.BookBalance
			g.read(g.run("book", "balance", one.Book, "--format", "json"), &b)
			for _, a := range b.Accounts[:min(2, len(b.Accounts))] {
				g.add(one.Book+"ACCOUNT", a.ID.String())
				var s books.BookStatement
				g.read(g.run("book", "statement", one.Book, a.ID.String(), "--format", "json"), &s)
				for _, l := range s.Lines {
					g.add(one.Book+"REFERENCE", l.Ref)
				}
			}
		}
	}
	for line := range strings.Lines(g.run("list", "--format", "json")) {
		var one records.Listed
		g.read(line, &one)
		g.add("REF", fmt.Sprint(one.Origin, "/", one.Seq))
		g.add("ORIGIN", one.Origin.String())
	}
}

func (g *garbled) add(name, value string) { g.values[name] = append(g.values[name], value) }

func (g *garbled) read(line string, into any) {
	g.t.Helper()
	if err := json.Unmarshal([]byte(line), into); err != nil {
		g.t.Fatalf("%v: %s", err, line)
	}
}

// each runs a command and those below it, a few times.
func (g *garbled) each(cmd *cobra.Command) {
	for _, below := range cmd.Commands() {
		g.each(below)
	}
	if cmd.HasSubCommands() {
		return
	}
	for i := range 2 {
		g.of = ""
		args := append(strings.Fields(cmd.CommandPath())[1:], g.arguments(cmd.Use)...)
		if cmd.Flags().Lookup("dry-run") != nil {
			args = append(args, "--dry-run")
		}
		if i%2 == 0 {
			args = append(args, "--format", "json")
		}
		g.run(args...)
	}
}

var choice = regexp.MustCompile(`\{[^{}]+\}`)

// arguments makes up what a usage asks for.
func (g *garbled) arguments(use string) (args []string) {
	_, use, _ = strings.Cut(use, " ")
	use = choice.ReplaceAllStringFunc(use, func(all string) string {
		some := strings.Split(strings.Trim(all, "{}"), " | ")
		return some[g.IntN(len(some))]
	})
	use, _, _ = strings.Cut(use, " | ")
	for word := range strings.FieldsSeq(use) {
		name, _, _ := strings.Cut(strings.Trim(word, "[]"), "|")
		if strings.ToUpper(name) == name && name != "…" {
			name = g.value(name)
		}
		if name != "…" {
			args = append(args, name)
		}
	}
	return args
}

// value returns what can be called so, of the ballot or book that was named before.
func (g *garbled) value(name string) string {
	all := slices.Concat(g.values[name], g.values[g.of+name])
	if len(all) == 0 {
		return []string{"1", "r1", "General", "2026-12-20", garbledtest.Texts[g.IntN(5)]}[g.IntN(5)]
	}
	one := all[g.IntN(len(all))]
	if g.of == "" {
		g.of = one
	}
	return one
}
