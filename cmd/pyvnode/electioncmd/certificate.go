package electioncmd

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/ledger/handover"
	"pyvnode/node/ballots"
	"pyvnode/node/problem"
	"pyvnode/node/web/public"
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
or the data directory. Questions and options are shown by ID, and with their texts if the ballot is in the data
directory or in the export given with --in.`,
		Example: `  pyvnode election certificate 4f1d22 --output certificate.json
  pyvnode election certificate 4f1d22 --print certificate.html --language de
  pyvnode election certificate --check certificate.json --genesis genesis.json`,
		Args: terminal.Arguments(cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case check != "" && (len(args) > 0 || q.At != "" || output != "" || toPrint != ""):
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
	flags.StringVar(&q.At, "at", "", "count as of this entry, if the ballot is not closed")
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

func printCheckedSummary(a *cli.App, g *ledger.Genesis, from cli.Lineage, c *ballots.CheckedSummary) error {
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, struct {
			*ballots.CheckedSummary
			cli.Lineage
		}{c, from})
	}
	rows := [][2]string{{"certificate", "holds"}, {"network", g.Name + ", " + g.Network().String()}}
	rows = slices.Concat(rows, from.Rows(), ballots.DescribeSummary(c.Document, g.Parties))
	rows = slices.Concat(rows, cli.LabelledRows("warning", c.Warnings), cli.LabelledRows("not checked", c.NotChecked))
	for _, o := range c.Signed {
		rows = append(rows, [2]string{"signed by", g.Parties.Of(o)})
	}
	quorum := fmt.Sprintf("%d of %d cosigners", g.Quorum, len(g.Cosigners))
	if ballots.OneParty(&g.Rules) {
		quorum = "none: this is the word of the office, the only party"
	}
	return a.Buffered(func(w io.Writer) error { return terminal.Pairs(w, append(rows, [2]string{"quorum", quorum})...) })
}

// checkCertificate verifies a certificate and prints its contents.
func checkCertificate(ctx context.Context, a *cli.App, file string, s cli.Source) error {
	chain, err := a.ReadChain(s.Genesis)
	if err != nil {
		return err
	}
	raw, _ := durable.ReadFile(file, election.MaxCertificate) // the check below reports a failure
	g := cli.GenesisFor(chain, raw)
	from := cli.LineageOf(chain, g.Network())
	if summary, err := ballots.CheckSummaryCertificate(g, file); err != nil {
		return err
	} else if summary != nil {
		err := consultLedger(ctx, a, s, chain, func(e ballots.Elections) error {
			now, err := ballots.SummaryOf(ctx, e, ballots.BallotQuestion{Ballot: summary.Document.Ballot.String()}, nil)
			if err == nil {
				summary.Warnings = ballots.MergeWarnings(summary.Warnings, now.Warnings)
			}
			return err
		})
		if err != nil {
			summary.NotChecked = append(summary.NotChecked, "the ledger in "+s.In+": "+problem.MessageOf(err))
		}
		return printCheckedSummary(a, g, from, summary)
	}
	c, err := ballots.CheckCertificate(g, file)
	if err != nil {
		return err
	}
	err = consultLedger(ctx, a, s, chain, func(e ballots.Elections) error {
		now, err := e.Status(ctx, ballots.BallotQuestion{Ballot: c.Document.Ballot.String()}, nil)
		if err == nil {
			c.SetDefinition(now.Definition)
			c.Warnings = ballots.MergeWarnings(c.Warnings, now.Warnings)
		}
		return err
	})
	if err != nil {
		return err
	}
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, struct {
			*ballots.CheckedCertificate
			cli.Lineage
		}{c, from})
	}
	return a.Buffered(func(w io.Writer) error {
		d := c.Document
		rows := [][2]string{{"certificate", "holds"}, {"network", g.Name + ", " + d.Network.String()}, {"ballot", d.Ballot.String()}}
		rows = slices.Insert(rows, 2, from.Rows()...)
		if d.Test == 1 {
			rows = append(rows, [2]string{"test", "this was a rehearsal"})
		}
		rows = slices.Concat(rows, c.Results(), cli.LabelledRows("not checked", c.NotChecked))
		if c.Definition == nil {
			rows = append(rows, [2]string{"names", "not held here; with --in EXPORT it says whom the IDs stand for"})
		}
		for _, o := range c.Signed {
			rows = append(rows, [2]string{"signed by", g.Parties.Of(o)})
		}
		rows = append(rows, [2]string{"quorum", fmt.Sprintf("%d of %d cosigners", g.Quorum, len(g.Cosigners))})
		return terminal.Pairs(w, rows...)
	})
}

// consultLedger calls do with the ledger of --in, or with this node's if it belongs to the chain. A
// certificate needs no ledger, so only a failure with --in is an error.
func consultLedger(ctx context.Context, a *cli.App, s cli.Source, chain *handover.Chain, do func(ballots.Elections) error) error {
	if s.In != "" {
		return a.WithElections(ctx, s, do)
	}
	if here, err := a.OwnGenesis(); err == nil && chain.Index(here.Network()) >= 0 {
		_ = a.WithElections(ctx, cli.Source{}, do)
	}
	return nil
}
