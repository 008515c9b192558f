package books

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Kept returns the part of a gift that was neither refunded nor reversed.
func (t *BookTransaction) Kept(a book.Asset) string { return a.Text(t.KeptUnits(a)) }

// KeptUnits is like Kept but returns the amount in the asset's smallest units.
func (t *BookTransaction) KeptUnits(a book.Asset) (units int64) {
	if t.Reversed {
		return 0
	}
	for _, given := range t.Given {
		if given.Asset == a {
			units += given.Units
		}
	}
	for _, refunded := range t.Refunded {
		if refunded.Asset == a {
			units -= refunded.Units
		}
	}
	return units
}

// Reader queries the books in a ledger.
//
// Books, accounts and funds are identified by label or by a prefix of their content ID. Amounts are
// returned as decimal text with the asset's number of decimal places, and also as integers in the
// asset's smallest units. Floating point is never used. Refusals are [*problem.RefusedError]. Slow
// calls report their progress.
type Reader interface {
	// List returns all books in the ledger, oldest first.
	List(ctx context.Context, _ ListBooks, p problem.Progress) ([]ListedBook, error)
	// Balance returns the balance of each account of a book, per fund.
	Balance(ctx context.Context, q BookQuestion, p problem.Progress) (*BookBalance, error)
	// Statement lists the postings to an account or a fund.
	Statement(ctx context.Context, q StatementQuestion, p problem.Progress) (*BookStatement, error)
	// Report summarises a period.
	Report(ctx context.Context, q ReportQuestion, p problem.Progress) (*BookReport, error)
	// Journal streams a book as an hledger journal.
	Journal(ctx context.Context, q BookQuestion, p problem.Progress, each func(part string) error) error
	// Export streams a book in a format for other programs.
	Export(ctx context.Context, q ExportQuestion, p problem.Progress, each func(part string) error) error
	// Trace reports what a gift was spent on, or which gifts funded a payment.
	Trace(ctx context.Context, q TraceQuestion, p problem.Progress) (*BookTrace, error)
	// Transactions lists transactions in log order.
	Transactions(ctx context.Context, q TransactionsQuestion, p problem.Progress, each func(*BookTransaction) error) error
	// Inbox lists the items waiting for the book's writer to accept them: payments from other
	// books, and gifts recorded by original-protocol clients.
	Inbox(ctx context.Context, q BookQuestion, p problem.Progress) ([]BookIncoming, error)
	// Check returns the items in a book that need review.
	Check(ctx context.Context, q BookQuestion, p problem.Progress) (*BookCheck, error)
}

// Books queries all books and writes to those that this node owns. A refused act writes nothing.
type Books interface {
	Reader
	// Act writes a record, or a batch of records, to a book.
	Act(ctx context.Context, a BookAct, p problem.Progress) (*BookActed, error)
}

// ListBooks is the request to list all books.
type ListBooks struct {
	// Earlier adds the books from before the parties changed that have not been continued.
	Earlier bool `json:"earlier,omitempty"`
}

// BookName identifies a book.
type BookName struct {
	ID     record.ContentID `json:"book"`
	Title  string           `json:"title"`
	Writer ledger.Origin    `json:"writer"`

	// The organisation's legal name and registration number, if they were set. Lists omit them.
	LegalName    string `json:"legal_name,omitempty"`
	Registration string `json:"registration,omitempty"`
}

// Short returns the prefix of the book's ID that is shown to users.
func (b BookName) Short() string { return b.ID.String()[:records.ShortVoter] }

// See returns a hint that refers the user to a view of the book, such as its balance.
func (b BookName) See(what string) string {
	return fmt.Sprintf("see the %s of the book %s", what, b.Short())
}

// ListedBook summarises a book in a list.
type ListedBook struct {
	BookName
	Party        string `json:"party,omitempty"` // the writer's name in the genesis document
	Own          bool   `json:"own"`             // this node is the writer
	Official     bool   `json:"official"`        // the writer is a party in the genesis document
	Transactions int    `json:"transactions"`
	// Proposals lists the proposals that have not been booked, oldest first.
	Proposals []BookProposal `json:"proposals,omitempty"`
	Continued bool           `json:"continued,omitempty"` // the book has a successor
	Ended     ledger.Hash    `json:"ended,omitzero"`      // the book's network, if that has ended
	// StableID is the book's first ID, which stays the same when the parties change.
	StableID record.ContentID `json:"stable_id,omitzero"`
}

