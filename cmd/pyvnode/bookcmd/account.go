package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/books"
)

const aboutIncome = "for class income: gifts, sales, fees, interest, refunds or other (default: gifts)"

func newBookAccountCmd(a *cli.App) *cobra.Command {
	var w bookFlags
	var n books.NewAccount
	cmd := &cobra.Command{
		Use:   "account BOOK LABEL --class CLASS --asset ASSET",
		Short: "Add an account to a book",
		Long: `Adds an account. An asset is a name and its decimal places: USD/2, JPY/0, rice-kg/0. The class is one
of:

  holding     money or goods that you have: a bank account, a cash box, stock
  income      a source of money, such as gifts
  spending    expenses
  liability   money that you owe: unpaid bills, loans, deposits, grants in advance, tax withheld
  receivable  money owed to you: invoices, loans given, advances
  payable     a credit card
  equity      opening balances

With --refuse, a holding account cannot be overdrawn, which suits cash and stock. Otherwise overdrafts are booked, and
flagged in reports.`,
		Example: `  pyvnode book account "Relief fund" Cash --class holding --asset USD/2 --refuse
  pyvnode book account "Relief fund" Gifts --class income --asset USD/2
  pyvnode book account "Relief fund" "Hall hire" --class income --income fees --asset USD/2`,
	}
	flags := cmd.Flags()
	flags.StringVar(&n.Class, "class", "", "holding, income, spending, liability, receivable, payable or equity")
	flags.StringVar(&n.Asset, "asset", "", "asset with its decimal places, such as USD/2")
	flags.BoolVar(&n.Refuse, "refuse", false, "refuse book entries that would overdraw it")
	flags.StringVar(&n.Income, "income", "", aboutIncome)
	return newBookWriting(a, cmd, &w, func(args []string) books.BookAct {
		n.Label = args[1]
		return books.BookAct{Book: args[0], Account: &n}
	})
}
