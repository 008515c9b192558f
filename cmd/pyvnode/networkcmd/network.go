package networkcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
)

func newNetworkCmd(a *cli.App) *cobra.Command {
	return cli.Group("network", "Create, show or join a network, and change its parties",
		newNetworkCreateCmd(a), newNetworkShowCmd(a), newNetworkJoinCmd(a), newNetworkPolicyCmd(a),
		newNetworkStatusCmd(a), newNetworkInviteCmd(a), newNetworkAnswerCmd(a), newNetworkProposeCmd(a),
		newNetworkApproveCmd(a), newNetworkWithdrawCmd(a), newNetworkFinishCmd(a), newNetworkUnconfirmedCmd(a),
		newObserverCmd(a),
	)
}
