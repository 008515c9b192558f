package bookcmd

import (
	"context"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/problem"
)

// checkedBook is the result of "book check".
type checkedBook struct {
	*books.BookCheck
	Gaps       []treasury.BalanceGap `json:"gaps,omitempty"`
	NotChecked []string              `json:"not_checked"`
}

func newBookCheckCmd(a *cli.App) *cobra.Command {
	return newBookQuestion(a, &cobra.Command{
		Use:   "check BOOK",
		Short: "Find problems in a book",
		Long: `Lists the days on which an account or fund was short, breaches of fund terms, bank balances that differ
or have changed, entries that have not cleared in time, payments that depend on invalidated ones, pending proposals,
payments just below the approval limit, overdue payouts, payments and budgets not covered by their motions, and any
takeover of the book.

On the treasurer's node, it also names each account's first imported closing balance that the book does not reach.
"pyvnode book inbox --lines" checks those balances again.`,
		Example: `  pyvnode book check "Relief fund"`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
	}, func(ctx context.Context, b books.Books, args []string, p problem.Progress) (checkedBook, error) {
		c, err := b.Check(ctx, books.BookQuestion{Book: args[0]}, p)
		if err != nil {
			return checkedBook{}, err
		}
		gaps, _, err := readBacklog(ctx, a, b, args[0])
		return checkedBook{c, gaps, []string{"whether the stored ledger is intact: audit it", cli.UncheckedCopies}}, err
	}, func(w io.Writer, c checkedBook) error {
		rows := cli.BookCheckRows(c.BookCheck)
		for _, gap := range c.Gaps {
			rows = slices.DeleteFunc(rows, func(row [2]string) bool { return row[1] == "nothing needs attention" })
			rows = append(rows, [2]string{"statement", "when last checked, " + gap.String()})
		}
		return terminal.Pairs(w, append(rows, cli.NotCheckedRows(c.NotChecked)...)...)
	})
}

// newBookQuestion builds a command that runs a query on books and prints the result.
func newBookQuestion[Out any](
	a *cli.App, cmd *cobra.Command, ask func(context.Context, books.Books, []string, problem.Progress) (Out, error), print func(io.Writer, Out) error,
) *cobra.Command {
	return newBookAsking(a, cmd, ask, print, func(w io.Writer, out Out) error { return terminal.PrintJSON(w, out) })
}
