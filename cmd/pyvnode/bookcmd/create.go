package bookcmd

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/base/problem"
)

// addBookFlags adds the flags for a book's immutable settings.
func addBookFlags(flags *pflag.FlagSet, n *books.NewBook) {
	flags.StringArrayVar(&n.Trustees, "trustee", nil, "book trustee: party or peer ID that may approve a new writer; repeat for more")
	flags.StringVar(&n.Approver, "approver", "", "party or peer ID that approves large amounts")
	flags.StringArrayVar(&n.Above, "above", nil, "with --approver: amount and asset, such as \"500.00 USD/2\"; repeat for other assets")
}

func newBookCreateCmd(a *cli.App) *cobra.Command {
	var w bookFlags
	var s books.Setup
	cmd := &cobra.Command{
		Use:   "create TITLE",
		Short: "Create a book that this node writes",
		Long: `Creates a book in this node's log. Only this node can change it; the ledger's readers see it. If this node's key is lost, more
than half of the book's trustees can let another node continue it; without trustees, nobody can.

With --approver, book entries that take more than --above out of the holding accounts need that party's approval. The
title, trustees, approver and limit cannot be changed later.

With --currency, the book gets the fund General and the usual accounts: Bank, Cash, Donations, Interest, Other income,
Spending, Opening balances, Unpaid bills and Owed to us.`,
		Example: `  pyvnode book create "Relief fund" --currency GBP --opening 1,200.00 --trustee Auditors --trustee Board
  pyvnode book create "Relief fund" --approver Board --above "500.00 USD"`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			s.Title, s.DryRun = args[0], w.DryRun
			if s.Currency == "" && s.Opening+s.Date+s.YearStart != "" {
				return terminal.UsageError("--opening, --date and --year-start require --currency", "")
			}
			if s.Currency == "" {
				return actInBook(a, cmd, &w, books.BookAct{Create: &s.NewBook})
			}
			return actInBooks(cmd.Context(), a, &w, func(b books.Books, p problem.Progress) (*books.BookActed, error) {
				return bookops.StartBook.Run(cmd.Context(), a.Caller().Showing(p), b, s)
			})
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&s.Currency, "currency", "", "currency of the usual accounts, such as GBP (default: create no accounts)")
	flags.StringVar(&s.Opening, "opening", "", "opening balance of the account Bank, if no statement gives it; see \"pyvnode book import\"")
	flags.StringVar(&s.Date, "date", "", "date of the opening balance, YYYY-MM-DD (default: today)")
	flags.StringVar(&s.YearStart, "year-start", "", "first day of the financial year, MM-DD (default: 01-01)")
	addBookFlags(flags, &s.NewBook)
	w.ActionFlags.AddFlags(flags)
	return cmd
}
