package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/books"
)

func newBookCommitCmd(a *cli.App) *cobra.Command {
	var n books.NewPromise
	cmd := &cobra.Command{
		Use:   "commit BOOK AMOUNT",
		Short: "Set money aside for a payment",
		Long: `Sets aside an amount in a holding account. It stays in the balance, but only a payment that settles the
commitment can use it. Free any remainder with "pyvnode book release".`,
		Example: `  pyvnode book commit "Relief fund" 80.00 --account Cash
  pyvnode book settle "Relief fund" 4f1d22`,
	}
	cmd.Flags().StringVar(&n.Account, "account", "", "account that holds the amount (default: the only holding account)")
	cmd.Flags().StringVar(&n.Fund, "fund", "", "fund that it belongs to (default: the only one)")
	cmd.Flags().StringVar(&n.Due, "due", "", "day by which it is needed, YYYY-MM-DD")
	return newBookWriting(a, cmd, new(bookFlags), func(args []string) books.BookAct {
		n.Amount = args[1]
		return books.BookAct{Book: args[0], Commit: &n}
	})
}
