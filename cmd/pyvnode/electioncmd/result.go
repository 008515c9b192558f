package electioncmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
)

func newElectionResultCmd(a *cli.App) *cobra.Command {
	var (
		s           cli.Source
		w           cli.ActionFlags
		q           ballots.BallotQuestion
		sign, force bool
		output      string
	)
	cmd := &cobra.Command{
		Use:   "result BALLOT",
		Short: "Write the result document, or sign it",
		Long: `Writes a closed ballot's result document as canonical JSON (RFC 8785), which is identical on every node.
Before the close, --at gives the result as of a ledger entry. A secret ballot has no result until its totals are decrypted.

With --sign, an officer on a cosigner's node attests that it computed this result. Once enough cosigners have signed,
"pyvnode election certificate" writes the certificate.

If the registrar is lost, officers sign with --at, all naming the same entry. If the end of the ballot was announced,
that entry must follow the announcement and the views of a quorum of cosigners. The command says how many confirmed
votes the result leaves out. Try it with --dry-run first, because only an officer's first signature counts.`,
		Example: `  pyvnode election result 4f1d22 --output result.json
  pyvnode election result 4f1d22 --sign`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			q.Ballot = args[0]
			switch {
			case sign && (output != "" || s.In != ""):
				return terminal.UsageError("--sign cannot be used with --output or --in: it writes to this node's log", "")
			case sign:
				return runAction(a, cmd, &w, ballots.Act{Action: election.ActionResult, Ballot: q.Ballot, At: q.At})
			case w.DryRun || w.Waiting.Want != "":
				return terminal.UsageError("--dry-run and --wait require --sign", "")
			}
			return a.WithElections(cmd.Context(), s, func(e ballots.Elections) error {
				p := a.ShowProgress()
				defer p.Stop()
				t, err := e.Tally(cmd.Context(), ballots.TallyQuestion{BallotQuestion: q}, p.Show)
				p.Stop()
				if err != nil {
					return err
				}
				if t.Phase != election.PhaseClosed && q.At == "" {
					return &terminal.Failure{Code: terminal.ExitFailure, Reason: "not-closed",
						Message: fmt.Sprintf("the ballot is %s: there is no result yet", t.Phase), Hint: "a provisional count: pyvnode election tally; --at counts the past of an entry"}
				}
				document, err := t.ResultDocument()
				if err != nil {
					return err
				}
				a.WarnBesideFile(t.Warnings)
				return a.WriteDocument(output, force, document)
			})
		},
	}
	flags := cmd.Flags()
	flags.BoolVar(&sign, "sign", false, "state in this node's log that it computed this document")
	flags.StringVarP(&output, "output", "o", "", "file to write (default: standard output)")
	flags.BoolVar(&force, "force", false, "replace an existing file")
	flags.StringVar(&q.At, "at", "", "count as of this ledger entry: its place (ORIGIN/SEQ) or a hash prefix")
	s.AddFlags(flags)
	w.AddFlags(flags)
	return cmd
}
