package bookcmd

import (
	"context"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
)

func newBookStatementCmd(a *cli.App) *cobra.Command {
	var q books.StatementQuestion
	cmd := &cobra.Command{
		Use:   "statement BOOK ACCOUNT|FUND",
		Short: "List the book entries of an account or a fund",
		Long: `Prints an account statement: the book entries of an account or a fund by date, with a running balance and
totals in and out. Entries that overdrew an account or broke a fund's terms are marked as a breach.`,
		Example: `  pyvnode book statement "Relief fund" Cash --since 2026-12-01 --until 2026-12-31`,
		Args:    terminal.Arguments(cobra.ExactArgs(2)),
	}
	cli.AddPeriodFlags(cmd, &q.Period)
	return newBookReport(a, cmd, func(ctx context.Context, b books.Books, args []string, p problem.Progress) (*books.BookStatement, error) {
		q.Book, q.Of = args[0], args[1]
		return b.Statement(ctx, q, p)
	})
}
