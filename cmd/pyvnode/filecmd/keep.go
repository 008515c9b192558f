package filecmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/files"
	"pyvnode/node/apps/files/fileops"
	"pyvnode/node/frontend/localapi"
)

func newKeepCmd(a *cli.App) *cobra.Command {
	var req files.KeepRequest
	cmd := &cobra.Command{
		Use:   "keep ID",
		Short: "Decline to erase a file",
		Long: `Says in the ledger that this party keeps a file that is to erase. The warning then ends, and "pyvnode file erase
--pending" skips the file. You can still erase it later by its ID. An observer cannot write to the ledger, so only its own
node knows that it keeps the file.

If somebody has signed an erasure with this party's key, this also takes that back, and unlocks this node's copy.`,
		Example: `  pyvnode file keep 7f3a --reason "tax law"`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			req.ID = args[0]
			return a.WithClient(cmd.Context(), func(node *localapi.Client) error {
				f, err := localapi.Call(cmd.Context(), node, fileops.KeepFile, req, nil)
				if err != nil {
					return err
				}
				return a.Show(f, fileRows(f)...)
			})
		},
	}
	cmd.Flags().StringVar(&req.Reason, "reason", "", "why, for this node's journal; other parties do not get it")
	return cmd
}
