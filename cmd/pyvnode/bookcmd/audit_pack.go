package bookcmd

import (
	"io"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/records"
)

func newBookAuditPackCmd(a *cli.App) *cobra.Command {
	f := cli.ReportFlags{Private: true}
	var key cli.KeySource
	var days books.Period
	cmd := &cobra.Command{
		Use:   "audit-pack BOOK --output FILE",
		Short: "Write a book, its attached receipts and proofs for an auditor",
		Long: `Writes a ZIP file with the whole signed ledger, the book as a table and as accounting journals for hledger and
beancount, and the names and attached receipts of a period with their proofs. The file is not encrypted, and contains
personal data.

The auditor checks it with "pyvnode book verify-pack".`,
		Example: `  pyvnode book audit-pack "Relief fund" --since 2026-01-01 --until 2026-12-31 --output audit-2026.zip`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.Output == "" {
				return terminal.UsageError("--output is required", "name the ZIP file to write")
			}
			ctx := cmd.Context()
			write := func(v *vault.Vault) error {
				return a.WithReader(ctx, func(r *records.Reader) error {
					t := &treasury.Treasury{Books: books.NewBooks(r, nil, nil), Vault: v}
					var withheld []string
					err := a.WriteFile(&f, func(w io.Writer) (err error) {
						pack := bookops.AuditPack{Book: args[0], Period: days, Ledger: r, To: w}
						withheld, err = bookops.WriteAuditPack.Run(ctx, a.Caller(), t, pack)
						return err
					})
					if err == nil && len(withheld) > 0 {
						a.Talk("warning: these entries have receipts that are not on this node, and so not in the pack: %s",
							strings.Join(withheld, ", "))
					}
					return err
				})
			}
			if !vault.Exists(a.Config.Data()) {
				return write(nil)
			}
			return a.WithVault(ctx, &key, write)
		},
	}
	cmd.Flags().StringVarP(&f.Output, "output", "o", "", "file to write")
	cmd.Flags().BoolVar(&f.Force, "force", false, "replace an existing file")
	cli.AddPeriodFlags(cmd, &days)
	key.AddFlags(cmd.Flags())
	return cmd
}
