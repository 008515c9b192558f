package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/books"
)

func newBookPlanCmd(a *cli.App) *cobra.Command {
	var n books.NewPlan
	cmd := &cobra.Command{
		Use:   "plan BOOK AMOUNT --for YEAR|MONTH",
		Short: "Plan spending or income, for a budget",
		Long: `Sets the yearly or monthly budget for a category of a fund. Without --category, it covers all other
spending. With --income, it sets the expected income. A later plan for the same item replaces this one, and 0 removes
it. No balance changes.

"pyvnode book report BOOK budget" compares the budget with the actual amounts.`,
		Example: `  pyvnode book plan "Relief fund" 6,000.00 --fund General --category rent --for 2027
  pyvnode book plan "Relief fund" 20,000.00 --fund General --income Gifts --for 2027`,
	}
	flags := cmd.Flags()
	flags.StringVar(&n.For, "for", "", "financial year or month, such as 2027 or 2027-01")
	flags.StringVar(&n.Fund, "fund", "", "fund that it belongs to (default: the only one)")
	flags.StringVar(&n.Category, "category", "", "category of spending")
	flags.StringVar(&n.Income, "income", "", "income account to budget for")
	flags.StringVar(&n.Motion, "motion", "", aboutMotion)
	cli.AddPeriodFlags(cmd, &n.Period)
	return newBookWriting(a, cmd, new(bookFlags), func(args []string) books.BookAct {
		n.Amount = args[1]
		return books.BookAct{Book: args[0], Plan: &n}
	})
}
