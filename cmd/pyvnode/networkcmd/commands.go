// Package networkcmd implements the commands for creating, joining and changing a network.
//
// This package is internal to pyvnode, and can change with every release.
package networkcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
)

// Commands returns the top-level commands of this package.
func Commands(a *cli.App) []*cobra.Command {
	return []*cobra.Command{newInitCmd(a), newIdentityCmd(a), newNetworkCmd(a)}
}
