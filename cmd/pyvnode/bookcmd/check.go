package bookcmd

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/books"
	"pyvnode/node/problem"
)

func newBookCheckCmd(a *cli.App) *cobra.Command {
	return newBookQuestion(a, &cobra.Command{
		Use:   "check BOOK",
		Short: "Find problems in a book",
		Long: `Lists overdrawn accounts, breaches of fund terms, mismatched bank balances, payments that depend on
invalidated ones, pending proposals, payments just below the approval limit, overdue payouts, payments and budgets not
covered by their motions, and any takeover of the book.`,
		Example: `  pyvnode book check "Relief fund"`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
	}, func(ctx context.Context, b books.Books, args []string, p problem.Progress) (*books.BookCheck, error) {
		return b.Check(ctx, books.BookQuestion{Book: args[0]}, p)
	}, func(w io.Writer, c *books.BookCheck) error { return terminal.Pairs(w, cli.BookCheckRows(c)...) })
}

// newBookQuestion builds a command that runs a query on books and prints the result.
func newBookQuestion[Out any](
	a *cli.App, cmd *cobra.Command, ask func(context.Context, books.Books, []string, problem.Progress) (Out, error), print func(io.Writer, Out) error,
) *cobra.Command {
	return newBookAsking(a, cmd, ask, print, func(w io.Writer, out Out) error { return terminal.PrintJSON(w, out) })
}
