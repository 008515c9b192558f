package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
)

func newBookOrganisationCmd(a *cli.App) *cobra.Command {
	var o book.Organisation
	cmd := &cobra.Command{
		Use:   "organisation BOOK NAME",
		Short: "Set the legal name and registration number",
		Long: `Sets the organisation's legal name and registration number for reports, tax claims and letters to donors. Both are
public. Run it again to replace both.`,
		Example: `  pyvnode book organisation "Relief fund" "Northside Relief Trust" --registration 1234567`,
	}
	cmd.Flags().StringVar(&o.Registration, "registration", "", "registration number, such as a charity number")
	return newBookWriting(a, cmd, new(bookFlags), func(args []string) books.BookAct {
		o.LegalName = args[1]
		return books.BookAct{Book: args[0], Organisation: &o}
	})
}
