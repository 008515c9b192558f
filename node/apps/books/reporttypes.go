package books

import (
	"time"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/core/records"
)

// Period is an inclusive date range, as YYYY-MM-DD. Either end may be omitted.
type Period struct {
	Since string `json:"since,omitempty"`
	Until string `json:"until,omitempty"`
}

// Days is a parsed [Period], with both ends set.
type Days struct {
	Since book.Date `json:"since,omitempty"`
	Until book.Date `json:"until"`
}

// StatementQuestion selects an account or a fund, and a period.
type StatementQuestion struct {
	BookQuestion
	Period
	Of string `json:"of"`
}

// Report kinds.
const (
	ReceiptsReport = "receipts" // receipts and payments of each fund
	IncomeReport   = "income"   // income and spending of each fund, regardless of when it is paid
	SpendingReport = "spending" // spending per category, and the remaining balance
	BudgetReport   = "budget"   // planned, actual and remaining amounts per category
	OwedReport     = "owed"     // payables and receivables at the end of the period, with counterparty and date
	AnnualReport   = "annual"   // the accounts of all funds for a year, beside those of the year before
)

// Accounting bases. They differ by the amounts earned or spent but not yet paid, which each report
// shows.
const (
	CashBasis    = "cash"    // amounts count when they are paid
	AccrualBasis = "accrual" // amounts count when they become due
)

// SpentLine is the What of a report line that shows spending, with or without a category.
const SpentLine = "spent"

// ReportQuestion requests a report.
type ReportQuestion struct {
	BookQuestion
	Period
	Kind     string `json:"kind"`
	Currency string `json:"currency,omitempty"` // convert all amounts to this currency, using the book's exchange rates
	By       string `json:"by,omitempty"`       // break a [BudgetReport] down by "month" or "year"
	// Year selects the financial year that begins in this calendar year, instead of Period. Without
	// either, an [AnnualReport] covers the last year that has ended.
	Year string `json:"year,omitempty"`
	// Basis is that of an [AnnualReport]: [AccrualBasis], or by default [CashBasis].
	Basis string `json:"basis,omitempty"`
}

// BookReport summarises a period. In a receipts report, outflows are negative.
type BookReport struct {
	BookName
	Days
	UpTo     records.Place   `json:"up_to"`
	Kind     string          `json:"kind"`
	Basis    string          `json:"basis"`              // [CashBasis] or [AccrualBasis]
	Lines    []ReportLine    `json:"lines"`              // by fund and asset
	Planned  []PlannedLine   `json:"planned,omitempty"`  // [BudgetReport] only
	Annual   *AnnualAccounts `json:"annual,omitempty"`   // [AnnualReport] only
	Currency book.Asset      `json:"currency,omitempty"` // the currency of all amounts that could be converted
	Rates    []BookRate      `json:"rates,omitempty"`    // the exchange rates used
	// Guessed has the references of the payments whose debts the report had to guess.
	Guessed []string `json:"guessed,omitempty"`
	// GuessedDebts are the debts that only a doubtful guess settles, with the amounts that are owed
	// if it is wrong. The amounts are today's, and only an [OwedReport] without a Currency has
	// them.
	GuessedDebts []ReportLine `json:"guessed_debts,omitempty"`

	Warnings []string `json:"warnings,omitempty"` // reasons to doubt the book, from its check
}

// ReportLine is one total in a report.
type ReportLine struct {
	FundID record.ContentID `json:"fund_id"`
	Fund   string           `json:"fund"`
	What   string           `json:"what"`         // a [report.Way]; in a spending report, [SpentLine] or "left"
	Of     string           `json:"of,omitempty"` // the counter-account or the category
	Asset  book.Asset       `json:"asset"`
	Amount string           `json:"amount"`
	Units  int64            `json:"units"`

	// Ref identifies the transaction that created the debt, in an [OwedReport].
	Ref     string    `json:"ref,omitempty"`
	Since   book.Date `json:"since,omitempty"`
	Who     string    `json:"who,omitempty"` // as in a [BookTransaction]; the real name if the caller has the vault unlocked
	Purpose string    `json:"purpose,omitempty"`
	// Withheld marks a debt that is only a part of its entry, such as the tax on wages. It may not be owed to Who.
	Withheld bool `json:"withheld,omitempty"`
	// NameFrom has the references of the other entries whose corrected name applies to the debt: its
	// earlier versions, and for an overpayment without a name, the debt that it paid.
	NameFrom []string `json:"name_from,omitempty"`
}

// BookStatement lists the postings to an account, or to the holding accounts of a fund.
type BookStatement struct {
	BookName
	Days
	UpTo records.Place    `json:"up_to"`
	OfID record.ContentID `json:"of_id"` // the account or fund
	// Of is the label of the account or fund.
	Of      string            `json:"of"`
	Account bool              `json:"account"` // true for an account, false for a fund
	Totals  []StatementTotals `json:"totals"`
	Lines   []BookLine        `json:"lines"` // in date order

	Warnings []string `json:"warnings,omitempty"` // reasons to doubt the book, from its check
}

// StatementTotals are a period's totals for one asset. Closing is Opening + In - Out + Moved, where
// Moved is the net amount transferred from other funds or exchanged from other assets.
type StatementTotals struct {
	Asset   book.Asset `json:"asset"`
	Opening string     `json:"opening"`
	In      string     `json:"in"`
	Out     string     `json:"out"`
	Moved   string     `json:"moved"`
	Closing string     `json:"closing"`
}

// BookLine is a transaction's line in a statement.
type BookLine struct {
	Ref      string       `json:"ref"`
	Date     book.Date    `json:"date"`
	Type     book.Type    `json:"type"`
	Income   book.Earning `json:"income,omitempty"` // as in a [BookTransaction]
	Asset    book.Asset   `json:"asset"`
	Amount   string       `json:"amount"`
	Balance  string       `json:"balance"` // running balance after this line
	Units    int64        `json:"units"`   // Amount in the asset's smallest units
	Reversed bool         `json:"reversed,omitempty"`
	Breach   bool         `json:"breach,omitempty"` // the transaction overdrew an account or violated a fund's terms

	// ByEntryOrder is set if all of the transaction's breaches have [BookBreach.ByEntryOrder].
	ByEntryOrder bool `json:"by_entry_order,omitempty"`
}

// LastYear returns the default year for letters and claims: the previous one for six months after
// its end, then the current one.
func LastYear(start book.YearStart, now time.Time) Period {
	first, last := start.Around(book.DateOf(now).AddMonths(-6))
	return Period{Since: first.String(), Until: last.String()}
}
