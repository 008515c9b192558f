package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/books"
)

func newBookRetireCmd(a *cli.App) *cobra.Command {
	return newBookWriting(a, &cobra.Command{
		Use:     "retire BOOK ACCOUNT|FUND",
		Short:   "Retire an account or a fund",
		Long:    `Permanently retires an account or a fund. Its balance must be zero.`,
		Example: `  pyvnode book retire "Relief fund" Wells`,
	}, new(bookFlags), func(args []string) books.BookAct { return books.BookAct{Book: args[0], Retire: args[1]} })
}