// BookProposal is a request for approval: either a transaction proposed by the book's writer, or
// another party's request to continue the book.
type BookProposal struct {
	ID        record.ContentID `json:"proposal"`
	Place     records.Place    `json:"place"`
	What      string           `json:"what"`           // human-readable
	Type      book.Type        `json:"type,omitempty"` // empty for a request to continue the book
	Moves     []BookMove       `json:"moves"`
	Category  string           `json:"category,omitempty"`
	Purpose   string           `json:"purpose,omitempty"`
	Recipient string           `json:"recipient,omitempty"` // as in a [BookTransaction]
	State     ProposalState    `json:"state"`
	Approvals int              `json:"approvals"`        // approvals received
	Needed    int              `json:"needed"`           // approvals required
	Reason    string           `json:"reason,omitempty"` // the approver's reason for rejecting it, if given
	Yours     bool             `json:"yours,omitempty"`  // this node's response is pending
	// Opening marks an item that is not a real proposal: it asks the trustees to verify the opening
	// balances brought forward from an earlier network.
	Opening bool `json:"opening,omitempty"`

	// Corrects is the reference of the entry that the proposal reverses or replaces.
	Corrects string         `json:"corrects,omitempty"`
	Commits  []ledger.Hash  `json:"commits,omitempty"`  // as in a [BookTransaction]
	Attached []ledger.Hash  `json:"attached,omitempty"` // likewise
	Motion   *book.Citation `json:"motion,omitempty"`   // likewise
}

// ProposalState is the approval state of a proposal.
type ProposalState string

// Proposal states. A proposal that has been booked is no longer listed.
const (
	ProposalWaits    ProposalState = "waits"
	ProposalApproved ProposalState = "approved"
	ProposalRejected ProposalState = "rejected"
)

// BookQuestion selects a book.
type BookQuestion struct {
	Book string `json:"book"`
	// Unjoined limits a book that spans a change of parties to the network in which it has this name or
	// ID. It then starts with the opening that was brought forward.
	Unjoined bool `json:"unjoined,omitempty"`
}

// BookBalance is the current state of a book: its accounts, funds and balances.
type BookBalance struct {
	BookName
	UpTo      records.Place      `json:"up_to"` // the latest entry that changed the book
	Rules     int                `json:"rules"` // version of the book's accounting rules
	Closed    book.Date          `json:"closed,omitempty"`
	YearStart book.YearStart     `json:"year_start,omitempty"` // the first day of the financial year, if it was set
	Before    []record.ContentID `json:"continues,omitempty"`  // the book's predecessors, nearest first
	After     []record.ContentID `json:"continued_by,omitempty"`
	Forward   *BookForward       `json:"forward,omitempty"`  // set if brought forward from an earlier network
	Ended     bool               `json:"ended,omitempty"`    // the book's network has ended
	EndedIn   ledger.Hash        `json:"ended_in,omitzero"`  // that network's ID
	Trustees  []ledger.Origin    `json:"trustees,omitempty"` // a majority of them can let another party continue the book
	Approver  *ledger.Origin     `json:"approver,omitempty"` // approves large payments
	Accounts  []BookAccount      `json:"accounts"`
	Balances  []FundBalance      `json:"balances"`
	Promises  []OpenPromise      `json:"promises"` // not yet fully settled
	Templates []BookTemplate     `json:"templates,omitempty"`
	Bookings  []Booked           `json:"bookings,omitempty"` // reservations of a resource
	Breaches  int                `json:"breaches"`           // number of overdrafts and violations of fund terms
	Held      []HeldAmount       `json:"held"`               // totals over all holding accounts
	Funds     []BookFund         `json:"funds"`

	// Aliases lists all IDs that the book, its accounts and its funds have had, by their current ID.
	// The first in each list is the stable ID. Those whose ID has never changed are omitted.
	Aliases map[record.ContentID][]record.ContentID `json:"aliases,omitempty"`

	Warnings []string `json:"warnings,omitempty"` // reasons to doubt the book, from its check
}

