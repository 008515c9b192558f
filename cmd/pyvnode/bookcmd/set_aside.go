package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/books"
)

func newBookSetAsideCmd(a *cli.App) *cobra.Command {
	var n books.NewRejection
	cmd := &cobra.Command{
		Use:   "set-aside BOOK PROPOSAL",
		Short: "Set aside an approval that you will not use",
		Long: `Takes an approved proposal off the book's list of things to do. No statement line or entry is matched with it
afterwards.

An approval cannot be withdrawn, so it stays valid in the ledger. If you need it after all, book it with "pyvnode book
post --proposal".`,
		Example: `  pyvnode book set-aside "Relief fund" 4f1d22 --reason "the order was cancelled"`,
	}
	cmd.Flags().StringVar(&n.Reason, "reason", "", "reason, which stays public permanently")
	return newBookWriting(a, cmd, new(bookFlags), func(args []string) books.BookAct {
		n.Proposal = args[1]
		return books.BookAct{Book: args[0], SetAside: &n}
	})
}
