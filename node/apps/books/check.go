package books

import (
	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/node/core/records"
)

// BookCheck lists the items in a book that need review.
type BookCheck struct {
	BookName
	UpTo       records.Place   `json:"up_to"`
	Breaches   []BookBreach    `json:"breaches"`
	Assertions []BookAssertion `json:"assertions"` // balances reported by outside sources
	Doubtful   []string        `json:"doubtful"`   // references of transactions that accept payments which are no longer valid
	NearLimit  []string        `json:"near_limit"` // descriptions of payments just below the approval threshold, per recipient
	Proposals  []string        `json:"proposals"`  // descriptions of pending proposals
	// Proposed has the proposals that Proposals describes as text, and those that are set aside.
	Proposed   []BookProposal `json:"proposed"`
	Successors []string       `json:"successors"`        // books that continue this one; more than one is an alarm
	Motions    []CitedMotion  `json:"motions,omitempty"` // the motions that payments, proposals and budgets cite
	Overdue    []OverdueMoney `json:"overdue,omitempty"` // money that funds hold for longer than they promised
	// Frozen lists the writer and any cosigners against whom there is evidence of a fork.
	Frozen  []ledger.Origin `json:"frozen,omitempty"`
	Opening []string        `json:"opening,omitempty"` // differences from the book of an earlier network
	Parties ledger.Parties  `json:"parties,omitempty"`

	// Takeovers describes each takeover of the book and the transactions that it dropped, oldest first.
	// They are not findings.
	Takeovers []string `json:"takeovers,omitempty"`

	Shortfalls []Shortfall      `json:"shortfalls,omitempty"` // by date
	Stale      []UnclearedEntry `json:"stale,omitempty"`      // entries that should have cleared by now

	RepeatedOpenings []RepeatedOpening `json:"repeated_openings,omitempty"`
	// Stated has the balances that the treasurer stated as opening balances. OpeningCorrections has
	// the changes to opening entries that make the book agree with them.
	Stated             []StatedBalance     `json:"stated,omitempty"`
	OpeningCorrections []OpeningCorrection `json:"opening_corrections,omitempty"`
	Misdated           []MisdatedEntry     `json:"misdated,omitempty"`
	// DebtPayments lists the payments that may settle the wrong debt.
	DebtPayments []DebtPayment `json:"debt_payments,omitempty"`
	// YearEnds reconciles the accounts that differ from their statements at the end of a year that is still open.
	YearEnds []BankReconciliation `json:"year_ends,omitempty"`
	// NearLimitGroups has the payments behind NearLimit, by month and recipient.
	NearLimitGroups []NearLimitGroup `json:"near_limit_groups,omitempty"`
	// ShortfallStages has the earlier states of the Shortfalls that deepened.
	ShortfallStages []ShortfallStage `json:"shortfall_stages,omitempty"`
	// Explainable lists the findings that the treasurer can resolve with an explanation, including
	// those that already have one.
	Explainable []ExplainableFinding `json:"explainable,omitempty"`

	// Entries has the date, amount and public text of the entries that findings name, by reference.
	Entries map[string]string `json:"entries,omitempty"`
	// EntryDates has the dates of the same entries.
	EntryDates map[string]book.Date `json:"entry_dates,omitempty"`
	// Statements has the findings about imported bank statements. Only the treasurer's node knows them.
	Statements []string `json:"statements,omitempty"`
	// NotChecked lists the questions that the imported statements leave open. They are not findings.
	NotChecked []string `json:"not_checked,omitempty"`
	// Warnings has all findings as text, in the answers of "book check" and the HTTP API.
	Warnings []string `json:"warnings,omitempty"`
}

// BookBreach is an overdraft or a violation of a fund's terms.
type BookBreach struct {
	Ref     string          `json:"ref"`
	Kind    book.BreachKind `json:"kind"`
	Account string          `json:"account,omitempty"` // the overdrawn account
	Fund    string          `json:"fund"`
	Text    string          `json:"text"` // human-readable description

	// ByEntryOrder marks an overdraft that follows from the order of the log. It is no finding:
	// [BookCheck] has the shortfalls by date instead.
	ByEntryOrder bool `json:"by_entry_order,omitempty"`
	// Corrected marks a breach that has been undone, as by a reversal or a full refund. It keeps its verdict, but is no finding.
	Corrected bool `json:"corrected,omitempty"`
	// Date is the date of the entry, or the first day of the budget. It is set only in a
	// [BookCheck].
	Date book.Date `json:"date,omitempty"`
	// Until is the budget's last day, if a budget caused the breach.
	Until book.Date `json:"until,omitempty"`
}

// BookAssertion is a balance assertion: an account's balance according to an outside source, such
// as a bank.
type BookAssertion struct {
	Account   string     `json:"account"`
	Date      book.Date  `json:"date"`
	Asset     book.Asset `json:"asset"`
	Asserted  string     `json:"asserted"`
	Off       string     `json:"off,omitempty"`       // asserted minus booked balance; "" if they agree
	Explained string     `json:"explained,omitempty"` // reference of a correction that accounts for the difference
	// Superseded reports that a newer assertion for the same account and day counts instead.
	Superseded bool `json:"superseded,omitempty"`

	// Off and Explained compare the balance with the book as it was at the time. The following
	// fields compare it with today's book, by clearing date. The pointers keep the type comparable.
	State      string            `json:"state,omitempty"`      // agrees, differs or changed
	Difference string            `json:"difference,omitempty"` // asserted minus cleared balance
	Uncleared  *[]UnclearedEntry `json:"uncleared,omitempty"`
	// ChangedBy has the references of the entries that changed the balance.
	ChangedBy *[]string `json:"changed_by,omitempty"`
}
