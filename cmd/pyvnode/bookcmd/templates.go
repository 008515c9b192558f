package bookcmd

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
)

func newBookTemplatesCmd(a *cli.App) *cobra.Command {
	return newBookList(a, &cobra.Command{
		Use:     "templates BOOK",
		Short:   "List the templates of a book",
		Long:    `Lists the entries that were saved as templates, with their parts.`,
		Example: `  pyvnode book templates "Relief fund"`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
	}, func(ctx context.Context, b books.Books, args []string, p problem.Progress) ([]books.BookTemplate, error) {
		balance, err := b.Balance(ctx, books.BookQuestion{Book: args[0]}, p)
		if err != nil {
			return nil, err
		}
		return balance.Templates, nil
	}, func(w io.Writer, all []books.BookTemplate) error {
		var rows [][2]string
		for _, t := range all {
			var parts []string
			for _, m := range t.Moves {
				parts = append(parts, fmt.Sprintf("%s %s: %s > %s: %s", m.Amount, m.Asset.Name(), m.From, m.To, m.Fund))
			}
			rows = append(rows, [2]string{t.Label, string(t.Type) + ", " + strings.Join(parts, "; ")})
		}
		return terminal.Pairs(w, rows...)
	})
}
