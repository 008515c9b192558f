package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
)

func newBookCmd(a *cli.App) *cobra.Command {
	cmd := cli.Group("book", "Keep accounts, funds, gifts and payments, and trace money")
	for i := range transactionCmds {
		cmd.AddCommand(newTransactionCmd(a, &transactionCmds[i]))
	}
	cmd.AddCommand(
		newBookCreateCmd(a), newBookAccountCmd(a), newBookFundCmd(a), newBookRenameCmd(a), newBookRetireCmd(a), newBookTemplateCmd(a), newBookTemplatesCmd(a), newBookPlanCmd(a), newBookRateCmd(a), newBookYearCmd(a), newBookOrganisationCmd(a), newBookPayoutCmd(a), newBookCiteCmd(a),
		newBookPledgeCmd(a), newBookCommitCmd(a), newBookReleaseCmd(a), newBookUpgradeCmd(a), newBookProposalsCmd(a), newBookApproveCmd(a), newBookRejectCmd(a), newBookSetAsideCmd(a), newBookContinueCmd(a), newBookBringForwardCmd(a), newBookCompareOpeningCmd(a), newBookOpeningCmd(a), newBookReconcileCmd(a), newBookAssertCmd(a), newBookCloseCmd(a),
		newBookListCmd(a), newBookBalanceCmd(a), newBookStatementCmd(a), newBookReportCmd(a), newBookTraceCmd(a), newBookExportCmd(a), newBookInboxCmd(a), newBookCheckCmd(a), newBookExplainCmd(a),
		newBookEntriesCmd(a), newBookAmendCmd(a), newBookAttachCmd(a), newBookReceiptsCmd(a), newBookAuditPackCmd(a), newBookVerifyPackCmd(a),
		newBookImportCmd(a), newBookRulesCmd(a), newBookDonorsCmd(a), newBookDonorCmd(a), newBookStatementsCmd(a), newBookTaxClaimCmd(a), newBookAcknowledgeCmd(a),
	)
	terminal.GroupCommands(cmd, bookGroups)
	return cmd
}

const aboutAmounts = `

Write AMOUNT as 1250, 1,250.00 or 1.250,00. An ambiguous amount, such as 1,250, is rejected. The entry is
permanently public, so leave out people's names.`

const aboutSettles = `

Without --settles, the entry settles its payee's earlier debt of exactly that amount. Otherwise you are warned, and
"pyvnode book check" lists a doubtful entry until you choose with "pyvnode book amend --settles".`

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
entry.` + aboutSettles + aboutAmounts,
		example: `  pyvnode book repay "Relief fund" --settles B12
  pyvnode book repay "Relief fund" 500.00 --from Bank --to Loan`},
	{use: "borrow BOOK AMOUNT", short: "Book a loan, a deposit or a grant in advance", preset: owing(books.DebtBorrow), flags: ofMoves + "settles with",
		long: `Books a loan, a deposit or an advance grant that you received. It is not income until you run "pyvnode
