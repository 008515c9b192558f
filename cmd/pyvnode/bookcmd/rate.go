package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/books"
)

func newBookRateCmd(a *cli.App) *cobra.Command {
	var n books.NewRate
	cmd := &cobra.Command{
		Use:   "rate BOOK CURRENCY RATE OTHER",
		Short: "Record an exchange rate, for totals in one currency",
		Long: `Records the value of one unit of a currency in another currency on a given day. Reports with --currency
use these rates, so anyone can reproduce their totals. No balance changes.`,
		Example: `  pyvnode book rate "Relief fund" EUR 1.0835 USD --date 2026-12-31 --source "European Central Bank"`,
	}
	cmd.Flags().StringVar(&n.Date, "date", "", "day of the rate, YYYY-MM-DD (default: today)")
	cmd.Flags().StringVar(&n.Source, "source", "", "publisher of the rate")
	return newBookWriting(a, cmd, new(bookFlags), func(args []string) books.BookAct {
		n.Of, n.Worth, n.In = args[1], args[2], args[3]
		return books.BookAct{Book: args[0], Rate: &n}
	})
}
