package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/books"
)

func newBookAssertCmd(a *cli.App) *cobra.Command {
	return newBookWriting(a, &cobra.Command{
		Use:   "assert BOOK ACCOUNT DATE AMOUNT",
		Short: "Record an account balance as the bank states it",
		Long: `Records an account's end-of-day balance from an outside source, such as a bank statement. It changes no
balance; "pyvnode book check" compares it with the book. To supersede a mistaken check, record the right balance
for the same account and day. For a card or a loan, give the amount owed as a positive number.`,
		Example: `  pyvnode book assert "Relief fund" Bank 2026-12-31 1,170.00`,
	}, new(bookFlags), func(args []string) books.BookAct {
		return books.BookAct{Book: args[0], Assert: &books.NewAssertion{Account: args[1], Date: args[2], Amount: args[3]}}
	})
}
