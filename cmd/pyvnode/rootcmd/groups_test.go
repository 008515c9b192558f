package rootcmd

import (
	"strings"
	"testing"

	"pyvnode/cmd/pyvnode/cli"
)

// TestCommandGroups checks that the long command lists show every command under a heading.
func TestCommandGroups(t *testing.T) {
	t.Parallel()
	root := New(new(cli.App))
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, path := range [][]string{nil, {"book"}, {"election"}} {
		parent, _, err := root.Find(path)
		if err != nil {
			t.Fatal(err)
		}
		usage := parent.UsageString()
		for _, sub := range parent.Commands() {
			if !parent.ContainsGroup(sub.GroupID) {
				t.Errorf("%s has no group: add it to its parent's list of command groups", sub.CommandPath())
				continue
			}
			_, section, _ := strings.Cut(usage, "\n"+sub.GroupID+":")
			section, _, _ = strings.Cut(section, "\n\n")
			if !strings.Contains(section, "\n  "+sub.Name()) {
				t.Errorf("%s is not listed under %q:\n%s", sub.CommandPath(), sub.GroupID, usage)
			}
		}
	}
}

// TestFlagGroups checks that the flag groups name only commands and flags that exist.
func TestFlagGroups(t *testing.T) {
	t.Parallel()
	root := New(new(cli.App))
	for path, groups := range flagGroups {
		cmd, _, err := root.Find(strings.Fields(path)[1:])
		if err != nil || cmd.CommandPath() != path {
			t.Errorf("there is no command %q", path)
			continue
		}

		for _, group := range groups {
			for name := range strings.FieldsSeq(group.Usual + " " + group.More) {
				if cmd.Flag(name) == nil {
					t.Errorf("%s has no flag --%s", path, name)
				}
			}
		}
	}
}
