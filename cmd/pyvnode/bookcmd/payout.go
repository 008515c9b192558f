package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/books"
)

func newBookPayoutCmd(a *cli.App) *cobra.Command {
	return newBookWriting(a, &cobra.Command{
		Use:   "payout BOOK FUND [DAYS]",
		Short: "Promise that a fund pays out its money within a period",
		Long: `Promises that the fund pays out each gift within DAYS of receiving it. The default for a fund with Zakat in its name is 354,
a lunar year. The promise covers the money that is already there. "pyvnode book check" and the public page show overdue
money; no balance changes. A longer period, or 0 for no promise, applies only to later gifts.`,
		Example: `  pyvnode book payout "Relief fund" Wells 180`,
	}, new(bookFlags), func(args []string) books.BookAct {
		n := books.NewPayout{Fund: args[1]}
		if len(args) > 2 {
			n.Days = args[2]
		}
		return books.BookAct{Book: args[0], Payout: &n}
	})
}
