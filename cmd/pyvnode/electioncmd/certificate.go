package electioncmd

import (
	"context"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/problem"
	"pyvnode/node/frontend/web/public"
)

func newElectionCertificateCmd(a *cli.App) *cobra.Command {
	var (
		s             cli.Source
		q             ballots.BallotQuestion
		force, whole  bool
		output, check string
		toPrint, in   string
	)
	cmd := &cobra.Command{
		Use:   "certificate {BALLOT | --check FILE}",
		Short: "Write or check the result document with the cosigners' signatures",
		Long: `Writes the result document with the signatures of the cosigners that computed the same result. It is
available once a quorum has signed. A secret ballot can be signed only after its totals are decrypted.

A meeting's certificate holds its whole summary, with labels, decisions and outcomes; see "pyvnode election certify".
--summary writes that form for a single ballot. --print writes a readable page with the winners and instructions for
verifying it.

--check verifies that enough cosigners signed exactly this document. It needs only the genesis document, from --genesis
or the data directory. Signatures do not show that the result is right. If the ballot is in the data directory or in the
export given with --in, the command also recounts it, and shows questions and options by their texts instead of their
IDs. The exit code is 4 if the recount differs,
or if the ledger closes the same ballot with another result.`,
		Example: `  pyvnode election certificate 4f1d22 --output certificate.json
  pyvnode election certificate 4f1d22 --print certificate.html --language de
  pyvnode election certificate --check certificate.json --genesis genesis.json`,
		Args: terminal.Arguments(cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			asksToWrite := len(args) > 0 || q.At != "" || output != "" || toPrint != ""
			switch {
			case check != "" && asksToWrite:
				return terminal.UsageError("--check can only be combined with --genesis and --in", "the file says which ballot it is about")
			case check != "":
				return checkCertificate(cmd.Context(), a, check, s)
			case len(args) == 0:
				return terminal.UsageError("a ballot is missing", "name one, or check a file with --check")
			}
			q.Ballot = args[0]
			if toPrint != "" {
				spoken, err := cli.ParseLanguage(in)
				if err != nil {
					return err
				}
				page, err := paper(cmd.Context(), a, s, q, public.Certificate, spoken, nil)
				if err == nil {
					err = a.WriteDocument(toPrint, force, page)
				}
				if err != nil || output == "" {
					return err
				}
			}
			return a.WithElections(cmd.Context(), s, func(e ballots.Elections) error {
				p := a.ShowProgress()
				defer p.Stop()
				c, err := certificateOf(cmd.Context(), e, q, whole, p.Show)
				p.Stop()
				if err != nil {
					return err
				}
				if err := a.WriteDocument(output, force, c.Bytes); err != nil || output == "" {
					return err
				}
				a.Talk("The certificate is in %s, signed by %s.", output, problem.Plural(c.Signed, "cosigner", "cosigners"))
				return nil
			})
		},
	}
	flags := cmd.Flags()
	flags.StringVarP(&output, "output", "o", "", "file to write (default: standard output)")
	flags.BoolVar(&force, "force", false, "replace an existing file")
	flags.StringVar(&q.At, "at", "", "count as of this ledger entry, if the ballot is not closed")
	flags.BoolVar(&whole, "summary", false, "write the certificate of the summary, as for a meeting")
	flags.StringVar(&check, "check", "", "check this file")
	flags.StringVar(&toPrint, "print", "", "write a printable HTML page to this file")
	cli.AddLanguageFlag(flags, &in, "that page", ofBallot)
	s.AddFlags(flags)
	flags.Lookup("genesis").Usage = "with --in or --check: the expected genesis document, or a chain of handovers"
	return cmd
}

func certificateOf(ctx context.Context, e ballots.Reader, q ballots.BallotQuestion, summary bool, p problem.Progress) (*ballots.Certificate, error) {
	if summary {
		return ballots.SummaryCertificate(ctx, e, q, p)
	}
	return e.Certificate(ctx, q, p)
}
