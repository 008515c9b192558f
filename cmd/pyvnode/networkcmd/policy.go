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
		Long: `Prints the logs of a network and the cosigners that must sign their checkpoints, from the genesis document of this
node's network, or of FILE. The format is C2SP tlog-policy: tools that read it can check the receipts of this network.

It lists the logs of members and cosigners, or those of --log. In an open network everyone may have a log. Some tools
accept a checkpoint only with a policy that names no other log.`,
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
