package bookcmd

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/books"
	"pyvnode/node/problem"
)

func newBookListCmd(a *cli.App) *cobra.Command {
	return newBookList(a, &cobra.Command{
		Use:   "list",
		Short: "List books",
		Long:  `Lists all books with their writers, oldest first. Books that were not continued after a change of parties come last.`,
		Example: `  pyvnode book list
  pyvnode book list --in all.entries`,
		Args: terminal.Arguments(cobra.NoArgs),
	}, func(ctx context.Context, b books.Books, _ []string, p problem.Progress) ([]books.ListedBook, error) {
		return b.List(ctx, books.ListBooks{Earlier: true}, p)
	}, func(w io.Writer, books []books.ListedBook) error {
		var rows [][]string
		for _, b := range books {
			who := b.Party
			switch {
			case b.Own:
				who = "this node"
			case who == "":
				who = b.Writer.String()
			}
			if !b.Ended.IsZero() {
				who += " (not continued)"
			}
			rows = append(rows, []string{b.ID.String()[:8], fmt.Sprint(b.Transactions), b.Title, who})
		}
		return terminal.RowsOrNone(w, []int{8, 12, 24, 0}, []string{"BOOK", "TRANSACTIONS", "TITLE", "WRITER"}, rows)
	})
}
