package bookcmd

import (
	"context"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
)

func newBookTraceCmd(a *cli.App) *cobra.Command {
	return newBookReport(a, &cobra.Command{
		Use:   "trace BOOK REFERENCE",
		Short: "Show what a gift was used for, or how a payment was funded",
		Long: `Shows where a book entry's money went or came from, assuming first in, first out within each fund. A
later correction can change the result, so the report names the newest ledger entry that it covers.`,
		Example: `  pyvnode book trace "Relief fund" 17`,
		Args:    terminal.Arguments(cobra.ExactArgs(2)),
	}, func(ctx context.Context, b books.Books, args []string, p problem.Progress) (*books.BookTrace, error) {
		return b.Trace(ctx, books.TraceQuestion{BookQuestion: books.BookQuestion{Book: args[0]}, Ref: args[1]}, p)
	})
}
