package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/books"
)

func newBookFundCmd(a *cli.App) *cobra.Command {
	var w bookFlags
	var n books.NewFund
	cmd := &cobra.Command{
		Use:   "fund BOOK LABEL",
		Short: "Add a fund to a book",
		Long: `Adds a fund, which groups money by purpose. Every amount belongs to one fund, so a book needs at least
one.

A fund can have terms: categories, purposes, a budget and a cap on administration. Spending that breaks them is still
booked, and flagged in reports.

With --payout, the fund promises to pay out its money within that many days; see "pyvnode book payout". A fund with
Zakat in its name promises 354 days unless you give another number, or 0.`,
		Example: `  pyvnode book fund "Relief fund" General
  pyvnode book fund "Relief fund" Wells --purpose "wells in the north" --restricted
  pyvnode book fund "Relief fund" Zakat --restricted --category poor --category needy --administration amil --cap 1/8`,
	}
	flags := cmd.Flags()
	flags.StringVar(&n.Purpose, "purpose", "", "purpose of the fund")
	flags.BoolVar(&n.Restricted, "restricted", false, "restrict the fund's money to its purpose")
	flags.StringArrayVar(&n.Categories, "category", nil, "category that its money may be spent on; repeat for more (default: any)")
	flags.StringArrayVar(&n.Purposes, "for", nil, "purpose that payments may have; repeat for more (default: any)")
	flags.StringArrayVar(&n.Budget, "budget", nil, "spending limit, such as \"500.00 USD/2\"; repeat for other assets")
	flags.StringVar(&n.Administration, "administration", "", "category of administration, which --cap limits")
	flags.StringVar(&n.Payout, "payout", "", "days within which it promises to pay out its money (default: 354 for Zakat, otherwise no promise)")
	flags.StringVar(&n.Cap, "cap", "", "largest share of its income that may go to administration, such as 1/8")
	return newBookWriting(a, cmd, &w, func(args []string) books.BookAct {
		n.Label = args[1]
		return books.BookAct{Book: args[0], Fund: &n}
	})
}
