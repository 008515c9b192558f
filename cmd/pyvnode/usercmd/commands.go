// Package usercmd implements the commands for user accounts and their access to the console.
//
// This package is internal to pyvnode, and can change with every release.
package usercmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
)

// Commands returns the top-level commands of this package.
func Commands(a *cli.App) []*cobra.Command {
	return []*cobra.Command{newUserCmd(a), newWebCmd(a)}
}
