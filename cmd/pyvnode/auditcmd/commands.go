// Package auditcmd implements the commands for verifying ledgers, evidence and receipts.
//
// This package is internal to pyvnode, and can change with every release.
package auditcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
)

// Commands returns the top-level commands of this package.
func Commands(a *cli.App, sync cli.SyncFunc) []*cobra.Command {
	return []*cobra.Command{
		newAuditCmd(a), newDiffCmd(a), newEvidenceCmd(a), newReceiptCmd(a),
		newVerifyCmd(a), newDownloadCmd(a), newCheckCmd(a, sync),
	}
}
