package bookcmd

import (
	"context"
	"io"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/services/operations"
)

func newBookCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "book",
		Short: "Keep accounts, funds, gifts and payments, and trace money",
		Args:  terminal.SubcommandOnly,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	for i := range transactionCmds {
		cmd.AddCommand(newTransactionCmd(a, &transactionCmds[i]))
	}
	cmd.AddCommand(
		newBookCreateCmd(a), newBookAccountCmd(a), newBookFundCmd(a), newBookRenameCmd(a), newBookRetireCmd(a), newBookTemplateCmd(a), newBookTemplatesCmd(a), newBookPlanCmd(a), newBookRateCmd(a), newBookYearCmd(a), newBookOrganisationCmd(a), newBookPayoutCmd(a), newBookCiteCmd(a),
		newBookPledgeCmd(a), newBookCommitCmd(a), newBookReleaseCmd(a), newBookUpgradeCmd(a), newBookProposalsCmd(a), newBookApproveCmd(a), newBookRejectCmd(a), newBookContinueCmd(a), newBookBringForwardCmd(a), newBookCompareOpeningCmd(a), newBookAssertCmd(a), newBookCloseCmd(a),
		newBookListCmd(a), newBookBalanceCmd(a), newBookStatementCmd(a), newBookReportCmd(a), newBookTraceCmd(a), newBookExportCmd(a), newBookInboxCmd(a), newBookCheckCmd(a),
		newBookEntriesCmd(a), newBookAmendCmd(a), newBookAttachCmd(a), newBookReceiptsCmd(a), newBookAuditPackCmd(a), newBookVerifyPackCmd(a),
		newBookImportCmd(a), newBookRulesCmd(a), newBookDonorsCmd(a), newBookDonorCmd(a), newBookStatementsCmd(a), newBookTaxClaimCmd(a), newBookAcknowledgeCmd(a),
	)
	terminal.GroupCommands(cmd, bookGroups)
	return cmd
}

func newBookPledgeCmd(a *cli.App) *cobra.Command {
	var w bookFlags
	var n books.NewPromise
	cmd := &cobra.Command{
		Use:   "pledge BOOK AMOUNT",
		Short: "Record a donor's pledge",
		Long: `Records a donor's pledge without changing any balance. When the money arrives, book it with "pyvnode
book settle". Readers can see that the pledge and the gifts that settle it have the same donor.` + aboutPeople,
		Example: `  pyvnode book pledge "Relief fund" 500.00 --fund Wells --due 2027-03-31 --donor -
  pyvnode book settle "Relief fund" 4f1d22 200.00`,
	}
	cmd.Flags().StringVar(&n.Asset, "asset", "", "asset that is promised, such as USD/2 (default: the only one)")
	cmd.Flags().StringVar(&n.Fund, "fund", "", "fund that it will belong to (default: the only one)")
	cmd.Flags().StringVar(&n.Due, "due", "", "day by which it is due, YYYY-MM-DD")
	w.addPerson(cmd, "donor")
	return newBookWriting(a, cmd, &w, func(args []string) books.BookAct {
		n.Amount = args[1]
		return books.BookAct{Book: args[0], Pledge: &n}
	})
}

func newBookCommitCmd(a *cli.App) *cobra.Command {
	var n books.NewPromise
	cmd := &cobra.Command{
		Use:   "commit BOOK AMOUNT",
		Short: "Set money aside for a payment",
		Long: `Sets aside an amount in a holding account. It stays in the balance, but only a payment that settles the
commitment can use it. Free any remainder with "pyvnode book release".`,
		Example: `  pyvnode book commit "Relief fund" 80.00 --account Cash
  pyvnode book settle "Relief fund" 4f1d22`,
	}
	cmd.Flags().StringVar(&n.Account, "account", "", "account that holds the amount (default: the only holding account)")
	cmd.Flags().StringVar(&n.Fund, "fund", "", "fund that it belongs to (default: the only one)")
	cmd.Flags().StringVar(&n.Due, "due", "", "day by which it is needed, YYYY-MM-DD")
	return newBookWriting(a, cmd, new(bookFlags), func(args []string) books.BookAct {
		n.Amount = args[1]
		return books.BookAct{Book: args[0], Commit: &n}
	})
}

