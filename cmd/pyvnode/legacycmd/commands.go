// Package legacycmd implements the commands for the original server, PyvServer, and its clients.
//
// This package is internal to pyvnode, and can change with every release.
package legacycmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
)

// Commands returns the top-level commands of this package.
func Commands(a *cli.App) []*cobra.Command {
	return []*cobra.Command{newLegacyCmd(a)}
}
