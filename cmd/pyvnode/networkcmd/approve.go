package networkcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/localapi"
)

func newNetworkApproveCmd(a *cli.App) *cobra.Command {
	var approval change.Approval
	cmd := &cobra.Command{
		Use:   "approve PROPOSAL",
		Short: "Approve a change of the parties",
		Long: `Approves the proposal with this ID, of which the first 12 digits suffice. Confirm the ID with the proposer, and each new
key with its owner, by phone. An approval cannot be retracted, and a party approves one pending proposal at a time. On a
terminal the command shows the change and asks first.`,
		Example: `  pyvnode network approve 7be04c1d92aa`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return confirmProposal(cmd.Context(), a, "Approve this change?", approval.DryRun,
				func(c *localapi.Client, dryRun bool) (*change.Proposal, error) {
					approval.Proposal, approval.DryRun = args[0], dryRun
					return localapi.Call(cmd.Context(), c, operations.ApproveChange, approval, nil)
				})
		},
	}
	cmd.Flags().BoolVar(&approval.Force, "force", false, "approve despite an earlier approval whose proposer is gone, or although this party's new key is not on this node")
	cmd.Flags().BoolVar(&approval.DryRun, "dry-run", false, "show the change without approving it")
	return cmd
}
