package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/books"
)

func newBookContinueCmd(a *cli.App) *cobra.Command {
	var w bookFlags
	var n books.Continuing
	cmd := &cobra.Command{
		Use:   "continue BOOK",
		Short: "Continue a book whose writer is lost",
		Long: `Takes over a book whose writer is lost. Run the command once to propose this. After more than half of
the book's trustees have run "pyvnode book approve", run it again to create a new book with the old one's accounts,
funds, balances, references, pledges and commitments.

--after ignores all book entries after the given one, such as those written with a stolen key. The title, trustees and
approver are kept unless flags change them.`,
		Example: `  pyvnode book continue "Relief fund"
  pyvnode book continue "Relief fund" --after 17`,
	}
	cmd.Flags().StringVar(&n.After, "after", "", "for the proposal: reference of the last book entry that counts (default: all count)")
	cmd.Flags().StringVar(&n.Title, "title", "", "new title")
	addBookFlags(cmd.Flags(), &n.NewBook)
	return newBookWriting(a, cmd, &w, func(args []string) books.BookAct { return books.BookAct{Book: args[0], Continue: &n} })
}
