package bookcmd

import (
	"context"
	"io"
	"os"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/books"
	"pyvnode/node/books/treasury"
	"pyvnode/node/problem"
	"pyvnode/node/vault"
)

func newBookRulesCmd(a *cli.App) *cobra.Command {
	var table string
	cmd := &cobra.Command{
		Use:   "rules BOOK",
		Short: "Show or change the rules for bank statement lines",
		Long: `Shows the rules learned from your earlier statement imports, which suggest an account, fund and category
for new lines.

To change them, write the table with --as csv --output, edit it in a spreadsheet, and load it with --read, which
replaces all rules. A rule must match the line's name exactly, or else its purpose. Use * as a wildcard, as in *energy*.
The column "way" is in or out.

Rules contain names, so they are stored in the vault.`,
		Example: `  pyvnode book rules "Relief fund" --as csv --output rules.csv
  pyvnode book rules "Relief fund" --read rules.csv`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
	}
	cmd.Flags().StringVar(&table, "read", "", "replace all rules with this table")
	return newBookPrivate(a, cmd, func(ctx context.Context, t *treasury.Treasury, args []string, p problem.Progress) (out *treasury.Rules, err error) {
		q := books.BookQuestion{Book: args[0]}
		if t.Vault == nil {
			return nil, vault.ErrNoVault
		}
		if table == "" {
			return t.Rules(ctx, q, p)
		}
		err = readTable(ctx, a, "book rules", args[0], table, func(in io.Reader) error {
			out, err = t.ChangeRules(ctx, q, in, p)
			return err
		})
		return out, err
	})
}

// readTable reads a table that changes the vault, and records that in the journal.
func readTable(ctx context.Context, a *cli.App, what, on, file string, read func(io.Reader) error) error {
	return a.NoteInJournal(ctx, what, on, "", func() error {
		return terminal.WithFile(file, func(f *os.File) error { return read(f) })
	})
}
