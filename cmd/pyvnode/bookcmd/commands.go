// Package bookcmd implements the commands for books and for resources, which are kept as books.
//
// This package is internal to pyvnode, and can change with every release.
package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
)

// Commands returns the top-level commands of this package.
func Commands(a *cli.App) []*cobra.Command {
	return []*cobra.Command{newBookCmd(a), newResourceCmd(a)}
}
