package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/books"
)

func newBookUpgradeCmd(a *cli.App) *cobra.Command {
	return newBookWriting(a, &cobra.Command{
		Use:     "upgrade BOOK",
		Short:   "Migrate a book to the newest rules",
		Long:    "Migrates a book from an older release to the newest rules, which add accounts for money owed. The new book has a new\nID and all the contents of the old one, which stays readable.",
		Example: `  pyvnode book upgrade "Relief fund"`,
	}, new(bookFlags), func(args []string) books.BookAct { return books.BookAct{Book: args[0], Upgrade: true} })
}
