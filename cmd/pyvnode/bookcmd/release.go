package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/books"
)

func newBookReleaseCmd(a *cli.App) *cobra.Command {
	return newBookWriting(a, &cobra.Command{
		Use:   "release BOOK PROMISE",
		Short: "End a pledge or a commitment",
		Long: `Cancels the remainder of a pledge or commitment. PROMISE is a prefix of its ID, as shown by "pyvnode
book balance".`,
		Example: `  pyvnode book release "Relief fund" 4f1d22`,
	}, new(bookFlags), func(args []string) books.BookAct { return books.BookAct{Book: args[0], Release: args[1]} })
}
