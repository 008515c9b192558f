package networkcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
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
			return changeParties(cmd.Context(), a, func(s localapi.Parties) error {
				p, err := s.Withdraw(cmd.Context())
				if err != nil {
					return err
				}
				return printProposal(a, p)
			})
		},
	}
}
