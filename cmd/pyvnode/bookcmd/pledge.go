package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/books"
)

func newBookPledgeCmd(a *cli.App) *cobra.Command {
	var w bookFlags
	var n books.NewPromise
	cmd := &cobra.Command{
		Use:   "pledge BOOK AMOUNT",
		Short: "Record a donor's pledge",
		Long: `Records a donor's pledge without changing any balance. When the money arrives, book it with "pyvnode
book settle". Readers can see that the pledge and the gifts that settle it have the same donor.` + aboutPeople,
		Example: `  pyvnode book pledge "Relief fund" 500.00 --fund Wells --due 2027-03-31 --donor -
  pyvnode book settle "Relief fund" 4f1d22 200.00`,
	}
	cmd.Flags().StringVar(&n.Asset, "asset", "", "asset that is promised, such as USD/2 (default: the only one)")
	cmd.Flags().StringVar(&n.Fund, "fund", "", "fund that it will belong to (default: the only one)")
	cmd.Flags().StringVar(&n.Due, "due", "", "day by which it is due, YYYY-MM-DD")
	w.addPerson(cmd, "donor")
	return newBookWriting(a, cmd, &w, func(args []string) books.BookAct {
		n.Amount = args[1]
		return books.BookAct{Book: args[0], Pledge: &n}
	})
}
