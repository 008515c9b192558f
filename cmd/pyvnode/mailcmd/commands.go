// Package mailcmd implements the commands for sending email.
//
// This package is internal to pyvnode, and can change with every release.
package mailcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
)

// Commands returns the top-level commands of this package.
func Commands(a *cli.App) []*cobra.Command {
	return []*cobra.Command{newMailCmd(a)}
}
