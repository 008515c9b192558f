package rootcmd

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
)

// tasks returns all tasks, as their package declares them.
func tasks(t *testing.T) (all []problem.Task) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), "../../../node/base/problem/todo.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	ast.Inspect(file, func(n ast.Node) bool {
		if spec, ok := n.(*ast.ValueSpec); ok {
			text, err := strconv.Unquote(spec.Values[0].(*ast.BasicLit).Value)
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, problem.Task(text))
		}
		return true
	})
	return all
}

// TestCommands finds the command of every task, and sees that it takes the arguments.
func TestCommands(t *testing.T) {
	t.Parallel()
	all := tasks(t)
	all = slices.DeleteFunc(all, func(t problem.Task) bool { return t == problem.GiveOption }) // of any command
	if len(all) < 50 {
		t.Errorf("found %d tasks, want at least 50", len(all))
	}
	lines := []string{(&health.Status{}).Invite().Command}
	for _, task := range all {
		if cli.CommandOf(problem.Do(task)) == "pyvnode" {
			t.Errorf("no command does %q", task)
			continue
		}
		lines = append(lines, cli.CommandOf(problem.Do(task)))
	}
	for _, line := range lines {
		words := strings.Fields(line)[1:]
		cmd, rest, err := New(new(cli.App)).Find(words)
		if err != nil || cmd.RunE == nil {
			t.Errorf("%s: there is no such command: %v", line, err)
			continue
		}
		for i, word := range rest { // what is no text has to be right
			rest[i] = cmp.Or(map[string]string{"N": "1", "+ROLE": "+desk"}[word], word)
		}
		if err := cmd.ParseFlags(rest); err != nil {
			t.Errorf("%s: %v", line, err)
		}
		if !cmd.DisableFlagParsing { // such as of "user role", where -ROLE takes a role away
			rest = cmd.Flags().Args()
		}
		if err := cmd.ValidateArgs(rest); err != nil {
			t.Errorf("%s: %v", line, err)
		}
	}
	for want, do := range map[string]*problem.ToDo{
		"pyvnode election close 3fa2":                 problem.Do(problem.CloseBallot, "3fa2"),
		"pyvnode election close 'New roof'":           problem.Do(problem.CloseBallot, "New roof"),
		`pyvnode election close '$(id)'\'';id'`:       problem.Do(problem.CloseBallot, "$(id)';id"),
		"pyvnode book propose 3fa2 AMOUNT --type fee": problem.Do(problem.Propose, "3fa2", "", "fee"),
	} {
		if got := cli.CommandOf(do); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

// TestNoCommandsBelow keeps what the packages below say free of commands: they name tasks.
func TestNoCommandsBelow(t *testing.T) {
	t.Parallel()
	named := regexp.MustCompile(`pyvnode ([a-z]+)`)
	option := regexp.MustCompile(`GiveOption, "([^"]*)"`)
	flag := regexp.MustCompile(`(?:^|[^-\w!(])--([a-z][a-z-]+)`)
	known := map[string]bool{}
	for _, cmd := range New(new(cli.App)).Commands() {
		known[cmd.Name()] = true
	}
	allowed := []string{
		"invitation.go",    // an invitation has a command for somebody else's machine, see [health.Invitation]
		"pyvnode.service",  // systemd runs it
		"practice.en.json", // a remote user practises on their own machine
		"bench.go",         // "pyvnode bench " seeds the benchmark's keys
		"relay/code.go",    // "pyvnode relay token" separates the domain of a MAC
		"setup.en.json",    // a relay runs on another machine, which has no console
		"export.html",      // an auditor checks the pack on a machine that has no console
		"client/doc.go",    // the documentation of an application's library says where its token comes from
		"awake_other.go",   // its flags are those of systemd-inhibit

		"recounttest/verifier.go", // its flags are those of verify.py

		// The recount page works without a node, and names the commands that replace or reproduce it.
		"recountpage/page.html", "recountpage/page.js", "recountpage/report.js",
	}
	flags := flagsOf(New(new(cli.App)))
	seen := 0
	for _, layer := range []string{"node", "p2p", "legacy", "ledger"} {
		err := filepath.WalkDir(filepath.Join("..", "..", "..", layer), func(path string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() || strings.HasSuffix(path, "_test.go") || strings.Contains(path, "testdata") {
				return err
			}
			if slices.ContainsFunc(allowed, func(name string) bool { return strings.HasSuffix(filepath.ToSlash(path), "/"+name) }) {
				return nil
			}
			text, err := os.ReadFile(path)
			if err != nil {
				return err
			}
			seen++
			for _, found := range named.FindAllStringSubmatch(string(text), -1) {
				if known[found[1]] {
					t.Errorf("%s names a command: %s", path, found[0])
				}
			}
			for _, found := range option.FindAllStringSubmatch(string(text), -1) {
				if !flags[found[1]] {
					t.Errorf("%s: no command has the option %q", path, found[1])
				}
			}
			for _, said := range saidIn(t, path, string(text)) {
				for _, found := range flag.FindAllStringSubmatch(said, -1) {
					if flags[found[1]] {
						t.Errorf("%s names the flag %s; a hint has problem.GiveOption for it", path, found[1])
					}
				}
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if seen < 300 {
		t.Errorf("only %d files were looked at", seen)
	}
}

// flagsOf returns the names of all flags of a command, and of those below it.
func flagsOf(cmd *cobra.Command) map[string]bool {
	all := map[string]bool{}
	for _, some := range []*pflag.FlagSet{cmd.Flags(), cmd.PersistentFlags()} {
		some.VisitAll(func(f *pflag.Flag) { all[f.Name] = true })
	}
	for _, sub := range cmd.Commands() {
		maps.Copy(all, flagsOf(sub))
	}
	return all
}

// saidIn returns the texts of a file that people may get to see: the strings of Go code, and all of a template or of texts.
func saidIn(t *testing.T, path, text string) (said []string) {
	t.Helper()
	switch filepath.Ext(path) {
	case ".html", ".json":
		return []string{text}
	case ".go":
		file, err := parser.ParseFile(token.NewFileSet(), path, text, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			if lit, ok := n.(*ast.BasicLit); ok && lit.Kind == token.STRING {
				said = append(said, lit.Value)
			}
			return true
		})
	}
	return said
}
