package main

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/legacycmd"
	"pyvnode/node/settings"
)

// newOriginalCmd returns the "legacy" commands, which package legacycmd implements.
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
