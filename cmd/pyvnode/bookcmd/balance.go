package bookcmd

import (
	"context"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
)

func newBookBalanceCmd(a *cli.App) *cobra.Command {
	return newBookReport(a, &cobra.Command{
		Use:   "balance BOOK",
		Short: "Show the balances of a book",
		Long: `Shows each account's balance by fund. In each fund, holdings plus spending equal income plus debts plus
opening balances. The available amount excludes commitments.`,
		Example: `  pyvnode book balance "Relief fund"`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
	}, func(ctx context.Context, b books.Books, args []string, p problem.Progress) (*books.BookBalance, error) {
		return b.Balance(ctx, books.BookQuestion{Book: args[0]}, p)
	})
}
