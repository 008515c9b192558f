// Package vaultcmd implements the commands for personal data: the vault and the member list.
//
// This package is internal to pyvnode, and can change with every release.
package vaultcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
)

// Commands returns the top-level commands of this package.
func Commands(a *cli.App) []*cobra.Command {
	return []*cobra.Command{newVaultCmd(a), newMembersCmd(a)}
}
