package main

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/legacycmd"
	"pyvnode/node/settings"
)

// newOriginalCmd returns the commands for the original server and its clients, which have a package
// of their own.
func newOriginalCmd(a *app) *cobra.Command {
	return legacycmd.NewCommand(&legacycmd.App{
		Terminal: &a.Terminal,
		Config:   func() *settings.Config { return a.cfg },
		Reading:  a.readingNode,
		Writing:  a.writing,
		Running:  a.running,
		Accounts: a.accounts,
		Audit:    a.noteInJournal,
		Explain:  failureOf,
		Memory:   collectGarbageAt,
	})
}
