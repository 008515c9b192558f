package bookcmd

import (
	"context"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/letters"
	"pyvnode/node/base/problem"
)

func newBookStatementsCmd(a *cli.App) *cobra.Command {
	var days books.Period
	var in string
	cmd := &cobra.Command{
		Use:   "statements BOOK",
		Short: "Write a statement for each donor, as letters or for a mail merge",
		Long: `Lists each donor's gifts in a period, less refunds. --as html writes a printable letter to each donor,
and --as csv writes names, addresses and amounts for a mail merge. Reversed and returned gifts are omitted.

` + aboutVault,
		Example: `  pyvnode book statements "Relief fund" --since 2026-01-01 --until 2026-12-31 --as html --output letters.html
  pyvnode book statements "Relief fund" --since 2026-01-01 --until 2026-12-31 --as csv --output merge.csv`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
	}
	cli.AddPeriodFlags(cmd, &days)
	cli.AddLanguageFlag(cmd.Flags(), &in, "the letters", isEnglish)
	return newBookPrivate(a, cmd, func(ctx context.Context, t *treasury.Treasury, args []string, p problem.Progress) (*letters.MailMerge, error) {
		spoken, err := cli.ParseLanguage(in)
		if err != nil {
			return nil, err
		}
		out, err := bookops.DonorStatements.Run(ctx, a.Caller().Showing(p), t, bookops.In(args[0], days))
		if err != nil {
			return nil, err
		}
		out.Language = spoken
		if out.Unnamed > 0 && cmd.Flag("as").Value.String() == "html" { // the letters do not say so
			a.WarnBesideFile([]string{problem.Plural(out.Unnamed, "gift has", "gifts have") + " no donor's name, and will be in no letter"})
		}
		return out, nil
	})
}
