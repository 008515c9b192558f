package bookcmd

import (
	"context"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/books"
	"pyvnode/node/problem"
)

func newBookBalanceCmd(a *cli.App) *cobra.Command {
	return newBookReport(a, &cobra.Command{
		Use:   "balance BOOK",
		Short: "Show the balances of a book",
		Long: `Shows what each account holds for each fund, and what came in, was spent and is owed. In each fund, what is there plus
what was spent equals what came in, what is owed and what was there before the book. Available is what is not set aside.`,
		Example: `  pyvnode book balance "Relief fund"`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
	}, func(ctx context.Context, b books.Books, args []string, p problem.Progress) (*books.BookBalance, error) {
		return b.Balance(ctx, books.BookQuestion{Book: args[0]}, p)
	})
}
