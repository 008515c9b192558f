package rootcmd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
)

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
			files, _ := filepath.Glob("../*cmd/" + file) // the pattern is valid
			for _, name := range append(files, "../"+strings.Replace(file, "_", "cmd/", 1)) {
				if source, err := os.ReadFile(name); err == nil && strings.Contains(string(source), c.Short) {
					return
				}
			}
		}
		t.Errorf("%s is neither in a file of its name nor in one of its groups", c.CommandPath())
	}
	visit(New(new(cli.App)), nil)
	if seen < 50 {
		t.Errorf("only %d commands were looked at", seen)
	}
}
