package networkcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/localapi"
)

func newNetworkFinishCmd(a *cli.App) *cobra.Command {
	var f change.Finishing
	cmd := &cobra.Command{
		Use:   "finish",
		Short: "Complete a change of the parties that is waiting",
		Long: `A change normally completes automatically. This command is for three exceptions, which "pyvnode network
status" reports.

Without flags, the proposer accepts that results without a certificate and unfinished payments stay as they are.

With --by, another party takes over from a proposer that disappeared while the change was under way, or that lost the
final ledger which it had signed. Every party that has not signed must name the same one; "pyvnode network status"
suggests it. A takeover that cannot get enough signatures is refused, even with --force.

With --follow, the node follows a change that somebody else signed with its key.`,
		Example: `  pyvnode network finish
  pyvnode network finish --by Auditors`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if f.Follow && f.By != "" {
				return terminal.UsageError("--follow cannot be used with --by", terminal.HelpHint(cmd))
			}
			err := a.WithClient(cmd.Context(), func(c *localapi.Client) error {
				_, err := localapi.Call(cmd.Context(), c, operations.FinishChange, f, nil)
				return err
			})
			if err != nil {
				return err
			}
			if a.JSON() {
				return terminal.PrintJSON(a.Stdout, f)
			}
			a.Talk("The node continues by itself; \"pyvnode network status\" shows how far it is.")
			return nil
		},
	}
	cmd.Flags().StringVar(&f.By, "by", "", "party that takes over from the proposer")
	cmd.Flags().BoolVar(&f.Force, "force", false, "with --by: take over although the proposer is online")
	cmd.Flags().BoolVar(&f.Follow, "follow", false, "follow a change that somebody else signed with this node's key")
	return cmd
}