func newBookReleaseCmd(a *cli.App) *cobra.Command {
	return newBookWriting(a, &cobra.Command{
		Use:   "release BOOK PROMISE",
		Short: "End a pledge or a commitment",
		Long: `Cancels the remainder of a pledge or commitment. PROMISE is a prefix of its ID, as shown by "pyvnode
book balance".`,
		Example: `  pyvnode book release "Relief fund" 4f1d22`,
	}, new(bookFlags), func(args []string) books.BookAct { return books.BookAct{Book: args[0], Release: args[1]} })
}

func newBookAssertCmd(a *cli.App) *cobra.Command {
	return newBookWriting(a, &cobra.Command{
		Use:   "assert BOOK ACCOUNT DATE AMOUNT",
		Short: "Record an account balance as the bank states it",
		Long: `Records an account's end-of-day balance from an outside source, such as a bank statement. It changes no
balance; "pyvnode book check" compares it with the book. To supersede a mistaken check, record the right balance
for the same account and day.`,
		Example: `  pyvnode book assert "Relief fund" Bank 2026-12-31 1,170.00`,
	}, new(bookFlags), func(args []string) books.BookAct {
		return books.BookAct{Book: args[0], Assert: &books.NewAssertion{Account: args[1], Date: args[2], Amount: args[3]}}
	})
}

func newBookCloseCmd(a *cli.App) *cobra.Command {
	return newBookWriting(a, &cobra.Command{
		Use:   "close-period BOOK DATE",
		Short: "Close a period",
		Long: `Permanently closes the period up to a day, so new transactions need a later date. Mistakes are then
corrected in the open period. Enter the period's exchange rates and budgets first: they cannot be replaced afterwards.`,
		Example: `  pyvnode book close-period "Relief fund" 2026-11-30`,
	}, new(bookFlags), func(args []string) books.BookAct { return books.BookAct{Book: args[0], Close: args[1]} })
}

func newBookApproveCmd(a *cli.App) *cobra.Command {
	return newBookWriting(a, &cobra.Command{
		Use:   "approve BOOK PROPOSAL",
		Short: "Approve a large payment, or a new writer of a book",
		Long: `Approves a proposal on behalf of this party. A book's approver approves transactions, and its trustees
approve a new writer. "pyvnode book proposals" lists pending proposals.`,
		Example: `  pyvnode book proposals
  pyvnode book approve "Relief fund" 4f1d22 --dry-run`,
	}, new(bookFlags), func(args []string) books.BookAct { return books.BookAct{Book: args[0], Approve: args[1]} })
}

func newBookRejectCmd(a *cli.App) *cobra.Command {
	var n books.NewRejection
	cmd := &cobra.Command{
		Use:   "reject BOOK PROPOSAL",
		Short: "Reject a large payment",
		Long: `Rejects a proposed transaction on behalf of this party, which must be the book's approver. You can still
approve it later.`,
		Example: `  pyvnode book reject "Relief fund" 4f1d22 --reason "three offers are missing"`,
	}
	cmd.Flags().StringVar(&n.Reason, "reason", "", "reason, which stays public permanently")
	return newBookWriting(a, cmd, new(bookFlags), func(args []string) books.BookAct {
		n.Proposal = args[1]
		return books.BookAct{Book: args[0], Reject: &n}
	})
}

// addBookFlags adds the flags for a book's immutable settings.
func addBookFlags(flags *pflag.FlagSet, n *books.NewBook) {
	flags.StringArrayVar(&n.Trustees, "trustee", nil, "party or peer ID that may approve a successor; repeat for more")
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
than half of the trustees can let another node continue it; without trustees, nobody can.

With --approver, transactions that take more than --above out of the holding accounts need that party's approval. The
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
				return operations.StartBook.Run(cmd.Context(), a.Caller().Showing(p), b, s)
			})
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&s.Currency, "currency", "", "currency of the usual accounts, such as GBP (default: create no accounts)")
	flags.StringVar(&s.Opening, "opening", "", "opening balance of the account Bank")
	flags.StringVar(&s.Date, "date", "", "date of the opening balance, YYYY-MM-DD (default: today)")
	flags.StringVar(&s.YearStart, "year-start", "", "first day of the financial year, MM-DD (default: 01-01)")
	addBookFlags(flags, &s.NewBook)
	w.ActionFlags.AddFlags(flags)
	return cmd
}

