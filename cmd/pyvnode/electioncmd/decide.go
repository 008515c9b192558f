package electioncmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
)

func newElectionDecideCmd(a *cli.App) *cobra.Command {
	var w cli.ActionFlags
	var b ballots.TieBreak
	cmd := &cobra.Command{
		Use:   "decide BALLOT [WINNER …] --by {lot | chair | run-off}",
		Short: "Record how a tie was settled",
		Long: `Records a lot, the chair's casting vote, or that a tie goes to a run-off. This node must be the registrar, and the ballot
must be closed. "pyvnode election tally" shows the tie. Your statutes say how to settle it; this program draws no lots.

Name the winners by ID or label, one for each open seat. For a tied motion, name the answer that wins. If a ranked count
stops because one option must drop out, name that one with --exclude; the count may then stop at another tie. A run-off
leaves the seats empty: hold it as a new ballot.

The decision is published, appears in the tally and the minutes, and cannot be changed. The result document and its
certificate stay as they are.`,
		Example: `  pyvnode election decide 4f1d22 ana --by lot --note "Drawn by the chair"
  pyvnode election decide 4f1d22 yes --by chair --question fee
  pyvnode election decide 4f1d22 --exclude ben --by lot
  pyvnode election decide 4f1d22 --by run-off`,
		Args: terminal.Arguments(cobra.MinimumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if !b.By.Valid() {
				return terminal.UsageError("--by is required: lot, chair or run-off", terminal.HelpHint(cmd))
			}
			b.Order = args[1:]
			return runAction(a, cmd, &w, ballots.Act{Action: election.ActionDecide, Ballot: args[0], Decide: &b})
		},
	}
	flags := cmd.Flags()
	flags.StringVar((*string)(&b.By), "by", "", "how the tie was settled: lot, chair or run-off")
	flags.StringVar(&b.Question, "question", "", "ID of the question, if several have a tie")
	flags.StringVar(&b.Exclude, "exclude", "", "option that drops out of a ranked count")
	flags.StringVar(&b.Note, "note", "", "public note, such as who drew the lot")
	w.AddFlags(flags)
	return cmd
}
