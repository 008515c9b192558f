package bookcmd

import (
	"context"
	"os"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/donors"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
)

func newBookDonorsCmd(a *cli.App) *cobra.Command {
	var table, encoding string
	var days books.Period
	cmd := &cobra.Command{
		Use:   "donors BOOK",
		Short: "Show the donor of each gift, or name and correct donors",
		Long: `Lists gifts with their donors from the vault.

To name or correct donors, write the table with --as csv --output, edit it in a spreadsheet, and load it with --read.
Gifts with the same name belong to one donor unless their addresses or numbers differ, so you can merge two spellings by
making them identical. Later statement imports recognise the bank's spelling. The book does not change, since it holds
only a random ID for each gift.

For tax claims, enter the date of a donor's declaration under "declaration". "declared from" and "declared until" limit
the days that it covers, and a reason under "not claimable" excludes one gift. To confirm how a donor appears in a
claim, fill in "title", "first name", "last name" and "house" for their newest gift.

` + aboutVault,
		Example: `  pyvnode book donors "Relief fund" --since 2026-01-01 --as csv --output donors.csv
  pyvnode book donors "Relief fund" --read donors.csv`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
	}
	cmd.Flags().StringVar(&table, "read", "", "read the donors of gifts from this table")
	cli.AddEncodingFlag(cmd.Flags(), &encoding, "the table to read")
	cli.AddPeriodFlags(cmd, &days)
	return newBookPrivate(a, cmd, func(ctx context.Context, t *treasury.Treasury, args []string, p problem.Progress) (*donors.List, error) {
		if table == "" {
			return bookops.ListDonors.Run(ctx, a.Caller().Showing(p), t, bookops.In(args[0], days))
		}
		var changed *donors.List
		err := terminal.WithFile(table, func(in *os.File) (err error) {
			file := sheet.File{Reader: in, Encoding: encoding}
			if changed, err = bookops.NameDonors.Run(ctx, a.Caller().Showing(p), t, bookops.In(args[0], file)); err == nil {
				a.Talk("The name or details of the donor have changed for %s.", problem.Plural(len(changed.Gifts), "gift", "gifts"))
			}
			return err
		})
		return changed, err
	})
}
