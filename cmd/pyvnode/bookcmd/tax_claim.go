package bookcmd

import (
	"context"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/taxclaim"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
)

func newBookTaxClaimCmd(a *cli.App) *cobra.Command {
	var days books.Period
	var scheme string
	var leftOut, record bool
	var sent, withdraw int
	cmd := &cobra.Command{
		Use:   "tax-claim BOOK --scheme SCHEME",
		Short: "List donors for a tax claim, such as Gift Aid",
		Long: `Lists donors and amounts with the columns that a tax office wants: ` + strings.Join(taxclaim.Schemes(), ", ") + `. For another country, write a file like
those in node/apps/books/treasury/taxclaim/schemes, and give its name.

A gift is claimed only if a declaration covers it. Enter declarations in the table that "pyvnode book donors" writes and
reads. Gift Aid follows HMRC's rules for names, addresses, accounting periods and time limits.

Every gift that is left out is listed with the reason. A CSV file holds only the claim; --left-out writes that list instead.
A donor whose name or house is unclear is left out until you confirm it in the same table.

Add --record to the claim that you send, so that later ones leave its gifts out. They also report claimed gifts that
were refunded since. Once a claim's file is written, no other one is until you have recorded that claim, marked it with
--sent, or withdrawn it.`,
		Example: `  pyvnode book tax-claim "Relief fund" --scheme gift-aid --since 2026-04-06 --until 2027-04-05 --as csv --output claim.csv`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
	}
	cli.AddPeriodFlags(cmd, &days)
	cmd.Flags().StringVar(&scheme, "scheme", "", "tax scheme: "+strings.Join(taxclaim.Schemes(), ", ")+", or a file of your own")
	cmd.Flags().BoolVar(&leftOut, "left-out", false, "list only the gifts that are left out, with the reasons")
	cmd.Flags().BoolVar(&record, "record", false, "record the claim as sent, once it is written")
	cmd.Flags().IntVar(&sent, "sent", 0, "first record the claim with this number as sent, as its file had it")
	cmd.Flags().IntVar(&withdraw, "withdraw", 0, "first withdraw the claim with this number, so that its gifts count again")
	return newBookPrivate(a, cmd, func(ctx context.Context, t *treasury.Treasury, args []string, p problem.Progress) (cli.Report, error) {
		s, err := schemeOf(scheme)
		if err != nil {
			return nil, err
		}
		if record && leftOut {
			return nil, terminal.UsageError("--record cannot be combined with --left-out", "")
		}
		if withdraw != 0 {
			if err := bookops.WithdrawClaim.Do(ctx, a.Caller(), t, bookops.ClaimNumber{Book: args[0], Number: withdraw}); err != nil {
				return nil, err
			}
			a.Talk("Claim %d is withdrawn.", withdraw)
		}
		if sent != 0 {
			if err := bookops.MarkClaimSent.Do(ctx, a.Caller(), t, bookops.ClaimNumber{Book: args[0], Number: sent}); err != nil {
				return nil, err
			}
			a.Talk("Claim %d is recorded as sent.", sent)
		}

		draft := bookops.TaxClaim
		isFile := cmd.Flags().Changed("output") || cmd.Flag("as").Value.String() != "text"
		if isFile && !leftOut {
			draft = bookops.ClaimFile
		}
		q := bookops.ClaimQuestion{Book: args[0], Period: days, Custom: s}
		claim, err := draft.Run(ctx, a.Caller().Showing(p), t, q)
		if err != nil {
			return nil, err
		}
		if leftOut {
			return omittedGifts{claim}, nil
		}
		if cmd.Flag("as").Value.String() == "csv" {
			for _, text := range claim.Warnings() {
				a.Talk("%s", terminal.Printable(text))
			}
		}
		return followedReport{claim, func() error {
			if !record {
				if claim.Digest != "" && !a.JSON() {
					a.Talk("The claim is not recorded. If you send it, repeat this with --record.")
				}
				return nil
			}
			done, err := bookops.RecordClaim.Run(ctx, a.Caller(), t, bookops.SentClaim{ClaimQuestion: q, Digest: claim.Digest})
			if err == nil {
				a.Talk("It is recorded as claim %d.", done.Number)
			}
			return err
		}}, nil
	})
}

// omittedGifts is a claim whose page lists the gifts that it leaves out.
type omittedGifts struct{ *taxclaim.ClaimDraft }

func (o omittedGifts) Page() *paper.Page { return o.OmittedPage(paper.Words{}) }

// schemeOf returns the named built-in scheme, or reads one from a .json file.
func schemeOf(name string) (s *taxclaim.Scheme, err error) {
	if !strings.HasSuffix(name, ".json") {
		return taxclaim.SchemeNamed(name)
	}
	err = terminal.WithFile(name, func(f *os.File) (err error) {
		s, err = taxclaim.ReadScheme(f)
		return err
	})
	return s, err
}
