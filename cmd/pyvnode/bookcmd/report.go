package bookcmd

import (
	"context"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/problem"
)

func newBookReportCmd(a *cli.App) *cobra.Command {
	var q books.ReportQuestion
	cmd := &cobra.Command{
		Use:   "report BOOK {annual | receipts | income | spending | budget | owed}",
		Short: "Report on a year, a period, a budget or outstanding debts",
		Long: `Totals a period by fund. Every report states its accounting basis and outstanding debts.

  annual    the accounts for the board to sign: restricted and unrestricted funds, beside the previous year
  receipts  receipts, payments and the closing balance (cash basis)
  income    income and expenditure (accrual basis)
  spending  spending by category, such as those of Zakat, and the remainder
  budget    amounts planned with "pyvnode book plan", actual spending, and the remainder
  owed      creditors and debtors at the end of the period, with the date of each debt

--year selects a financial year; see "pyvnode book year". By default the annual report covers the last complete year.

--currency converts all amounts and totals all funds, using the latest rates from "pyvnode book rate" up to the end of
the period.

` + aboutVault,
		Example: `  pyvnode book report "Relief fund" annual --year 2026 --as html --output annual.html
  pyvnode book report "Relief fund" receipts --since 2026-12-01 --until 2026-12-31
  pyvnode book report "Relief fund" income --since 2026-01-01 --until 2026-12-31 --currency USD
  pyvnode book report "Relief fund" budget --since 2026-01-01 --until 2026-12-31 --by month
  pyvnode book report "Relief fund" owed --until 2026-12-31
  pyvnode book report "Relief fund" spending --as html --output spending.html`,
		Args: terminal.Arguments(cobra.ExactArgs(2)),
	}
	cli.AddPeriodFlags(cmd, &q.Period)
	cmd.Flags().StringVar(&q.Year, "year", "", "financial year that begins in this calendar year, instead of --since and --until")
	cmd.Flags().StringVar(&q.Currency, "currency", "", "convert all amounts to this currency, such as USD")
	cmd.Flags().StringVar(&q.Basis, "basis", "", "basis of the annual report: accrual, or by default cash (receipts and payments)")
	cmd.Flags().StringVar(&q.By, "by", "", "break the budget down by month or year")
	named := func(args []string) bool { return args[1] == books.OwedReport }
	return newBookNaming(a, cmd, named, func(ctx context.Context, t *treasury.Treasury, args []string, p problem.Progress) (*books.BookReport, error) {
		q.Book, q.Kind = args[0], args[1]
		checker := checkerFor(a, cmd, t.Books)
		checker.OnUnchecked = func() { a.Talk("Not checked: %s.", uncheckedStatements) }
		t.Books = checker
		if named(args) {
			return bookops.ReadBookNames(ctx, a.Caller(), t, q.Book, q.Kind, func() (*books.BookReport, error) {
				return t.Revealer().Owed(ctx, q, p)
			})
		}
		return t.Books.Report(ctx, q, p)
	})
}