func newBookContinueCmd(a *cli.App) *cobra.Command {
	var w bookFlags
	var n books.Continuing
	cmd := &cobra.Command{
		Use:   "continue BOOK",
		Short: "Continue a book whose writer is lost",
		Long: `Takes over a book whose writer is lost. Run the command once to propose this. After more than half of
the trustees have run "pyvnode book approve", run it again to create a new book with the old one's accounts, funds,
balances, references, pledges and commitments.

--after ignores all transactions after the given one, such as those written with a stolen key. The title, trustees and
approver are kept unless flags change them.`,
		Example: `  pyvnode book continue "Relief fund"
  pyvnode book continue "Relief fund" --after 17`,
	}
	cmd.Flags().StringVar(&n.After, "after", "", "for the proposal: reference of the last transaction that counts (default: all count)")
	cmd.Flags().StringVar(&n.Title, "title", "", "new title")
	addBookFlags(cmd.Flags(), &n.NewBook)
	return newBookWriting(a, cmd, &w, func(args []string) books.BookAct { return books.BookAct{Book: args[0], Continue: &n} })
}

func newBookUpgradeCmd(a *cli.App) *cobra.Command {
	return newBookWriting(a, &cobra.Command{
		Use:     "upgrade BOOK",
		Short:   "Migrate a book to the newest rules",
		Long:    "Migrates a book from an older release to the newest rules, which add accounts for money owed. The new book has a new\nID and all the contents of the old one, which stays readable. Every node that evaluates the book needs a release that\nsupports the new rules, and this node must be connected to them.",
		Example: `  pyvnode book upgrade "Relief fund"`,
	}, new(bookFlags), func(args []string) books.BookAct { return books.BookAct{Book: args[0], Upgrade: true} })
}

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
	flags.BoolVar(&n.Refuse, "refuse", false, "refuse transactions that would overdraw it")
	flags.StringVar(&n.Income, "income", "", aboutIncome)
	return newBookWriting(a, cmd, &w, func(args []string) books.BookAct {
		n.Label = args[1]
		return books.BookAct{Book: args[0], Account: &n}
	})
}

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

const aboutIncome = "for class income: gifts, sales, fees, interest, refunds or other (default: gifts)"

func newBookRenameCmd(a *cli.App) *cobra.Command {
	var n books.NewLabel
	cmd := &cobra.Command{
		Use:   "rename BOOK ACCOUNT|FUND LABEL",
		Short: "Rename an account or a fund",
		Long: `Renames an account or a fund, keeping its ID. --income changes an income account's type of income from
now on; repeat the current name to change only the type.`,
		Example: `  pyvnode book rename "Relief fund" Cash "Petty cash"
  pyvnode book rename "Relief fund" Interest Interest --income interest`,
	}
	cmd.Flags().StringVar(&n.Income, "income", "", aboutIncome)
	return newBookWriting(a, cmd, new(bookFlags), func(args []string) books.BookAct {
		n.Of, n.Label = args[1], args[2]
		return books.BookAct{Book: args[0], Rename: &n}
	})
}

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

func newBookRateCmd(a *cli.App) *cobra.Command {
	var n books.NewRate
	cmd := &cobra.Command{
		Use:   "rate BOOK CURRENCY RATE OTHER",
		Short: "Record an exchange rate, for totals in one currency",
		Long: `Records the value of one unit of a currency in another currency on a given day. Reports with --currency
use these rates, so anyone can reproduce their totals. No balance changes.`,
		Example: `  pyvnode book rate "Relief fund" EUR 1.0835 USD --date 2026-12-31 --source "European Central Bank"`,
	}
	cmd.Flags().StringVar(&n.Date, "date", "", "day of the rate, YYYY-MM-DD (default: today)")
	cmd.Flags().StringVar(&n.Source, "source", "", "publisher of the rate")
	return newBookWriting(a, cmd, new(bookFlags), func(args []string) books.BookAct {
		n.Of, n.Worth, n.In = args[1], args[2], args[3]
		return books.BookAct{Book: args[0], Rate: &n}
	})
}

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

