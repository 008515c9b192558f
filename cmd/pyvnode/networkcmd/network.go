package networkcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
)

func newNetworkCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "network",
		Short: "Create, show or join a network, and change its parties",
		Args:  terminal.SubcommandOnly,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newNetworkCreateCmd(a), newNetworkShowCmd(a), newNetworkJoinCmd(a), newNetworkPolicyCmd(a))
	cmd.AddCommand(newNetworkStatusCmd(a), newNetworkInviteCmd(a), newNetworkAnswerCmd(a), newNetworkProposeCmd(a),
		newNetworkApproveCmd(a), newNetworkWithdrawCmd(a), newNetworkFinishCmd(a), newNetworkUnconfirmedCmd(a), newObserverCmd(a))
	return cmd
}
