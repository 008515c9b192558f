package electioncmd

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"
	"golang.org/x/text/language"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/text/docx"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/frontend/web/public"
)

func newElectionMinutesCmd(a *cli.App) *cobra.Command {
	var (
		s      cli.Source
		q      ballots.BallotQuestion
		force  bool
		output string
		in     string
		named  bool
		word   bool
		r      rollRegistry
	)
	cmd := &cobra.Command{
		Use:   "minutes {BALLOT | MEETING}",
		Short: "Write the minutes of an election, to be signed",
		Long: `Writes the minutes of a finished election: the questions and required majorities, the roll and turnout,
the results with any ranked rounds, objections, uncounted votes with reasons, and the parties that signed. Space is left
for a drawing of lots, remarks and signatures.

A meeting's minutes give each decision in a sentence or two, with the evidence in an annex.

The file is self-contained HTML, to print on A4 from a browser. With --docx, it is a document to edit in Word or
LibreOffice. Every party gets the same minutes from its own copy of the ledger.`,
		Example: `  pyvnode election minutes 4f1d22 --output minutes.html
  pyvnode election minutes "New roof" --language de --output protokoll.html
  pyvnode election minutes AGM --names --docx --output minutes.docx`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if word && output == "" {
				return terminal.UsageError("--docx needs --output", terminal.HelpHint(cmd))
			}
			q.Ballot = args[0]
			spoken, err := cli.ParseLanguage(in)
			if err != nil {
				return err
			}
			var names *ballots.MeetingNames
			if named {
				if names, err = r.meetingNames(cmd.Context(), a, q.Ballot); err != nil {
					return err
				}
			}
			raw, err := paper(cmd.Context(), a, s, q, public.Minutes, spoken, names)
			if err == nil && word {
				raw, err = docx.FromHTML(raw)
			}
			if err != nil {
				return err
			}
			if named && output != "" && output != "-" {
				return ballots.WritePrivate(output, force, func(w io.Writer) error {
					_, err := w.Write(raw)
					return err
				})
			}
			return a.WriteDocument(output, force, raw)
		},
	}
	flags := cmd.Flags()
	flags.StringVarP(&output, "output", "o", "", "file to write (default: standard output)")
	flags.BoolVar(&force, "force", false, "replace an existing file")
	flags.StringVar(&q.At, "at", "", "count as of this ledger entry, if the ballot is not closed")
	flags.BoolVar(&named, "names", false, "for a meeting: add its place, names, notes and items without a vote")
	flags.BoolVar(&word, "docx", false, "write a Word document instead of HTML")
	r.key.AddFlags(flags)
	cli.AddLanguageFlag(flags, &in, "the minutes", ofBallot)
	s.AddFlags(flags)
	return cmd
}

// paper renders a printable document, such as the minutes, for a finished election. names is nil,
// except for the office's copy of a meeting's minutes.
func paper(ctx context.Context, a *cli.App, s cli.Source, q ballots.BallotQuestion, name string, spoken language.Tag, names *ballots.MeetingNames) (raw []byte, err error) {
	print := func(e ballots.Reader, g *ledger.Genesis) error {
		p := a.ShowProgress()
		defer p.Stop()
		if status, err := e.Status(ctx, q, p.Show); err == nil && !status.Ended.IsZero() {
			chain := cli.ChainAt(cmp.Or(s.In, a.Config.Data()))
			if chain == nil || chain.Find(status.Ended) == nil {
				return fmt.Errorf("the genesis document of network %s is missing", status.Ended.Short())
			}
			g = chain.Find(status.Ended)
		}
		if names != nil {
			raw, err = public.NamedMinutes(ctx, e, g, q, names, spoken, p.Show)
		} else {
			raw, err = public.Paper(ctx, e, g, q, name, spoken, p.Show)
		}
		return err
	}
	err = a.WithSource(ctx, s, func(c *localapi.Client) error {
		g, err := records.OwnGenesis(cmp.Or(s.In, a.Config.Data()))
		if err != nil {
			return err
		}
		return print(remote.Elections(c), g)
	}, func(r *records.Reader) error {
		return print(ballots.NewOfficeReader(r, nil), r.Genesis())
	})
	return raw, err
}