// BookAccount is an account with its balance.
type BookAccount struct {
	ID      record.ContentID `json:"id"`
	Label   string           `json:"label"`
	Class   book.Class       `json:"class"`
	Asset   book.Asset       `json:"asset"`
	Balance string           `json:"balance"`          // total over all funds
	Refuse  bool             `json:"refuse,omitempty"` // refuse overdrafts
	Income  book.Earning     `json:"income,omitempty"` // income type of an income account; empty for gifts
	Retired bool             `json:"retired,omitempty"`
}

// HeldAmount is the total of one asset in holding accounts.
type HeldAmount struct {
	Asset     book.Asset `json:"asset"`
	Balance   string     `json:"balance"`
	Available string     `json:"available"`
}

// BookFund is a fund with its balances in the holding accounts.
type BookFund struct {
	ID         record.ContentID `json:"id"`
	Label      string           `json:"label"`
	Purpose    string           `json:"purpose,omitempty"`
	Restricted bool             `json:"restricted,omitempty"`
	Retired    bool             `json:"retired,omitempty"`
	Terms      *BookTerms       `json:"terms,omitempty"`
	Held       []HeldAmount     `json:"held"`
	Payout     int              `json:"payout,omitempty"` // it promises to pay money out within this many days
}

// BookTerms are the restrictions that spending from a fund is checked against.
type BookTerms struct {
	Categories     []string       `json:"categories,omitempty"`
	Purposes       []string       `json:"purposes,omitempty"`
	Budget         []AssetBalance `json:"budget,omitempty"`
	Administration string         `json:"administration,omitempty"` // the spending category that Cap limits
	Cap            string         `json:"cap,omitempty"`            // maximum fraction of the fund's income, such as 1/8
}

// OpenPromise is a pledge or commitment that is not fully settled.
type OpenPromise struct {
	ID      record.ContentID `json:"promise"`
	Account string           `json:"account,omitempty"` // commitments only
	Fund    string           `json:"fund"`
	Asset   book.Asset       `json:"asset"`
	Open    string           `json:"open"`
	Due     book.Date        `json:"due,omitempty"`
	Donor   string           `json:"donor,omitempty"` // of a pledge; as in a [BookTransaction]
}

// BookIncoming is an inbox item: a payment or gift waiting for the book's writer to accept it.
type BookIncoming struct {
	records.Place
	Kind string         `json:"kind"` // "book" or "charity"
	From string         `json:"from,omitempty"`
	Paid []AssetBalance `json:"paid"` // payments only
	// Amount is a gift's amount as its client recorded it. It is empty unless that is an integer or
	// an exact decimal.
	Amount   string `json:"amount,omitempty"`
	Currency string `json:"currency,omitempty"`
	Backed   bool   `json:"backed"` // ready to be accepted
}

// BookCheck lists the items in a book that need review.
type BookCheck struct {
	BookName
	UpTo       records.Place   `json:"up_to"`
	Breaches   []BookBreach    `json:"breaches"`
	Assertions []BookAssertion `json:"assertions"`        // balances reported by outside sources
	Doubtful   []string        `json:"doubtful"`          // references of transactions that accept payments which are no longer valid
	NearLimit  []string        `json:"near_limit"`        // descriptions of payments just below the approval threshold, per recipient
	Proposals  []string        `json:"proposals"`         // descriptions of pending proposals
	Proposed   []BookProposal  `json:"proposed"`          // the same proposals, structured
	Successors []string        `json:"successors"`        // books that continue this one; more than one is an alarm
	Motions    []CitedMotion   `json:"motions,omitempty"` // the motions that payments, proposals and budgets cite
	Overdue    []OverdueMoney  `json:"overdue,omitempty"` // money that funds hold for longer than they promised
	Frozen     []ledger.Origin `json:"frozen,omitempty"`  // the writer and cosigners, if there is evidence against them
	Opening    []string        `json:"opening,omitempty"` // differences from the book of an earlier network
	Parties    ledger.Parties  `json:"parties,omitempty"`

	Shortfalls []Shortfall      `json:"shortfalls,omitempty"` // by date
	Stale      []UnclearedEntry `json:"stale,omitempty"`      // entries that should have cleared by now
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

	// Off and Explained compare the balance with the book as it was at the time. These fields compare it
	// with today's book, by clearing date. The pointers keep the type comparable.
	State      string            `json:"state,omitempty"`      // agrees, differs or changed
	Difference string            `json:"difference,omitempty"` // asserted minus cleared balance
	Uncleared  *[]UnclearedEntry `json:"uncleared,omitempty"`
	ChangedBy  *[]string         `json:"changed_by,omitempty"` // references
}

