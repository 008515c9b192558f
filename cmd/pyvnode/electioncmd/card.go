package electioncmd

import (
	"errors"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
)

// madeCard is the output of "card". It contains no secrets.
type madeCard struct {
	Ballot  record.ContentID `json:"ballot"`
	Network ledger.Hash      `json:"network"`
	Key     election.CardKey `json:"key"`
	File    string           `json:"file"`
}

func newCardCmd(a *cli.App) *cobra.Command {
	var output, ballot, network string
	var nodes []string
	cmd := &cobra.Command{
		Use:   "card [CARD] --output FILE",
		Short: "Make a voting card of your own",
		Long: `Creates a voting card on the voter's own machine, so nobody else ever sees its code. Keep the file
secret, and vote with "pyvnode vote FILE". Give the printed public key to the election office to register. The key is
not secret, but the office must be sure that it is yours.

Get --ballot and --network from the office, or give CARD, a file with the text of an existing card, whose code is not
used. No data directory or network connection is needed.`,
		Example: `  pyvnode card old-card.txt --output my-card.txt
  pyvnode card --ballot 4f1d22… --network 9f86d0… --output my-card.txt`,
		Args: terminal.Arguments(cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if output == "" {
				return terminal.UsageError("name the file for the card with --output", terminal.HelpHint(cmd))
			}
			v := &voteCommand{App: a, ballot: ballot, network: network, nodes: nodes, card: new(election.Card)}
			if len(args) == 1 {
				if err := v.parseCard(cmd.Context(), args); err != nil {
					return err
				}
			}
			if err := v.completeCard(); err != nil {
				return err
			}
			card := v.card
			if card.Ballot == (record.ContentID{}) || card.Network.IsZero() {
				return terminal.UsageError("the card needs a ballot and a network", "give the full IDs, with --ballot and --network")
			}
			card.Code = election.NewCode()
			f, err := durable.CreateNew(output, durable.Private)
			if err != nil {
				return err
			}
			if err := terminal.PrintLine(f, "%s", card.Print()); err != nil {
				return errors.Join(err, f.Abort())
			}
			if err := f.Commit(); err != nil {
				return err
			}
			made := madeCard{card.Ballot, card.Network, election.CardKeyOf(card.Code.CardKey(card.Network, card.Ballot)), output}
			if a.JSON() {
				return terminal.PrintJSON(a.Stdout, made)
			}
			a.Talk("The card is in %s. Keep it secret. Give the election office this public key:", output)
			return terminal.PrintLine(a.Stdout, "%v", made.Key)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&output, "output", "", "file for the card; it must not exist yet")
	flags.StringVar(&ballot, "ballot", "", "ballot ID, 64 hex digits")
	flags.StringVar(&network, "network", "", "network ID, 64 hex digits")
	flags.StringArrayVar(&nodes, "node", nil, "multiaddr of a node that accepts votes, with its peer ID; repeat for more")
	return cmd
}
