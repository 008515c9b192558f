package bookcmd

import (
	"context"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/reveal"
	"pyvnode/node/base/problem"
)

func newBookEntriesCmd(a *cli.App) *cobra.Command {
	var q books.EntriesQuestion
	cmd := &cobra.Command{
		Use:   "entries BOOK",
		Short: "List or search book entries, with names and attached receipts",
		Long: `Lists a book's entries, newest first, with the donor or recipient and whether there is a receipt.
--search matches a name, description, reference or amount. Give - to read the text from a prompt or standard input,
because other users of the machine can see arguments.

` + aboutVault,
		Example: `  pyvnode book entries "Relief fund" --search -
  pyvnode book entries "Relief fund" --no-receipt --since 2026-01-01`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
	}
	flags := cmd.Flags()
	flags.StringVar(&q.Text, "search", "", "name, description, reference or amount; - asks for it")
	flags.StringVar(&q.Fund, "fund", "", "only entries of this fund")
	flags.BoolVar(&q.NoReceipt, "no-receipt", false, "only payments without a receipt")
	flags.BoolVar(&q.Corrected, "corrected", false, "include reversed entries and their reversals")
	flags.IntVar(&q.Limit, "limit", 0, "show at most this many entries (default: all)")
	cli.AddPeriodFlags(cmd, &q.Period)
	return newBookPrivate(a, cmd, func(ctx context.Context, t *treasury.Treasury, args []string, p problem.Progress) (_ *reveal.Entries, err error) {
		if q.Text, err = new(privateData).name(ctx, a, q.Text, "search"); err != nil {
			return nil, err
		}
		q.Book = args[0]
		return bookops.ReadBookNames(ctx, a.Caller(), t, q.Book, "entries", func() (*reveal.Entries, error) {
			return t.Revealer().Search(ctx, q, p)
		})
	})
}
