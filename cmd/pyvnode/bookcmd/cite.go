package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/books"
)

const aboutMotion = "carried motion that authorised it: a ballot, or BALLOT/QUESTION if that has several motions"

func newBookCiteCmd(a *cli.App) *cobra.Command {
	return newBookWriting(a, &cobra.Command{
		Use:   "cite BOOK REFERENCE MOTION",
		Short: "Cite the motion that authorised a payment",
		Long: `Links a payment in the book, such as an imported one, to the motion that authorised it. For a new payment or budget, use
--motion instead. MOTION is a ballot's title or ID, followed by /QUESTION if the ballot has several motions.

The motion must be final and carried. If it has a spending limit, "pyvnode book check" and the public page report payments
that exceed it. A figure in its wording alone is no limit, and only causes a warning. No balance changes.`,
		Example: `  pyvnode book cite "Relief fund" 17 "New roof"`,
	}, new(bookFlags), func(args []string) books.BookAct {
		return books.BookAct{Book: args[0], Cite: &books.NewCitation{Ref: args[1], Motion: args[2]}}
	})
}