func newBookPayoutCmd(a *cli.App) *cobra.Command {
	return newBookWriting(a, &cobra.Command{
		Use:   "payout BOOK FUND [DAYS]",
		Short: "Promise that a fund pays out its money within a period",
		Long: `Promises that the fund pays out each gift within DAYS of receiving it. The default for a fund with Zakat in its name is 354,
a lunar year. The promise covers the money that is already there. "pyvnode book check" and the public page show overdue
money; no balance changes. A longer period, or 0 for no promise, applies only to later gifts.`,
		Example: `  pyvnode book payout "Relief fund" Wells 180`,
	}, new(bookFlags), func(args []string) books.BookAct {
		n := books.NewPayout{Fund: args[1]}
		if len(args) > 2 {
			n.Days = args[2]
		}
		return books.BookAct{Book: args[0], Payout: &n}
	})
}

const aboutMotion = "carried motion that authorised it: a ballot, or BALLOT/QUESTION if that has several motions"

func newBookCiteCmd(a *cli.App) *cobra.Command {
	return newBookWriting(a, &cobra.Command{
		Use:   "cite BOOK REFERENCE MOTION",
		Short: "Cite the motion that authorised a payment",
		Long: `Links a payment in the book, such as an imported one, to the motion that authorised it. For a new payment or budget, use
--motion instead. MOTION is a ballot's title or ID, followed by /QUESTION if the ballot has several motions.

The motion must be final and carried, and its wording must state an amount in the payment's currency. If it states several,
the smallest is the limit. "pyvnode book check" and the public page report payments that exceed it; no balance changes.`,
		Example: `  pyvnode book cite "Relief fund" 17 "New roof"`,
	}, new(bookFlags), func(args []string) books.BookAct {
		return books.BookAct{Book: args[0], Cite: &books.NewCitation{Ref: args[1], Motion: args[2]}}
	})
}

func newBookRetireCmd(a *cli.App) *cobra.Command {
	return newBookWriting(a, &cobra.Command{
		Use:     "retire BOOK ACCOUNT|FUND",
		Short:   "Retire an account or a fund",
		Long:    `Permanently retires an account or a fund. Its balance must be zero.`,
		Example: `  pyvnode book retire "Relief fund" Wells`,
	}, new(bookFlags), func(args []string) books.BookAct { return books.BookAct{Book: args[0], Retire: args[1]} })
}

// newBookList is like [newBookQuestion] for a result that is a list.
func newBookList[Item any](
	a *cli.App, cmd *cobra.Command, ask func(context.Context, books.Books, []string, problem.Progress) ([]Item, error), print func(io.Writer, []Item) error,
) *cobra.Command {
	return newBookAsking(a, cmd, ask, print, terminal.EachJSON[Item])
}

func newBookAsking[Out any](
	a *cli.App, cmd *cobra.Command, ask func(context.Context, books.Books, []string, problem.Progress) (Out, error), print, asJSON func(io.Writer, Out) error,
) *cobra.Command {
	var s cli.Source
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return a.WithBooks(cmd.Context(), s, func(b books.Books) error {
			p := a.ShowProgress()
			defer p.Stop()
			out, err := ask(cmd.Context(), b, args, p.Show)
			p.Stop()
			if err != nil {
				return err
			}
			return a.Buffered(func(w io.Writer) error {
				if a.JSON() {
					return asJSON(w, out)
				}
				return print(w, out)
			})
		})
	}
	s.AddFlags(cmd.Flags())
	return cmd
}

// newBookReport builds a command that prints a report on a book as text, CSV, HTML or JSON.
func newBookReport[Out cli.Report](a *cli.App, cmd *cobra.Command, ask func(context.Context, books.Books, []string, problem.Progress) (Out, error)) *cobra.Command {
	var f cli.ReportFlags
	var s cli.Source
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := f.Check(cmd); err != nil {
			return err
		}
		return a.WithBooks(cmd.Context(), s, func(b books.Books) error {
			p := a.ShowProgress()
			defer p.Stop()
			out, err := ask(cmd.Context(), books.WithWarnings(b), args, p.Show)
			p.Stop()
			if err != nil {
				return err
			}
			return a.PrintReport(&f, out)
		})
	}
	f.AddFlags(cmd)
	s.AddFlags(cmd.Flags())
	return cmd
}

