package bookcmd

import (
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// readReceipts reads and checks the files to attach.
func readReceipts(paths []string) (files []treasury.File, err error) {
	for _, path := range paths {
		f := treasury.File{Name: filepath.Base(path)}
		err := terminal.WithFile(path, func(in *os.File) (err error) {
			f.Content, err = io.ReadAll(io.LimitReader(in, vault.MaxFile+1))
			return err
		})
		if err == nil {
			err = f.Check()
		}
		if err != nil {
			return nil, err
		}
		files = append(files, f)
	}
	return files, nil
}

func newBookAttachCmd(a *cli.App) *cobra.Command {
	var w bookFlags
	cmd := &cobra.Command{
		Use:   "attach BOOK REFERENCE|PROPOSAL FILE...",
		Short: "Attach receipts to a book entry or a proposal",
		Long: `Stores photos or PDFs of up to 20 MB in the vault, encrypted, and writes a salted hash of each to the ledger. That proves
later that a file has not changed, and reveals nothing about it. Files that the entry already has are skipped. The
invoices of a proposal are also encrypted for its approver.`,
		Example: `  pyvnode book attach "Relief fund" 17 receipt.jpg`,
		Args:    terminal.Arguments(cobra.MinimumNArgs(3)),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx, q := cmd.Context(), books.BookQuestion{Book: args[0]}
			files, err := readReceipts(args[2:])
			switch {
			case err != nil:
				return err
			case w.DryRun:
				return actInBook(a, cmd, &w, books.BookAct{Book: q.Book, Attach: &books.NewAttachment{Of: args[1], Commits: make([]ledger.Hash, len(files))}})
			case !vault.Exists(a.Config.Data()):
				return vault.ErrNoVault
			}
			return a.WithVault(ctx, &w.key, func(v *vault.Vault) error {
				return actInBooks(ctx, a, &w, func(b books.Books, p problem.Progress) (*books.BookActed, error) {
					return bookops.AttachReceipts.Run(ctx, a.Caller().Showing(p), &treasury.Treasury{Books: b, Vault: v},
						bookops.Attachment{Book: q.Book, Of: args[1], Files: files})
				})
			})
		},
	}
	w.key.AddFlags(cmd.Flags())
	w.ActionFlags.AddFlags(cmd.Flags())
	return cmd
}
