package networkcmd

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/proof"
)

func newNetworkPolicyCmd(a *cli.App) *cobra.Command {
	var logs []string
	cmd := &cobra.Command{
		Use:   "policy [FILE]",
		Short: "Print the signature policy for other tools",
		Long: `Prints a network's logs and the cosigners that must sign their checkpoints, in the C2SP tlog-policy
format, so that other tools can verify its ledger receipts. It reads this node's genesis document, or FILE.

It lists the logs of the parties. Use --log for other logs of an open network, or for tools that accept only
one log per policy.`,
		Example: `  pyvnode network policy genesis.json > policy.txt`,
		Args:    terminal.Arguments(cobra.MaximumNArgs(1)),
		RunE: func(_ *cobra.Command, args []string) error {
			g, err := a.ReadGenesis(strings.Join(args, ""))
			if err != nil {
				return err
			}
			all, err := originsOf("log", logs, ledger.Parties{})
			if err != nil {
				return err
			}
			if all == nil {
				all = slices.Concat(g.Members, g.Cosigners)
			}
			slices.SortFunc(all, ledger.Origin.Compare)
			return proof.WritePolicy(a.Stdout, g, slices.Compact(all))
		},
	}
	cmd.Flags().StringArrayVar(&logs, "log", nil, "list only the log of this node, by its peer ID; repeat for more")
	return cmd
}
