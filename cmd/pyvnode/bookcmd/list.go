package bookcmd

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
)

func newBookListCmd(a *cli.App) *cobra.Command {
	return newBookList(a, &cobra.Command{
		Use:   "list",
		Short: "List books",
		Long:  `Lists all books with their stable IDs and writers, oldest first. Books that were not continued after a change of parties come last.`,
		Example: `  pyvnode book list
  pyvnode book list --in all.entries`,
		Args: terminal.Arguments(cobra.NoArgs),
	}, func(ctx context.Context, b books.Books, _ []string, p problem.Progress) ([]books.ListedBook, error) {
		return b.List(ctx, books.ListBooks{Earlier: true}, p)
	}, func(w io.Writer, books []books.ListedBook) error {
		var rows [][]string
		listed := map[record.ContentID]bool{}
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
			id := b.StableID
			// A book that was upgraded or taken over shares the stable ID of its predecessor, which
			// is listed first. Show its own ID instead.
			if listed[id] {
				id = b.ID
			}
			listed[id] = true
			rows = append(rows, []string{id.String()[:8], fmt.Sprint(b.Transactions), b.Title, who})
		}
		return terminal.RowsOrNone(w, []int{8, 12, 24, 0}, []string{"BOOK", "TRANSACTIONS", "TITLE", "WRITER"}, rows)
	})
}
