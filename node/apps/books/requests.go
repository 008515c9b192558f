package books

import (
	"encoding/json"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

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
	// SetAside takes an unused approval off the treasurer's list. The approval stays valid in the ledger.
	SetAside *NewRejection `json:"set_aside,omitempty"`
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
	// Allocate confirms or changes the debts that a payment settles.
	Allocate *NewAllocation `json:"allocate,omitempty"`
	// Adopted takes a gift of an earlier network out of the inbox, because the book holds it already.
	Adopted *NewAdoption `json:"adopted,omitempty"`
	// Explain ends a finding that no correction can undo.
	Explain *NewExplanation `json:"explain,omitempty"`
	// Organisation sets the legal name and registration number for reports and letters.
	Organisation *book.Organisation `json:"organisation,omitempty"`
	// Correct reverses a transaction and books the right one, which takes two records.
	Correct *NewCorrection `json:"correct,omitempty"`
	// Opening states an opening balance, or confirms its correction, which can take several records.
	Opening *NewOpening `json:"opening,omitempty"`

	// Forward names the book of an earlier network that this book continues. Compared records that
	// another party has verified the opening balances. [Forwarding] writes both.
	Forward  *BookForward `json:"forward,omitempty"`
	Compared bool         `json:"compared,omitempty"`

	// Batch holds up to [MaxBatch] records for the book named in Book. All are validated in order
	// before any is written. A dry run reports the outcome of each. Otherwise the first refusal is
	// returned as the error, and nothing is written.
	Batch []BookAct `json:"batch,omitempty"`

	prepared *preparedBody  // set for the parts of a correction, and for a book that is carried
	approved *book.Proposed // the proposal whose approval Post uses, although Post does not name it
}

// MaxBatch is the maximum number of records in a batch. It is also the maximum number of lines in a
// bank statement.
const MaxBatch = 100_000

// kind returns the record kind that the act writes.
func (a *BookAct) kind() string {
	switch {
	case a.prepared != nil:
		return book.KindOf(a.prepared.body)
	case a.Reject != nil:
		return book.KindRejection
	case a.Template != nil || a.Plan != nil || a.Rate != nil || a.Booking != nil || a.Cancel != "" || a.Forward != nil || a.Compared || a.Attach != nil ||
		a.YearStart != "" || a.Cite != nil || a.Payout != nil || a.Organisation != nil || a.Clear != nil || a.Allocate != nil ||
		a.Adopted != nil || a.Explain != nil || a.SetAside != nil:
		return book.KindNote
	}
	return book.Kind
}

// NewRejection rejects a proposal, or sets its approval aside.
type NewRejection struct {
	Proposal string `json:"proposal"`
	Reason   string `json:"reason,omitempty"` // permanently public
}

// NewBook describes a book to create, with this node as its writer.
type NewBook struct {
	Title    string   `json:"title"`
	Trustees []string `json:"trustees,omitempty"` // peer IDs or party names
	// Approver is a peer ID or a party name.
	Approver string   `json:"approver,omitempty"`
	Above    []string `json:"above,omitempty"` // amounts with their assets, such as 500.00 USD/2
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
	// Payout has the same meaning as [NewPayout.Days]. If it is empty, only a fund for Zakat makes
	// a promise.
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
	Settles  string    `json:"settles,omitempty"` // reference of the transaction that created the debt being paid, or "none"
	// SameAs answers the refusal of an entry that may be the same money as something in the book. It has the
	// references of the entries or debts that it is, separated by commas, or "none".
	SameAs string `json:"same_as,omitempty"`
	// Holder is [HolderGives] or [HolderGets] for a resource. The holder's side of the posting
	// cannot be the pool.
	Holder string `json:"holder,omitempty"`
	Motion string `json:"motion,omitempty"` // as in a [NewCitation]

	// Named publishes the name of the donor or recipient for good. Without it, the HTTP API moves
	// a name to the vault.
	Named bool `json:"named,omitempty"`
	// Names or private IDs of people, and commitments to private data and documents.
	Donor     string        `json:"donor,omitempty"`
	Recipient string        `json:"recipient,omitempty"`
	Commits   []ledger.Hash `json:"commits,omitempty"`
}

// NewPromise describes a pledge, or a commitment if it names an account. An omitted field is filled
// in if there is only one possible value.
type NewPromise struct {
	Amount string `json:"amount"`
	// Asset is set only for a pledge.
	Asset string `json:"asset,omitempty"`
	// Account is set only for a commitment.
	Account string `json:"account,omitempty"`
	Fund    string `json:"fund,omitempty"`
	Due     string `json:"due,omitempty"`

	Named bool `json:"named,omitempty"` // as in a [NewTransaction]
	// Donor is a pledge's donor, in the same form as in a [NewTransaction].
	Donor   string        `json:"donor,omitempty"`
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
	DryRun   bool             `json:"dry_run,omitempty"`
	Book     BookName         `json:"book"`
	Action   book.Action      `json:"action"`
	ID       record.ContentID `json:"id"` // the record's content ID; a dry run's differs from the final one
	Ref      string           `json:"ref,omitempty"`
	What     string           `json:"what,omitempty"` // human-readable description of the record
	Payload  json.RawMessage  `json:"payload"`
	Balances []BalanceChange  `json:"balances"` // the balances that change
	Warnings []string         `json:"warnings"`
	// Each of the Breaches is also mentioned in Warnings.
	Breaches []BookBreach       `json:"breaches,omitempty"`
	MustCite []records.Place    `json:"must_cite"`       // entries in other logs that the new entry must cite
	Put      *records.PutResult `json:"put,omitempty"`   // nil if nothing was written
	Batch    []BatchedAct       `json:"batch,omitempty"` // the result of each record of a batch; apart from Book, the other fields are then empty

	// ToDo has the task that deals with a warning, by the warning's text. Most warnings have none.
	ToDo map[string]*problem.ToDo `json:"to_do,omitempty"`
	// Shortfalls lists the shortfalls that a batch would cause or deepen. Only a dry run has them.
	Shortfalls []Shortfall `json:"shortfalls,omitempty"`
	// Opening is the change that a [NewOpening] makes, or nil if the entries stay as they are.
	Opening *OpeningCorrection `json:"opening,omitempty"`
	// MayBe is as in the [BookIncoming] that the record accepts.
	MayBe string `json:"may_be,omitempty"`
	// Reconciliations has the bank reconciliations for the last day of a period that is being
	// closed.
	Reconciliations []BankReconciliation `json:"reconciliations,omitempty"`
}

// BatchedAct is the result, or predicted result, of one record in a batch.
type BatchedAct struct {
	ID       record.ContentID      `json:"id"`
	Ref      string                `json:"ref,omitempty"`
	Balances []BalanceChange       `json:"balances,omitempty"` // the balances that change, given the preceding records
	Warnings []string              `json:"warnings,omitempty"`
	Breaches []BookBreach          `json:"breaches,omitempty"`
	MayBe    string                `json:"may_be,omitempty"`  // as in a [BookActed]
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
