package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/books"
)

func newBookApproveCmd(a *cli.App) *cobra.Command {
	return newBookWriting(a, &cobra.Command{
		Use:   "approve BOOK PROPOSAL",
		Short: "Approve a large payment, or a new writer of a book",
		Long: `Approves a proposal on behalf of this party. A book's approver approves large entries, and its trustees
approve a new writer. "pyvnode book proposals" lists pending proposals.`,
		Example: `  pyvnode book proposals
  pyvnode book approve "Relief fund" 4f1d22 --dry-run`,
	}, new(bookFlags), func(args []string) books.BookAct { return books.BookAct{Book: args[0], Approve: args[1]} })
}
