package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/books"
)

func newBookYearCmd(a *cli.App) *cobra.Command {
	return newBookWriting(a, &cobra.Command{
		Use:   "year BOOK MM-DD",
		Short: "Set the first day of the financial year",
		Long: `Sets the day on which the financial year begins. The default is 1 January. Annual reports, budgets and Gift Aid claims
use it. A year is named after the calendar year in which it begins, so with 04-06, "--year 2026" is 6 April 2026 to
5 April 2027. Existing budgets keep their dates.`,
		Example: `  pyvnode book year "Relief fund" 04-06`,
	}, new(bookFlags), func(args []string) books.BookAct { return books.BookAct{Book: args[0], YearStart: args[1]} })
}
