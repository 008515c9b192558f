package vaultcmd

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/durable"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/records"
	"pyvnode/node/services/serviceops"
)

func newVaultExportCmd(a *cli.App) *cobra.Command {
	var key cli.KeySource
	var file string
	cmd := &cobra.Command{
		Use:   "export BOOK … --output FILE",
		Short: "Copy the private data of books for their next treasurer",
		Long: `Writes an encrypted archive with the donors, payees and attached receipts of the given books, and prints a passphrase that is
generated for it. It holds no members or voters. The next treasurer reads it with "pyvnode vault import".`,
		Example: `  pyvnode vault export Relief --output people.tar`,
		Args:    terminal.Arguments(cobra.MinimumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if file == "" {
				return terminal.UsageError("name a new file with --output", terminal.HelpHint(cmd))
			}
			ctx := cmd.Context()
			var in serviceops.BookCopy
			if in.Index, err = compartments(ctx, a); err != nil {
				return err
			}
			if in.Books, err = bookIDs(ctx, a, args); err != nil {
				return err
			}
			return a.WithVault(ctx, &key, func(v *vault.Vault) error { return exportBooks(ctx, a, v, in, file) })
		},
	}
	key.AddFlags(cmd.Flags())
	cmd.Flags().StringVarP(&file, "output", "o", "", "new file for the copy")
	return cmd
}

func bookIDs(ctx context.Context, a *cli.App, names []string) (ids []string, err error) {
	err = a.WithReader(ctx, func(r *records.Reader) error {
		all := books.NewBooks(r, nil, nil)
		for _, name := range names {
			b, err := all.Balance(ctx, books.BookQuestion{Book: name}, nil)
			if err != nil {
				return err
			}
			ids = append(ids, b.ID.String())
		}
		return nil
	})
	return ids, err
}

func exportBooks(ctx context.Context, a *cli.App, v *vault.Vault, in serviceops.BookCopy, file string) (err error) {
	secret := vault.NewSecret()
	if in.Key, err = vault.Passphrase(secret); err != nil {
		return err
	}
	f, err := durable.CreateNew(file, durable.Private)
	if err != nil {
		return err
	}
	in.To = f
	copied, err := serviceops.CopyBooks.Run(ctx, a.Caller(), v, in)
	if err != nil {
		return errors.Join(err, f.Abort())
	}
	if err := f.Commit(); err != nil {
		return err
	}

	status := vaultStatus{Status: "exported", Entries: &copied.Entries, File: file, Secret: secret}
	if copied.Missing > 0 {
		status.Warnings = []string{problem.Plural(copied.Missing, "receipt is", "receipts are") + " not on this node, and so not in the copy"}
		a.Talk("Warning: %s", status.Warnings[0])
	}
	a.Talk("Wrote %s to %s. Send its passphrase separately:", problem.Plural(copied.Entries, "entry", "entries"), file)
	return printVault(a, status, secret)
}