// FundBalance is an account's balance for one fund.
type FundBalance struct {
	Account   string     `json:"account"`
	Class     book.Class `json:"class"`
	Fund      string     `json:"fund"`
	Asset     book.Asset `json:"asset"`
	Balance   string     `json:"balance"`
	Available string     `json:"available"`
}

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
	// Basis is that of an [AnnualReport]: [CashBasis], or by default [AccrualBasis].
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
}

// BookStatement lists the postings to an account, or to the holding accounts of a fund.
type BookStatement struct {
	BookName
	Days
	UpTo    records.Place     `json:"up_to"`
	OfID    record.ContentID  `json:"of_id"`   // the account or fund
	Of      string            `json:"of"`      // its label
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

// AssetBalance is an amount of an asset.
type AssetBalance struct {
	Asset   book.Asset `json:"asset"`
	Balance string     `json:"balance"`
	Units   int64      `json:"units"`
}

// BalanceOf returns the AssetBalance for an amount in the asset's smallest units.
func BalanceOf(a book.Asset, units int64) AssetBalance { return AssetBalance{a, a.Text(units), units} }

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

	ByEntryOrder bool `json:"by_entry_order,omitempty"` // as in a [BookBreach], for all of its breaches
}

// TransactionsQuestion requests the transactions of a book.
type TransactionsQuestion struct {
	BookQuestion
	// People filters by donor or recipient, as stored in the ledger: a private ID or a public name.
	// If it is empty, all transactions are returned.
	People []string `json:"people,omitempty"`
	Newest int      `json:"newest,omitempty"` // limit to the latest n transactions; 0 means all
	Traced bool     `json:"traced,omitempty"` // also fill in Used and Left of each transaction
}

// BookTransaction is a valid transaction of a book.
type BookTransaction struct {
	// Ended is the network that holds the transaction, if the parties have changed since.
	Ended     ledger.Hash      `json:"ended,omitzero"`
	ID        record.ContentID `json:"id"`
	Place     records.Place    `json:"place"`
	Ref       string           `json:"ref"`
	Date      book.Date        `json:"date"`
	Type      book.Type        `json:"type"`
	Income    book.Earning     `json:"income,omitempty"`  // income type, for a donation that is not a gift
	Moves     []BookMove       `json:"moves"`             // the postings; empty for a correction
	Target    string           `json:"target,omitempty"`  // reference of the transaction that it refunds or corrects
	Settles   string           `json:"settles,omitempty"` // reference of the transaction that created the debt being paid
	Category  string           `json:"category,omitempty"`
	Purpose   string           `json:"purpose,omitempty"`
	Donor     string           `json:"donor,omitempty"`
	Recipient string           `json:"recipient,omitempty"`
	Commits   []ledger.Hash    `json:"commits,omitempty"`
	Reversed  bool             `json:"reversed,omitempty"`
	Given     []AssetBalance   `json:"given,omitempty"` // gifts only
	Refunded  []AssetBalance   `json:"refunded,omitempty"`
	Used      []BookPart       `json:"used,omitempty"` // as in a [BookTrace], if requested
	Left      []BookPart       `json:"left,omitempty"` // likewise

	// Attached are the commitments to its receipts, including those of its proposal and of the
	// transactions that it replaces.
	Attached []ledger.Hash `json:"attached,omitempty"`
	// Replaces are the references of its earlier, corrected versions, newest first.
	Replaces []string `json:"replaces,omitempty"`
	// Happened is the date on which the money moved, if a closed period forced a later Date.
	Happened book.Date `json:"happened,omitempty"`
	// Cleared has the clearing dates that were noted for it, by account. An empty date means that it
	// has not cleared.
	Cleared map[record.ContentID]book.Date `json:"cleared,omitempty"`
	// Motion is the vote that a payment cites. [BookCheck] says whether it holds.
	Motion *book.Citation `json:"motion,omitempty"`
	Payout *PayoutStatus  `json:"payout,omitempty"` // as in a [BookTrace], if requested
}

// Day returns the date on which the money moved. Donors' statements and tax claims use it, whereas
// the accounts use Date.
func (t *BookTransaction) Day() book.Date { return cmp.Or(t.Happened, t.Date) }

