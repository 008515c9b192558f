package networkcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/localapi"
)

func newNetworkWithdrawCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "withdraw",
		Short: "Withdraw this party's proposal to change the parties",
		Long: `Withdraws this party's pending proposal permanently, so that the others can approve another one. It is
possible until the change is under way.`,
		Example: `  pyvnode network withdraw`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *localapi.Client) error {
				p, err := localapi.Call(cmd.Context(), c, operations.WithdrawChange, operations.None{}, nil)
				if err != nil {
					return err
				}
				return printProposal(a, p)
			})
		},
	}
}
