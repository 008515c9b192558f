// Package recordcmd implements the commands for storing and reading plain records.
//
// This package is internal to pyvnode, and can change with every release.
package recordcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
)

// Commands returns the top-level commands of this package.
func Commands(a *cli.App) []*cobra.Command {
	return []*cobra.Command{
		newPutCmd(a), newMintCmd(a), newGetCmd(a), newHaveCmd(a), newStateCmd(a), newHistoryCmd(a),
		newListCmd(a), newLogCmd(a), newExportCmd(a), newImportCmd(a),
	}
}
