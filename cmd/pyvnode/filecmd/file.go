// Package filecmd implements the commands that notarise, share and erase files.
//
// This package is internal to pyvnode, and can change with every release.
package filecmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
)

// Commands returns the top-level commands of this package.
func Commands(a *cli.App) []*cobra.Command {
	cmd := cli.Group("file", "Notarise, share and erase files",
		newAddCmd(a), newListCmd(a), newShowCmd(a), newGetCmd(a), newReceiptCmd(a), newEraseCmd(a), newKeepCmd(a),
		newShareCmd(a), newImportCmd(a))
	cmd.Long = `The ledger keeps a salted hash of each file. The bytes stay on this node, and go only to the parties that you
name. These commands need the running node. An ID can be shortened to its first four digits or more. The commands also take
the content ID of a private record. For guides, see "pyvnode help share-files" and "pyvnode help private-records".`
	return []*cobra.Command{cmd}
}