// BookMove is a double-entry posting: an amount moved from one account to another.
type BookMove struct {
	From   string     `json:"from"`
	To     string     `json:"to"`
	Fund   string     `json:"fund"`
	Asset  book.Asset `json:"asset"`
	Amount string     `json:"amount"`
	Units  int64      `json:"units"`
}

// TraceQuestion selects a transaction by its reference.
type TraceQuestion struct {
	BookQuestion
	Ref string `json:"ref"`
}

// BookTrace shows where a transaction's money went, or where it came from.
type BookTrace struct {
	BookName
	UpTo   records.Place `json:"up_to"` // a later correction can change the allocation
	Ref    string        `json:"ref"`
	Used   []BookPart    `json:"used"`             // the payments that it funded
	Taken  []BookPart    `json:"taken"`            // the receipts that funded it
	Left   []BookPart    `json:"left"`             // the unspent remainder, by fund
	Undone string        `json:"undone,omitempty"` // why there is no trace: it was corrected, or is a correction
	Payout *PayoutStatus `json:"payout,omitempty"` // for money that is used up, or has a deadline

	Warnings []string `json:"warnings,omitempty"` // reasons to doubt the book, from its check
}

// BookPart is a slice of a traced amount.
type BookPart struct {
	// These fields describe the other transaction. Ref is empty if the slice is unspent or not yet
	// covered.
	Ref      string         `json:"ref,omitempty"`
	Date     book.Date      `json:"date,omitempty"`
	Type     book.Type      `json:"type,omitempty"`
	Category string         `json:"category,omitempty"`
	Purpose  string         `json:"purpose,omitempty"`
	Motion   *book.Citation `json:"motion,omitempty"`

	Fund   string     `json:"fund"`
	Asset  book.Asset `json:"asset"`
	Amount string     `json:"amount"`
	Units  int64      `json:"units"`
	Moved  bool       `json:"moved,omitempty"` // moved to another fund rather than spent
}

// BookAct is a request to write one record. Exactly one of the action fields is set.
type BookAct struct {
	Book   string `json:"book,omitempty"` // required unless the act creates a book
	DryRun bool   `json:"dry_run,omitempty"`
	// Header is the header of the record to write; see [record.Make]. If it is nil, one is
	// generated. It acts as an idempotency key: a request repeated with the same header is written
	// only once.
	Header *uuid.UUID `json:"header,omitempty"`

	Create  *NewBook        `json:"create,omitempty"`
	Account *NewAccount     `json:"account,omitempty"`
	Fund    *NewFund        `json:"fund,omitempty"`
	Post    *NewTransaction `json:"post,omitempty"`
	Propose *NewTransaction `json:"propose,omitempty"`
	Approve string          `json:"approve,omitempty"` // the proposal to approve
	Reject  *NewRejection   `json:"reject,omitempty"`
	// Continue takes over a book that another node has written so far.
	Continue  *Continuing   `json:"continue,omitempty"`
	Upgrade   bool          `json:"upgrade,omitempty"` // continue the book under the newest rules
	Pledge    *NewPromise   `json:"pledge,omitempty"`
	Commit    *NewPromise   `json:"commit,omitempty"`
	Release   string        `json:"release,omitempty"` // the promise to release
	Rename    *NewLabel     `json:"rename,omitempty"`
	Retire    string        `json:"retire,omitempty"` // the account or fund to retire
	Assert    *NewAssertion `json:"assert,omitempty"`
	Template  *NewTemplate  `json:"template,omitempty"`
	Plan      *NewPlan      `json:"plan,omitempty"`
	Rate      *NewRate      `json:"rate,omitempty"`
	Booking   *NewBooking   `json:"booking,omitempty"`
	Cancel    string        `json:"cancel,omitempty"`     // the booking to cancel
	Close     string        `json:"close,omitempty"`      // the last day of the period to close
	YearStart string        `json:"year_start,omitempty"` // the first day of the financial year, as MM-DD or a date

	Cite   *NewCitation   `json:"cite,omitempty"`
	Payout *NewPayout     `json:"payout,omitempty"`
	Attach *NewAttachment `json:"attach,omitempty"`
	Clear  *NewClearing   `json:"clear,omitempty"`
	// Organisation sets the legal name and registration number for reports and letters.
	Organisation *book.Organisation `json:"organisation,omitempty"`
	// Correct reverses a transaction and books the right one, which takes two records.
	Correct *NewCorrection `json:"correct,omitempty"`

	// Forward names the book of an earlier network that this book continues. Compared records that
	// another party has verified the opening balances. [Forwarding] writes both.
	Forward  *BookForward `json:"forward,omitempty"`
	Compared bool         `json:"compared,omitempty"`

	// Batch holds up to [MaxBatch] records for the book named in Book. All are validated in order
	// before any is written. A dry run reports the outcome of each. Otherwise the first refusal is
	// returned as the error, and nothing is written.
	Batch []BookAct `json:"batch,omitempty"`

	prepared *preparedBody // set for the parts of a correction, and for a book that is carried
}

