package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/books"
)

func newBookRejectCmd(a *cli.App) *cobra.Command {
	var n books.NewRejection
	cmd := &cobra.Command{
		Use:   "reject BOOK PROPOSAL",
		Short: "Reject a large payment",
		Long: `Rejects a proposed book entry on behalf of this party, which must be the book's approver. You can still
approve it later.`,
		Example: `  pyvnode book reject "Relief fund" 4f1d22 --reason "three offers are missing"`,
	}
	cmd.Flags().StringVar(&n.Reason, "reason", "", "reason, which stays public permanently")
	return newBookWriting(a, cmd, new(bookFlags), func(args []string) books.BookAct {
		n.Proposal = args[1]
		return books.BookAct{Book: args[0], Reject: &n}
	})
}
