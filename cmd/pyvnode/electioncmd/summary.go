package electioncmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/ballots"
)

func newElectionSummaryCmd(a *cli.App) *cobra.Command {
	var (
		s      cli.Source
		q      ballots.BallotQuestion
		force  bool
		output string
	)
	cmd := &cobra.Command{
		Use:   "summary {MEETING | BALLOT}",
		Short: "Recount a whole meeting or ballot, with decisions and outcomes",
		Long: `Recounts a meeting from the ledger: who was present, whether each item was valid, its result, and how ties were settled.
A single ballot has a summary too. Every party gets the same digest, and so does an outsider with an export (--in).

--output writes the summary as JSON (RFC 8785). Officers sign this summary (pyvnode election certify).`,
		Example: `  pyvnode election summary "Annual meeting"
  pyvnode election summary 4f1d22 --in chain.entries --genesis genesis.json --output summary.json`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			q.Ballot = args[0]
			return a.WithElections(cmd.Context(), s, func(e ballots.Elections) error {
				p := a.ShowProgress()
				defer p.Stop()
				summary, err := ballots.SummaryOf(cmd.Context(), e, q, p.Show)
				p.Stop()
				if err == nil && output != "" {
					err = a.WriteDocument(output, force, summary.Bytes)
				}
				if err != nil {
					return err
				}
				return printSummary(a, summary)
			})
		},
	}
	flags := cmd.Flags()
	flags.StringVarP(&output, "output", "o", "", "also write the summary to this file")
	flags.BoolVar(&force, "force", false, "replace an existing file")
	flags.StringVar(&q.At, "at", "", "summarise as of this entry of the registrar's log: its place (ORIGIN/SEQ) or a hash prefix")
	s.AddFlags(flags)
	return cmd
}

func printSummary(a *cli.App, s *ballots.Summary) error {
	rows := ballots.DescribeSummary(s.Document, s.Parties, s.Items...)
	rows = append(rows, [2]string{"digest", s.Digest.String()}, [2]string{"status", string(s.Final)})
	rows = append(rows, decryptionRows(s.Decryption)...)
	rows = append(rows, cli.LabelledRows("warning", s.Warnings)...)
	if s.Lacks != "" {
		rows = append(rows, [2]string{"warning", "the summary lacks " + s.Lacks})
	}
	for _, party := range s.Signed {
		rows = append(rows, [2]string{"signed by", s.Parties.Of(party)})
	}
	for _, party := range s.Differ {
		rows = append(rows, [2]string{"warning", s.Parties.Of(party) + " signed a different summary"})
	}
	if s.Needed > 0 && s.ReadOnly && !s.Certified() {
		rows = append(rows, [2]string{"signatures", fmt.Sprintf("%d of %d; the parties have changed, so nobody can sign any more", len(s.Signed), s.Needed)})
	} else if s.Needed > 0 {
		rows = append(rows, [2]string{"signatures", fmt.Sprintf("%d; a certificate needs %d", len(s.Signed), s.Needed)})
	}
	return a.Show(s, rows...)
}
