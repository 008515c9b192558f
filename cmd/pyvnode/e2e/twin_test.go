package e2e

import (
	"flag"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/rootcmd"
)

var (
	twinAll  = flag.Bool("twin.all", false, "run every event at every place of the stories, not only the sample")
	twinKeep = flag.String("twin.keep", "", "`directory` in which to save the answers of each run")
)

// story is a command script in testdata/twin. CONTRIBUTING.md says how to write one.
type story struct {
	name, file string
	lines      [][]string // the words of each line of the script
}

func readStories(t *testing.T) (all []story) {
	files, err := filepath.Glob("testdata/twin/*.txtar")
	must(t, err)
	for _, file := range files {
		raw, err := os.ReadFile(file)
		must(t, err)
		script, _, _ := strings.Cut(string(raw), "\n-- ")

		s := story{name: strings.TrimSuffix(filepath.Base(file), ".txtar"), file: file}
		for line := range strings.Lines(script) {
			if words := strings.Fields(line); len(words) > 0 {
				s.lines = append(s.lines, words)
			}
		}
		all = append(all, s)
	}
	return all
}

// variant is a run of a story. The zero value is the plain run.
type variant struct{ place, event string }

// variants returns the twin runs of a story. The line "meanwhile PLACE EVENT…" names those of the sample.
func (s story) variants() (all []variant) {
	for _, words := range s.lines {
		if words[0] != "meanwhile" {
			continue
		}
		events := words[2:]
		if *twinAll {
			events = slices.Sorted(maps.Keys(twinEvents))
		}
		for _, event := range events {
			all = append(all, variant{place: words[1], event: event})
		}
	}
	return all
}

// play runs a story as a subtest, and returns its world once the script has ended.
func (s story) play(t *testing.T, v variant) *world {
	w := &world{variant: v}
	t.Run("script", func(t *testing.T) { // testscript starts a parallel test, for which this one waits
		testscript.Run(t, testscript.Params{
			Files:               []string{s.file},
			RequireExplicitExec: true,
			Setup:               w.setUp,
			Cmds:                w.commands(),
		})
	})

	if *twinKeep != "" {
		var text strings.Builder
		for _, a := range w.answers {
			text.WriteString("=== " + a.question + "\n" + a.text + "\n")
		}
		name := strings.Trim(s.name+"-"+v.place+"-"+v.event, "-")
		must(t, os.WriteFile(filepath.Join(*twinKeep, name+".txt"), []byte(text.String()), 0o644))
	}
	return w
}

// TestTwins runs each story once plainly, and again with a change of key or parties between two steps.
// Every later answer must be the same, apart from the differences in testdata/twin/allowed.txt.
func TestTwins(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}
	if runtime.GOOS == "windows" {
		t.Skip("the stories send mail with a shell script")
	}
	t.Parallel()
	allowed := readAllowed(t)

	for _, s := range readStories(t) {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			plain := s.play(t, variant{})
			if t.Failed() {
				return
			}
			if !plain.ended {
				t.Fatal(`the story does not end with "questions"`)
			}

			for _, v := range s.variants() {
				t.Run(v.place+"-"+v.event, func(t *testing.T) {
					t.Parallel()
					twin := s.play(t, v)
					if len(twin.proposals) == 0 {
						t.Fatal("the parties did not change")
					}
					reportDifferences(t, plain.answers, twin.answers, allowed.after(twin.proposals))
				})
			}
		})
	}
}

// TestTwinsUseTheCommands counts the commands that the stories run successfully. Requiring every
// command about ballots, meetings and books spares us a list of those that write.
func TestTwinsUseTheCommands(t *testing.T) {
	t.Parallel()
	const atLeast = 150
	required := []string{"book", "election", "meeting", "resource", "vote"}

	root := rootcmd.New(new(cli.App))
	used := map[*cobra.Command]bool{}
	for _, s := range readStories(t) {
		for _, words := range s.lines {
			if words[0] != "run" {
				continue
			}
			cmd, _, err := root.Find(slices.DeleteFunc(words[1:], func(word string) bool { return word == "$BRANCH" }))
			if err != nil || cmd == root {
				t.Fatalf("%s: %q is no command: %v", s.file, words, err)
			}
			used[cmd] = true
		}
	}
	t.Logf("the stories use %d commands", len(used))
	if len(used) < atLeast {
		t.Errorf("the stories use %d commands, want at least %d", len(used), atLeast)
	}

	var check func(*cobra.Command)
	check = func(cmd *cobra.Command) {
		if !cmd.HasSubCommands() && !used[cmd] {
			t.Errorf("no story in testdata/twin runs %q", cmd.CommandPath())
		}
		for _, sub := range cmd.Commands() {
			check(sub)
		}
	}
	for _, name := range required {
		cmd, _, err := root.Find([]string{name})
		must(t, err)
		check(cmd)
	}
}

// TestTwinsAllowOnlyDocumentedDifferences checks the citations of allowed.txt.
func TestTwinsAllowOnlyDocumentedDifferences(t *testing.T) {
	t.Parallel()
	for _, r := range readAllowed(t) {
		if r.document == "" {
			continue
		}
		raw, err := os.ReadFile(filepath.Join("../../..", r.document))
		must(t, err)
		if !strings.Contains(strings.Join(strings.Fields(string(raw)), " "), r.quote) {
			t.Errorf("%s does not say %q", r.document, r.quote)
		}
	}
}
