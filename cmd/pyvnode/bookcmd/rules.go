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
	"pyvnode/node/operations"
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
replaces all rules. A rule must match the line's name exactly, or else its purpose. With a *, as in *energy*, it matches
any line that contains those whole words. The column "way" is in or out.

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
		err = terminal.WithFile(table, func(in *os.File) error {
			out, err = operations.ReadRules.Run(ctx, a.Caller().Showing(p), t, operations.In[io.Reader](q.Book, in))
			return err
		})
		return out, err
	})
}
