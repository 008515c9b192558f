package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/books"
)

func newBookCloseCmd(a *cli.App) *cobra.Command {
	return newBookWriting(a, &cobra.Command{
		Use:   "close-period BOOK DATE",
		Short: "Close a period",
		Long: `Permanently closes the period up to a day, so new book entries need a later date. Mistakes are then
corrected in the open period. Enter the period's exchange rates and budgets first: they cannot be replaced afterwards.

It is refused while the period has statement lines that wait or could not be read, or a reconciliation that differs.
It is also refused while an imported balance shows that the period may lack a statement.`,
		Example: `  pyvnode book close-period "Relief fund" 2026-11-30`,
	}, new(bookFlags), func(args []string) books.BookAct { return books.BookAct{Book: args[0], Close: args[1]} })
}
