package bookcmd

import (
	"cmp"
	"context"
	"path/filepath"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/durable"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/reveal"
)

func newBookReceiptsCmd(a *cli.App) *cobra.Command {
	var key cli.KeySource
	var dir string
	cmd := &cobra.Command{
		Use:   "receipts BOOK REFERENCE|PROPOSAL",
		Short: "List or save the receipts attached to a book entry or a proposal",
		Long: `Lists the files attached to a book entry or a proposal, and with --output saves them. Each saved file is checked against its
hash in the ledger. On an approver's node, it saves the invoices that were sent with a proposal.

To list the payments that have no receipt, use "pyvnode book entries --no-receipt".`,
		Example: `  pyvnode book receipts "Relief fund" 17 --output receipts`,
		Args:    terminal.Arguments(cobra.ExactArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return withNames(cmd.Context(), a, cli.Source{}, &key, true, func(t *treasury.Treasury) error {
				all, err := bookops.ReadBookNames(cmd.Context(), a.Caller(), t, args[0], "receipts", func() ([]reveal.Receipt, error) {
					return t.Revealer().ReceiptsOf(cmd.Context(), books.BookQuestion{Book: args[0]}, args[1], nil)
				})
				if err == nil && dir != "" {
					err = saveReceipts(cmd.Context(), a, t, all, dir)
				}
				if err != nil {
					return err
				}
				return receiptTable.Print(a, all)
			})
		},
	}
	cmd.Flags().StringVarP(&dir, "output", "o", "", "directory to save the files in")
	key.AddFlags(cmd.Flags())
	return cmd
}

var receiptTable = cli.Table[reveal.Receipt]{
	Heads:  []string{"HASH", "FILE"},
	Widths: []int{8, 0},
	Row: func(r reveal.Receipt) (cells, details []string) {
		return []string{r.Commit.String()[:8], cmp.Or(r.Name, "not on this node")}, nil
	},
}

// saveReceipts saves the files that this node has. Their names start with the hash, so they are
// distinct.
func saveReceipts(ctx context.Context, a *cli.App, t *treasury.Treasury, all []reveal.Receipt, dir string) error {
	if err := durable.MkdirAll(dir); err != nil {
		return err
	}
	for _, r := range all {
		if r.Name == "" {
			continue
		}
		f, err := bookops.ReadReceipt.Run(ctx, a.Caller(), t, r.Commit)
		if err != nil {
			return err
		}
		if err := durable.WriteFile(filepath.Join(dir, r.Commit.String()[:8]+"-"+f.SafeName()), f.Content, 0o600); err != nil {
			return err
		}
	}
	return nil
}
