package rootcmd

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal/terminaltest"
)

// TestHelpScreen checks that both forms of every command's help fit the screen's width, and that
// the full form lists each flag once.
func TestHelpScreen(t *testing.T) {
	t.Parallel()
	// Cobra remembers flags between runs, so each form needs its own tree.
	shortRoot := New(&cli.App{})
	fullRoot := New(&cli.App{})

	var walk func(cmd *cobra.Command)
	walk = func(cmd *cobra.Command) {
		path := strings.Fields(cmd.CommandPath())[1:]
		short := helpOutput(t, shortRoot, slices.Concat(path, []string{"--help"}))
		full := helpOutput(t, fullRoot, slices.Concat([]string{"help"}, path))

		if strings.Contains(short, "\n  --cache-mib") {
			t.Errorf("%s --help lists all global flags", cmd.CommandPath())
		}
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			entry := "\n  --" + f.Name
			if f.Shorthand != "" {
				entry = "\n  -" + f.Shorthand + ", --" + f.Name
			}

			_, usage, _ := strings.Cut(full, "\nUsage:")
			n := strings.Count(usage, entry+" ") + strings.Count(usage, entry+"\n")
			if n != 1 && !f.Hidden && f.Name != "help" {
				t.Errorf("the full help of %s lists --%s %d times", cmd.CommandPath(), f.Name, n)
			}
		})

		for _, sub := range slices.Clone(cmd.Commands()) {
			walk(sub)
		}
	}
	walk(fullRoot)
}

// helpOutput runs a command line that prints help, and checks the layout.
func helpOutput(t *testing.T, root *cobra.Command, args []string) string {
	t.Helper()
	var b strings.Builder
	root.SetOut(&b)
	root.SetArgs(args)
	if err := root.Execute(); err != nil {
		t.Fatalf("%v: %v", args, err)
	}

	if !strings.Contains(b.String(), "Usage:\n  pyvnode") {
		t.Errorf("%v: no usage in its help", args)
	}
	if err := terminaltest.CheckScreen(strings.ReplaceAll(b.String(), "\t", "    ")); err != nil {
		t.Errorf("%v: %v", args, err)
	}
	return b.String()
}