// MaxBatch is the maximum number of records in a batch. It is also the maximum number of lines in a
// bank statement.
const MaxBatch = 100_000

// kind returns the record kind that the act writes.
func (a *BookAct) kind() string {
	switch {
	case a.Reject != nil:
		return book.KindRejection
	case a.Template != nil || a.Plan != nil || a.Rate != nil || a.Booking != nil || a.Cancel != "" || a.Forward != nil || a.Compared || a.Attach != nil ||
		a.YearStart != "" || a.Cite != nil || a.Payout != nil || a.Organisation != nil || a.Clear != nil:
		return book.KindNote
	}
	return book.Kind
}

// NewRejection rejects a proposal.
type NewRejection struct {
	Proposal string `json:"proposal"`
	Reason   string `json:"reason,omitempty"` // permanently public
}

// NewBook describes a book to create, with this node as its writer.
type NewBook struct {
	Title    string   `json:"title"`
	Trustees []string `json:"trustees,omitempty"` // peer IDs or party names
	Approver string   `json:"approver,omitempty"` // likewise
	Above    []string `json:"above,omitempty"`    // amounts with their assets, such as 500.00 USD/2
}

// NewAccount describes an account to create.
type NewAccount struct {
	Label  string `json:"label"`
	Class  string `json:"class"`
	Asset  string `json:"asset"`
	Refuse bool   `json:"refuse,omitempty"` // refuse overdrafts
	Income string `json:"income,omitempty"` // one of [book.Earnings], for an income account that is not for gifts
}

// NewFund describes a fund to create.
type NewFund struct {
	Label      string `json:"label"`
	Purpose    string `json:"purpose,omitempty"`
	Restricted bool   `json:"restricted,omitempty"`
	// Restrictions on spending. An empty field imposes none.
	Categories     []string `json:"categories,omitempty"`
	Purposes       []string `json:"purposes,omitempty"`
	Budget         []string `json:"budget,omitempty"`         // amounts with their assets, such as 500.00 USD/2
	Administration string   `json:"administration,omitempty"` // the spending category that Cap limits
	Cap            string   `json:"cap,omitempty"`            // maximum fraction of the fund's income, such as 1/8
	// Payout is as Days in a [NewPayout]. If it is empty, only a fund for Zakat makes a promise.
	Payout string `json:"payout,omitempty"`
}

// NewTransaction describes a transaction to post: one or more postings, a correction, a transfer
// between funds or a currency exchange. An omitted field is filled in if there is only one possible
// value.
type NewTransaction struct {
	Type     string `json:"type,omitempty"`   // inferred when settling a promise
	Ref      string `json:"ref,omitempty"`    // default: the next number
	Date     string `json:"date,omitempty"`   // default: today
	Amount   string `json:"amount,omitempty"` // default for a refund: the full amount
	Units    int64  `json:"units,omitempty"`  // the amount in the asset's smallest units, as an alternative to Amount
	From     string `json:"from,omitempty"`
	To       string `json:"to,omitempty"`
	Fund     string `json:"fund,omitempty"`
	Target   string `json:"target,omitempty"` // reference of the transaction to refund or correct
	Category string `json:"category,omitempty"`
	Purpose  string `json:"purpose,omitempty"`
	ToFund   string `json:"to_fund,omitempty"`  // destination of a transfer between funds
	Gets     string `json:"gets,omitempty"`     // the amount received in an exchange
	Promise  string `json:"promise,omitempty"`  // the pledge or commitment that it settles
	Pays     string `json:"pays,omitempty"`     // the book that it pays into
	Source   string `json:"source,omitempty"`   // the place of the inbox item that it accepts
	Proposal string `json:"proposal,omitempty"` // the approved proposal that it books
	Earned   bool   `json:"earned,omitempty"`   // earned income rather than a gift
	Debt     string `json:"debt,omitempty"`     // a debt operation such as [DebtBill], instead of Type
	// Parts lists the postings, if there are several. If Template names one of the book's
	// templates, Parts overrides its amounts.
	Parts    []NewPart `json:"parts,omitempty"`
	Template string    `json:"template,omitempty"`
	Settles  string    `json:"settles,omitempty"` // reference of the transaction that created the debt being paid
	Holder   string    `json:"holder,omitempty"`  // for a resource: [HolderGives] or [HolderGets]; that side cannot be the pool
	Motion   string    `json:"motion,omitempty"`  // as in a [NewCitation]

	// Named publishes the name of the donor or recipient for good. Without it, the HTTP API moves
	// a name to the vault. The Go library always publishes it.
	Named bool `json:"named,omitempty"`
	// Names or private IDs of people, and commitments to private data and documents.
	Donor     string        `json:"donor,omitempty"`
	Recipient string        `json:"recipient,omitempty"`
	Commits   []ledger.Hash `json:"commits,omitempty"`
}

