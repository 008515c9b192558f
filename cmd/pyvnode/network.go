package main

import (
	"maps"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/problem"
)

func newNetworkCmd(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "network",
		Short: "Create, show or join a network, and change its parties",
		Args:  terminal.SubcommandOnly,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newNetworkCreateCmd(a), newNetworkShowCmd(a), newNetworkJoinCmd(a), newNetworkPolicyCmd(a))
	cmd.AddCommand(newNetworkStatusCmd(a), newNetworkInviteCmd(a), newNetworkAnswerCmd(a), newNetworkProposeCmd(a),
		newNetworkApproveCmd(a), newNetworkWithdrawCmd(a), newNetworkFinishCmd(a), newNetworkUnconfirmedCmd(a))
	return cmd
}

func init() {
	maps.Copy(commands, map[problem.Task]string{
		problem.CreateNextKey:  "identity --next",
		problem.FollowChange:   "network finish --follow",
		problem.InviteParty:    "network invite PARTY",
		problem.ShowChange:     "network status",
		problem.WithdrawChange: "network withdraw",
	})
}
