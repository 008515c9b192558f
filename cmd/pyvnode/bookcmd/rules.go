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
		Long: `Shows your earlier answers to statement lines, which are proposed for the next ones: from City Energy to Spending,
General, energy.

To change them, write the table with --as csv --output, edit it in a spreadsheet, and read it back with --read. It
replaces all rules. A rule matches lines in which the bank gives exactly that as the name, or else as the purpose. With
a * it matches all with its words: *energy*. The column "way" is in or out.

Rules name people, so they are stored in the vault.`,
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
