package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/books"
)

func newBookOpeningCmd(a *cli.App) *cobra.Command {
	var n books.NewOpening
	cmd := newBookWriting(a, &cobra.Command{
		Use:   "opening BOOK ACCOUNT [AMOUNT]",
		Short: "State or correct an opening balance",
		Long: `Records that an account held AMOUNT for a fund on a day, in place of what was said before, and corrects the
opening entries to match. A debt or an overdraft is negative: put -- before it.

Without AMOUNT, it confirms the correction that "pyvnode book check" asks for after you have entered earlier months.
Each fund then opens before the first entry, with the amount that leads to the balance that you stated.

A closed period never changes. If the correction needs approval, it is proposed: run the same command again once it is approved.`,
		Example: `  pyvnode book opening "Relief fund" Bank 2,000.00 --fund Wells --date 2026-03-31
  pyvnode book opening "Relief fund" Cash`,
	}, new(bookFlags), func(args []string) books.BookAct {
		n.Account = args[1]
		if len(args) > 2 {
			n.Amount = args[2]
		}
		return books.BookAct{Book: args[0], Opening: &n}
	})

	flags := cmd.Flags()
	flags.StringVar(&n.Fund, "fund", "", "the fund, if the book has several")
	flags.StringVar(&n.Date, "date", "", "the day of the balance, YYYY-MM-DD (default: that of the opening balance, or else today)")
	flags.BoolVar(&n.Withdraw, "withdraw", false, "withdraw what was stated about the account, and keep its opening entries as they are")
	return cmd
}