book earn". With --settles, it books a supplier's refund of that overpayment or credit note.` + aboutAmounts + aboutPeople,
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
		long: `Books the arrival of money owed to you. --settles takes the account, fund and outstanding amount from
the given entry.` + aboutSettles + aboutAmounts,
		example: `  pyvnode book collect "Relief fund" --settles I7 --to Bank`},
	{use: "lend BOOK AMOUNT", short: "Book a loan, a deposit or an advance that you gave", preset: owing(books.DebtLend), flags: ofMoves + "settles with",
		long: `Books a payment that you expect back, such as a loan, a deposit or an advance for expenses. It does not
count as spending. With --settles, it books your refund of a customer's overpayment or credit note.` + aboutAmounts + aboutPeople,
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
	{use: "post BOOK [AMOUNT]", short: "Book an entry of any type, with one or more parts", flags: ofMoves + "type category promise pays proposal donor recipient part template motion",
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
	{use: "correct BOOK REFERENCE", short: "Reverse a wrong book entry", preset: preset(book.Correction), flags: ofAll,
		long: `Reverses a whole book entry, which is possible only once. The entry and its reversal both stay in
the book. To reverse and replace it in one step, use "pyvnode book amend". An entry that you book with the
reference 17/2 also counts as the replacement of 17.

Without --date, the reversal gets the entry's date. If that period is closed, it is dated today, or on the last day
of the entry's financial year if that is past and still open.`,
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
		long: `Books an incoming payment from another book, in full and only once. PLACE identifies its ledger entry, as
shown by "pyvnode book inbox".`,
		example: `  pyvnode book inbox "Relief fund"
  pyvnode book accept "Relief fund" 12D3KooW…/17 --to Bank`},
	{use: "adopt BOOK PLACE [AMOUNT]", short: "Book a gift recorded by a program of the original server", preset: preset(book.Donation), flags: ofMoves + "donor as",
		long: `Books a gift recorded by a PyvServer client, only once. PLACE identifies its ledger entry, as shown by
"pyvnode book inbox". AMOUNT is required unless the recorded amount is exact and the book has an account in its currency.

If you have typed in a gift from before a change of parties by hand, name that entry with --as. The gift then leaves
the inbox, and nothing is booked.`,
		example: `  pyvnode book inbox "Relief fund"
  pyvnode book adopt "Relief fund" 12D3KooW…/12 25.00 --to Cash`},
	{use: "propose BOOK [AMOUNT]", short: "Propose a book entry that needs an approval", preset: preset(book.Payment), flags: "type date from to fund to-fund of settles gets category purpose recipient part template motion", proposes: true,
		long: `Proposes a payment above the book's approval limit or, with --type, a fee, refund, correction or
exchange. Once it is approved, book it with "pyvnode book post BOOK --proposal ID". It can be booked only once, exactly
as proposed. Repeating the command that was refused also books it, unless its details differ from the approved ones.
If you give --date, the entry gets that date unless you book it with another.

To pay a bill or another debt, give its reference with --settles, as for "pyvnode book repay".

The ledger shows a random ID for the recipient, unless you give --named. The name and any --receipt are encrypted for
the approver, whose node fetches them from this one.`,
		example: `  pyvnode book propose "Relief fund" 900.00 --from Bank --purpose "two pumps" --recipient - --receipt invoice.pdf
  pyvnode book propose "Relief fund" --settles B12 --from Bank
  pyvnode book propose "Relief fund" --type correction --of 17
  pyvnode book propose "Relief fund" "900.00 USD" --type exchange --gets "820.00 EUR" --fund General
  pyvnode book post "Relief fund" --proposal 4f1d22`},
}

var bookGroups = []terminal.CommandGroup{
	{Title: "Set up a book", Commands: "create account fund opening rename retire template templates organisation year plan rate payout"},
	{Title: "Record income", Commands: "donate in-kind income inbox accept adopt"},
	{Title: "Record payments and transfers", Commands: "pay fee transfer exchange change-fund post"},
	{Title: "Record debts and loans", Commands: "bill repay borrow earn invoice collect lend"},
	{Title: "Record pledges and commitments", Commands: "pledge commit settle release"},
	{Title: "Refund and correct", Commands: "refund amend correct"},
	{Title: "Keep receipts", Commands: "attach receipts audit-pack verify-pack"},
	{Title: "Approve and authorise payments", Commands: "propose proposals approve reject set-aside cite"},
	{Title: "Reconcile with the bank", Commands: "import rules reconcile assert check explain close-period"},
	{Title: "Report", Commands: "list entries balance statement report trace export"},
	{Title: "Manage donors", Commands: "donors donor acknowledge statements tax-claim"},
	{Title: "Continue or upgrade a book", Commands: "continue upgrade bring-forward compare-opening"},
}
