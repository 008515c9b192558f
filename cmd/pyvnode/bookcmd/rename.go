package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/books"
)

func newBookRenameCmd(a *cli.App) *cobra.Command {
	var n books.NewLabel
	cmd := &cobra.Command{
		Use:   "rename BOOK ACCOUNT|FUND LABEL",
		Short: "Rename an account or a fund",
		Long: `Renames an account or a fund, keeping its ID. --income changes an income account's type of income from
now on; repeat the current name to change only the type.`,
		Example: `  pyvnode book rename "Relief fund" Cash "Petty cash"
  pyvnode book rename "Relief fund" Interest Interest --income interest`,
	}
	cmd.Flags().StringVar(&n.Income, "income", "", aboutIncome)
	return newBookWriting(a, cmd, new(bookFlags), func(args []string) books.BookAct {
		n.Of, n.Label = args[1], args[2]
		return books.BookAct{Book: args[0], Rename: &n}
	})
}
