package electioncmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
)

func newElectionRegisterCmd(a *cli.App) *cobra.Command {
	var w cli.ActionFlags
	var r ballots.Registering
	cmd := &cobra.Command{
		Use:   "register BALLOT --commit COMMITMENT {--new-card | --card KEY | --desk PEERID}",
		Short: "Register a voter",
		Long: `Registers one voter. This node must be the ballot's registrar. The voter ID is in the ledger, but only the
election office knows whose it is. --commit publishes a commitment to the person's vault entry, which can later prove
their identity.

A voter votes by card or at one desk. --new-card creates a card and prints its code, which is not stored; anyone with
the code can vote. --card registers the public key of the voter's own card.

--replaces gives a registered voter another card or desk, keeping their voter ID and weight. An earlier vote counts
until the new card is used.`,
		Example: `  pyvnode election register 4f1d22 --commit 9f86d081... --new-card
  pyvnode election register 4f1d22 --commit 9f86d081... --desk this --voter 10231 --weight 3
  pyvnode election register 4f1d22 --commit 9f86d081... --new-card --replaces 10231`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			ways := 0
			for _, given := range []bool{r.NewCard, r.Card != "", r.Desk != ""} {
				if given {
					ways++
				}
			}
			if ways != 1 {
				return terminal.UsageError("choose how the voter votes: --new-card, --card or --desk", terminal.HelpHint(cmd))
			}
			if cmd.Flags().Changed("weight") && r.Weight == 0 {
				return terminal.UsageError("the weight is 0, and has to be 1 to 1000000", "a voter without a vote is not registered")
			}
			if cmd.Flags().Changed("voter") && r.VoterID == "" {
				return terminal.UsageError("the voter ID is empty", "leave out --voter for a random one")
			}
			return runAction(a, cmd, &w, ballots.Act{Action: election.ActionRegister, Ballot: args[0], Register: &r})
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&r.VoterID, "voter", "", "voter ID, which is in the ledger (default: a random one)")
	flags.Int64Var(&r.Weight, "weight", 0, "weight of the vote, 1 to 1000000 (default 1)")
	flags.StringVar(&r.Commit, "commit", "", "salted commitment to the voter's personal data, 64 hex digits")
	flags.BoolVar(&r.NewCard, "new-card", false, "make a card, and print its code")
	flags.StringVar(&r.Card, "card", "", "public key of the voter's card, 64 hex digits")
	flags.StringVar(&r.Desk, "desk", "", "desk where the voter votes: its party, its peer ID, or this for this node")
	flags.StringVar(&r.Proxy, "proxy", "", "voter ID of this voter's proxy")
	flags.StringVar(&r.Replaces, "replaces", "", "voter ID or registration that this one replaces")
	w.AddFlags(flags)
	return cmd
}