// NewPromise describes a pledge, or a commitment if it names an account. An omitted field is filled
// in if there is only one possible value.
type NewPromise struct {
	Amount  string `json:"amount"`
	Asset   string `json:"asset,omitempty"`   // pledges only
	Account string `json:"account,omitempty"` // commitments only
	Fund    string `json:"fund,omitempty"`
	Due     string `json:"due,omitempty"`

	Named   bool          `json:"named,omitempty"` // as in a [NewTransaction]
	Donor   string        `json:"donor,omitempty"` // pledges only; as in a [NewTransaction]
	Commits []ledger.Hash `json:"commits,omitempty"`
}

// NewLabel renames an account or a fund.
type NewLabel struct {
	Of     string `json:"of"`
	Label  string `json:"label"`
	Income string `json:"income,omitempty"` // as in a [NewAccount]; existing entries are not affected
}

// NewAssertion is an account's balance at the end of a day according to an outside source.
type NewAssertion struct {
	Account string `json:"account"`
	Date    string `json:"date"`
	Amount  string `json:"amount"` // negative if overdrawn
}

// BookActed is the result of an act, or its predicted result in a dry run.
type BookActed struct {
	DryRun   bool               `json:"dry_run,omitempty"`
	Book     BookName           `json:"book"`
	Action   book.Action        `json:"action"`
	ID       record.ContentID   `json:"id"` // the record's content ID; a dry run's differs from the final one
	Ref      string             `json:"ref,omitempty"`
	What     string             `json:"what,omitempty"` // human-readable description of the record
	Payload  json.RawMessage    `json:"payload"`
	Balances []BalanceChange    `json:"balances"` // the balances that change
	Warnings []string           `json:"warnings"`
	Breaches []BookBreach       `json:"breaches,omitempty"` // also mentioned in Warnings
	MustCite []records.Place    `json:"must_cite"`          // entries in other logs that the new entry must cite
	Put      *records.PutResult `json:"put,omitempty"`      // nil if nothing was written
	Batch    []BatchedAct       `json:"batch,omitempty"`    // the result of each record of a batch; apart from Book, the other fields are then empty

	// Shortfalls are those that a batch would cause or deepen. Only a dry run has them.
	Shortfalls []Shortfall `json:"shortfalls,omitempty"`
}

// BatchedAct is the result, or predicted result, of one record in a batch.
type BatchedAct struct {
	ID       record.ContentID      `json:"id"`
	Ref      string                `json:"ref,omitempty"`
	Balances []BalanceChange       `json:"balances,omitempty"` // the balances that change, given the preceding records
	Warnings []string              `json:"warnings,omitempty"`
	Breaches []BookBreach          `json:"breaches,omitempty"`
	Refused  *problem.RefusedError `json:"refused,omitempty"` // why the book refuses the record
	Put      *records.PutResult    `json:"put,omitempty"`     // nil if it was not written
}

// BalanceChange is a balance before and after a record.
type BalanceChange struct {
	Account string     `json:"account"`
	Fund    string     `json:"fund"`
	Asset   book.Asset `json:"asset"`
	Before  string     `json:"before"`
	After   string     `json:"after"`
	Units   int64      `json:"units"` // the increase, in the asset's smallest units
}
