package bookcmd

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
)

// checkedBook is the result of "book check".
type checkedBook struct {
	*books.BookCheck
	NotChecked []string `json:"not_checked"`
}

func newBookCheckCmd(a *cli.App) *cobra.Command {
	return newBookQuestion(a, &cobra.Command{
		Use:   "check BOOK",
		Short: "Find problems in a book",
		Long: `Lists the days on which an account or fund was short, breaches of fund terms, bank balances that differ
or have changed, entries that have not cleared in time, payments that depend on invalidated ones, pending proposals,
payments just below the approval limit, overdue payouts, payments and budgets not covered by their motions, and any
takeover of the book.`,
		Example: `  pyvnode book check "Relief fund"`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
	}, func(ctx context.Context, b books.Books, args []string, p problem.Progress) (checkedBook, error) {
		c, err := b.Check(ctx, books.BookQuestion{Book: args[0]}, p)
		return checkedBook{c, []string{"whether the stored ledger is intact: audit it", cli.UncheckedCopies}}, err
	}, func(w io.Writer, c checkedBook) error {
		return terminal.Pairs(w, append(cli.BookCheckRows(c.BookCheck), cli.NotCheckedRows(c.NotChecked)...)...)
	})
}

// newBookQuestion builds a command that runs a query on books and prints the result.
func newBookQuestion[Out any](
	a *cli.App, cmd *cobra.Command, ask func(context.Context, books.Books, []string, problem.Progress) (Out, error), print func(io.Writer, Out) error,
) *cobra.Command {
	return newBookAsking(a, cmd, ask, print, func(w io.Writer, out Out) error { return terminal.PrintJSON(w, out) })
}
