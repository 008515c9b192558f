package main

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal/terminaltest"
)

// TestHelpScreen checks the help of every command.
func TestHelpScreen(t *testing.T) {
	t.Parallel()
	root := newRootCmd(&cli.App{})
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	var walk func(cmd *cobra.Command)
	walk = func(cmd *cobra.Command) {
		var b strings.Builder
		cmd.SetOut(&b)
		if err := cmd.Help(); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(b.String(), "Usage:\n  pyvnode") {
			t.Errorf("%s: no usage in its help", cmd.CommandPath())
		}
		if err := terminaltest.CheckScreen(strings.ReplaceAll(b.String(), "\t", "    ")); err != nil {
			t.Errorf("%s: %v", cmd.CommandPath(), err)
		}
		for _, sub := range cmd.Commands() {
			walk(sub)
		}
	}
	walk(root)
}
