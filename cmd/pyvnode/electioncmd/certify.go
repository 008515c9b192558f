package electioncmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
)

func newElectionCertifyCmd(a *cli.App) *cobra.Command {
	var (
		w  cli.ActionFlags
		at string
	)
	cmd := &cobra.Command{
		Use:   "certify {MEETING | BALLOT}",
		Short: "Sign the summary of a meeting or ballot",
		Long: `States in this node's log that it computed the summary (pyvnode election summary). One signature covers a whole meeting:
its attendance, every result, and every decision on a tie. The officer also attests what the ledger cannot prove: who was
present, and that lots were fair.

Officers of cosigners can sign, or the office if it is the only party. Once enough have, there is a certificate
(pyvnode election certificate). A later decision or note changes the summary, which then needs new signatures.`,
		Example: `  pyvnode election certify "Annual meeting"`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return runAction(a, cmd, &w, ballots.Act{Action: election.ActionCertify, Ballot: args[0], At: at})
		},
	}
	cmd.Flags().StringVar(&at, "at", "", "sign the summary as of this entry of the registrar's log")
	w.AddFlags(cmd.Flags())
	return cmd
}