const aboutAmounts = `

Write AMOUNT as 1250, 1,250.00 or 1.250,00. An ambiguous amount, such as 1,250, is rejected. The transaction is
permanently public, so leave out people's names.`

// Flags shared by all transactions, and by those that post an amount.
const (
	ofAll   = "ref date "
	ofMoves = ofAll + "from to fund purpose "
)

// preset returns an empty transaction of type t.
func preset(t book.Type) books.NewTransaction { return books.NewTransaction{Type: string(t)} }

// owing returns an empty transaction that changes a debt.
func owing(debt string) books.NewTransaction { return books.NewTransaction{Debt: debt} }

var transactionCmds = []transactionCmd{
	{use: "donate BOOK AMOUNT", short: "Book a gift", preset: preset(book.Donation), flags: ofMoves + "promise donor",
		long: `Books a gift: an amount moves from an income account to a holding account.` + aboutAmounts + aboutPeople,
		example: `  pyvnode book donate "Relief fund" 1,250.00 --fund Wells --donor -
  pyvnode book donate "Relief fund" 20 --dry-run`},
	{use: "income BOOK AMOUNT", short: "Book income other than gifts: sales, fees, interest, refunds", preset: books.NewTransaction{Type: string(book.Donation), Earned: true}, flags: ofMoves + "with",
		long: `Books sales, fees, interest, refunds or other income that is not a gift. It has no donor or
acknowledgement, and reports list it separately. Add an account for it with "pyvnode book account --class income
--income sales".` + aboutAmounts + aboutPeople,
		example: `  pyvnode book income "Relief fund" 35.00 --from Interest --to Bank`},
	{use: "in-kind BOOK AMOUNT", short: "Book a gift in kind", preset: preset(book.InKind), flags: ofMoves + "promise donor",
		long:    `Books a gift in kind, such as rice or coats, from an income account to a holding account.` + aboutAmounts + aboutPeople,
		example: `  pyvnode book in-kind "Relief fund" "40 rice-kg" --donor -`},
	{use: "pay BOOK AMOUNT", short: "Book a payment", preset: preset(book.Payment), flags: ofMoves + "category promise pays recipient motion",
		long: `Books a payment: an amount moves from a holding account to spending.` + aboutAmounts + aboutPeople,
		example: `  pyvnode book pay "Relief fund" 80.00 --fund Wells --category tools
  pyvnode book pay "Relief fund" 40 --recipient - --receipt receipt.pdf`},
	{use: "bill BOOK AMOUNT", short: "Book a bill that is paid later", preset: owing(books.DebtBill), flags: ofMoves + "category with motion",
		long: `Books an unpaid bill. It counts as spending now, and stays in a liability account until you pay it with
"pyvnode book repay".` + aboutAmounts + aboutPeople,
		example: `  pyvnode book bill "Relief fund" 240.00 --from "Unpaid bills" --ref B12 --with "Hill Street Shop" --named`},
	{use: "repay BOOK [AMOUNT]", short: "Pay a bill, a loan, a deposit or withheld tax", preset: owing(books.DebtRepay), flags: ofMoves + "settles with",
		long: `Books the payment of a debt. --settles takes the account, fund and outstanding amount from the given
entry.` + aboutAmounts,
		example: `  pyvnode book repay "Relief fund" --settles B12
  pyvnode book repay "Relief fund" 500.00 --from Bank --to Loan`},
	{use: "borrow BOOK AMOUNT", short: "Book a loan, a deposit or a grant in advance", preset: owing(books.DebtBorrow), flags: ofMoves + "with",
		long: `Books a loan, a deposit or an advance grant that you received. It is not income until you run "pyvnode
book earn".` + aboutAmounts + aboutPeople,
		example: `  pyvnode book borrow "Relief fund" 3,000.00 --from "Grants in advance" --to Bank --ref G1 --with "City council" --named`},
	{use: "earn BOOK [AMOUNT]", short: "Book a grant in advance as income", preset: owing(books.DebtEarn), flags: ofMoves + "settles donor",
		long: `Books part of an advance grant as income, once it has been used as agreed. AMOUNT defaults to the
remainder of the entry given with --settles.` + aboutAmounts + aboutPeople,
		example: `  pyvnode book earn "Relief fund" 1,000.00 --settles G1`},
	{use: "invoice BOOK AMOUNT", short: "Book an invoice that is paid later", preset: owing(books.DebtInvoice), flags: ofMoves + "with",
		long: `Books income that will be paid later. It stays in a receivable account until "pyvnode book collect"
books the payment.` + aboutAmounts + aboutPeople,
		example: `  pyvnode book invoice "Relief fund" 150.00 --from "Hall hire" --ref I7 --with -`},
	{use: "collect BOOK [AMOUNT]", short: "Book the payment of an invoice, or a repaid loan", preset: owing(books.DebtCollect), flags: ofMoves + "settles with",
		long: `Books the receipt of money owed to you. --settles takes the account, fund and outstanding amount from
the given entry.` + aboutAmounts,
		example: `  pyvnode book collect "Relief fund" --settles I7 --to Bank`},
	{use: "lend BOOK AMOUNT", short: "Book a loan, a deposit or an advance that you gave", preset: owing(books.DebtLend), flags: ofMoves + "with",
		long: `Books a payment that you expect back, such as a loan, a deposit or an advance for expenses. It does not
count as spending.` + aboutAmounts + aboutPeople,
		example: `  pyvnode book lend "Relief fund" 200.00 --from Bank --to Deposits --with -`},
	{use: "fee BOOK AMOUNT", short: "Book a fee", preset: preset(book.Fee), flags: ofMoves + "category",
		long:    `Books a fee, such as a bank's: an amount moves from a holding account to spending.` + aboutAmounts,
		example: `  pyvnode book fee "Relief fund" 4.50 --from Bank`},
	{use: "transfer BOOK AMOUNT", short: "Move money between holding accounts", preset: preset(book.Transfer), flags: ofMoves,
		long:    `Moves an amount from one holding account to another, such as from the bank to cash.` + aboutAmounts,
		example: `  pyvnode book transfer "Relief fund" 200 --from Bank --to Cash`},
	{use: "exchange BOOK GIVEN RECEIVED", short: "Exchange one currency for another", preset: preset(book.Exchange), flags: ofMoves,
		long: `Exchanges one asset for another. Give both amounts as on the receipt, each optionally followed by its
asset; they determine the rate. The book needs an equity account for each asset.` + aboutAmounts,
		example: `  pyvnode book exchange "Relief fund" "100.00 USD" "92.50 EUR" --fund General`},
	{use: "post BOOK [AMOUNT]", short: "Book a transaction of any type, with one or more parts", flags: ofMoves + "type category promise pays proposal donor recipient part template motion",
		long: `Books an amount from one account to another. The type is donation, in-kind, payment, fee, transfer, or
opening for an opening balance. --proposal books an approved proposal, and takes no AMOUNT.

Repeat --part, up to 32 times, to split an entry, for example into wages and withheld tax. --template books a saved
template; AMOUNT or --part overrides its amounts.` + aboutAmounts,
		example: `  pyvnode book post "Relief fund" 300.00 --type opening --from "Before the book" --to Cash
  pyvnode book post "Relief fund" --part "1,600.00: Bank > Wages" --part "400.00: Tax withheld > Wages" --fund General
  pyvnode book post "Relief fund" --template Wages --part "1,650.00: Bank > Wages"
  pyvnode book post "Relief fund" --proposal 4f1d22`},
	{use: "refund BOOK REFERENCE [AMOUNT]", short: "Refund a gift or a payment, in whole or in part", preset: preset(book.Refund), flags: ofAll,
		long: `Books the refund of the gift or payment named by REFERENCE. AMOUNT defaults to the full amount.`,
		example: `  pyvnode book refund "Relief fund" 17
  pyvnode book refund "Relief fund" 17 20.00`},
	{use: "correct BOOK REFERENCE", short: "Reverse a wrong transaction", preset: preset(book.Correction), flags: ofAll,
		long: `Reverses a whole transaction, which is possible only once. The transaction and its reversal both stay in
the book. To reverse and replace it in one step, use "pyvnode book amend". A transaction that you book with the
reference 17/2 also counts as the replacement of 17.`,
		example: `  pyvnode book correct "Relief fund" 17`},
	{use: "change-fund BOOK AMOUNT", short: "Move money to another fund", preset: preset(book.FundChange), flags: ofMoves + "to-fund",
		long:    `Moves an amount to another fund. The book needs an equity account for its asset.` + aboutAmounts,
		example: `  pyvnode book change-fund "Relief fund" 300.00 --fund General --to-fund Wells --from Bank`},
	{use: "settle BOOK PROMISE [AMOUNT]", short: "Settle a pledge or a commitment", flags: ofMoves + "category donor recipient motion",
		long: `Books the gift for a pledge, or the payment for a commitment. AMOUNT defaults to the outstanding amount.
PROMISE is a prefix of its ID, as shown by "pyvnode book balance".`,
		example: `  pyvnode book settle "Relief fund" 4f1d22
  pyvnode book settle "Relief fund" 4f1d22 200.00`},
	{use: "accept BOOK PLACE", short: "Book a payment from another book", preset: preset(book.Donation), flags: ofMoves,
		long: `Books an incoming payment from another book, in full and only once. PLACE identifies its entry, as shown
by "pyvnode book inbox".`,
		example: `  pyvnode book inbox "Relief fund"
  pyvnode book accept "Relief fund" 12D3KooW…/17 --to Bank`},
	{use: "adopt BOOK PLACE [AMOUNT]", short: "Book a gift recorded by a program of the original server", preset: preset(book.Donation), flags: ofMoves + "donor",
		long: `Books a gift recorded by a PyvServer client, only once. PLACE identifies its entry, as shown by "pyvnode
book inbox". AMOUNT is required unless the recorded amount is exact and the book has an account in its currency.`,
		example: `  pyvnode book inbox "Relief fund"
  pyvnode book adopt "Relief fund" 12D3KooW…/12 25.00 --to Cash`},
	{use: "propose BOOK [AMOUNT]", short: "Propose a transaction that needs an approval", preset: preset(book.Payment), flags: "type from to fund to-fund of gets category purpose recipient part template motion", proposes: true,
		long: `Proposes a payment above the book's approval limit or, with --type, a fee, refund, correction or
exchange. Once it is approved, book it with "pyvnode book post BOOK --proposal ID". It can be booked only once, exactly
as proposed.

The ledger shows a random ID for the recipient, unless you give --named. The name and any --receipt are encrypted for
the approver, whose node fetches them from this one.`,
		example: `  pyvnode book propose "Relief fund" 900.00 --from Bank --purpose "two pumps" --recipient - --receipt invoice.pdf
  pyvnode book propose "Relief fund" --type correction --of 17
  pyvnode book propose "Relief fund" "900.00 USD" --type exchange --gets "820.00 EUR" --fund General
  pyvnode book post "Relief fund" --proposal 4f1d22`},
}

var bookGroups = []terminal.CommandGroup{
	{Title: "Set up a book", Commands: "create account fund rename retire template templates organisation year plan rate payout"},
	{Title: "Record income", Commands: "donate in-kind income inbox accept adopt"},
	{Title: "Record payments and transfers", Commands: "pay fee transfer exchange change-fund post"},
	{Title: "Record debts and loans", Commands: "bill repay borrow earn invoice collect lend"},
	{Title: "Record pledges and commitments", Commands: "pledge commit settle release"},
	{Title: "Refund and correct", Commands: "refund amend correct"},
	{Title: "Keep receipts", Commands: "attach receipts audit-pack verify-pack"},
	{Title: "Approve and authorise payments", Commands: "propose proposals approve reject cite"},
	{Title: "Reconcile with the bank", Commands: "import rules assert check close-period"},
	{Title: "Report", Commands: "list entries balance statement report trace export"},
	{Title: "Manage donors", Commands: "donors donor acknowledge statements tax-claim"},
	{Title: "Continue or upgrade a book", Commands: "continue upgrade bring-forward compare-opening"},
}
