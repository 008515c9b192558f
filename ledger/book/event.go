package book

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// Kind is the record kind of book events.
const Kind = "book"

// KindCharity is the record kind of gifts recorded by original clients. They belong to no book
// until a writer adopts them.
const KindCharity = "charity"

// KindRejection is the record kind with which an approver rejects a proposal. It is a separate kind
// because no verdict or balance depends on it.
const KindRejection = "book-rejection"

// Action is the operation that a book record performs.
type Action string

// The actions, each with the type of its Event.Body.
const (
	ActionCreate  Action = "create"       // *Definition
	ActionAccount Action = "account"      // *Account
	ActionFund    Action = "fund"         // *Fund
	ActionRename  Action = "rename"       // *Rename
	ActionRetire  Action = "retire"       // *Retire
	ActionPost    Action = "post"         // *Transaction
	ActionPledge  Action = "pledge"       // *Promise
	ActionCommit  Action = "commit"       // *Promise
	ActionRelease Action = "release"      // *Release
	ActionPropose Action = "propose"      // *Proposal
	ActionApprove Action = "approve"      // *Approval
	ActionReject  Action = "reject"       // *Rejection, in a record of [KindRejection]
	ActionAssert  Action = "assert"       // *Assertion
	ActionClose   Action = "close-period" // *Close
)

// Event is a decoded book record.
type Event struct {
	Kind      string
	Action    Action
	Content   record.ContentID
	Malformed string           // why the record is malformed, independent of the ledger; "" if it is not
	Book      record.ContentID // the book it refers to, or zero
	// Body holds the action's arguments, or nil if the record is malformed. For a gift of kind
	// charity it is an *Unbooked.
	Body any
}

// Definition creates a book.
type Definition struct {
	Writer   ledger.Origin
	Title    string
	Trustees []ledger.Origin // a majority of them can let another writer take over the book
	Approver ledger.Origin   // zero if there is none
	Above    []Amount        // approval thresholds: larger outflows from the holding accounts need an approval
	// Continues is the content ID of the writer's proposal to take over another book, and Approvals
	// are the trustees' approvals of it. Both are empty for a book that starts from scratch.
	Continues *record.ContentID
	Approvals []record.ContentID
	// Rules is the book's rule version; 0 means [RulesVersion].
	Rules int
	// Renews is an earlier book of the same writer that this one continues under newer rules, or
	// nil.
	Renews *record.ContentID
}

// Asset is a currency or commodity with its number of decimal places, such as USD/2 or rice-kg/0.
type Asset string

// Places returns the number of decimal places, 0 to 9.
func (a Asset) Places() int { return int(a[len(a)-1] - '0') }

// ParseAsset parses an asset: a name of 1 to [MaxAsset] letters, digits and hyphens, then a slash
// and a digit (rule B1).
func ParseAsset(text string) (Asset, error) {
	name, places, ok := strings.Cut(text, "/")
	plain := func(r rune) bool {
		return (r >= 'a' && r <= 'z') || (r >= 'A' && r <= 'Z') || (r >= '0' && r <= '9') || r == '-'
	}
	if !ok || name == "" || len(name) > MaxAsset || strings.ContainsFunc(name, func(r rune) bool { return !plain(r) }) ||
		len(places) != 1 || places[0] < '0' || places[0] > '9' {
		return "", fmt.Errorf("%q is not an asset: want a name and its decimal places, such as USD/2 or rice-kg/0", record.Shorten(text))
	}
	return Asset(text), nil
}

// Amount is a quantity of an asset, in its smallest unit.
type Amount struct {
	Asset Asset `json:"asset"`
	Units int64 `json:"units"`
}

// Class is an account's type. A holding account is an asset account, such as cash or a bank
// account, and a spending account is an expense account.
type Class string

// Account classes. Holding, spending and receivable accounts normally have a positive (debit)
// balance, the others a negative (credit) balance.
const (
	Holding  Class = "holding"
	Income   Class = "income"
	Spending Class = "spending"
	Payable  Class = "payable"
	Equity   Class = "equity"

	// Debts, only in books of [OwedRulesVersion].
	Liability  Class = "liability"  // owed to others: loans, deposits, grants in advance, tax withheld, unpaid bills
	Receivable Class = "receivable" // owed by others: invoices, loans given
)

// Owed reports whether the class tracks debts, owed to or by others.
func (c Class) Owed() bool { return c == Payable || c.needsOwedRules() }

// needsOwedRules reports whether the class requires [OwedRulesVersion].
func (c Class) needsOwedRules() bool { return c == Liability || c == Receivable }

// Account is an account in the book's chart of accounts. It holds a single asset.
type Account struct {
	Label  string
	Class  Class
	Asset  Asset
	Limit  Limit                      // for a holding account; applies to each fund separately
	Except map[record.ContentID]Limit // per-fund overrides of Limit
	// Income is an income account's type of income, or "" for gifts. It affects reports but not
	// verdicts.
	Income Earning
}

// Earning is a type of income other than gifts.
type Earning string

// Types of income.
const (
	Sales       Earning = "sales"
	Fees        Earning = "fees"     // membership, participation and hall fees
	Interest    Earning = "interest" // interest and dividends
	Refunds     Earning = "refunds"  // from suppliers, insurers or the tax office
	OtherIncome Earning = "other"
)

// Earnings lists all types of income.
var Earnings = []Earning{Sales, Fees, Interest, Refunds, OtherIncome}

// Limit is a holding account's minimum balance per fund. A transaction that goes below it is
// refused if Refuse is set; otherwise it counts and is marked as a breach.
type Limit struct {
	Least  int64
	Refuse bool
}

func (a *Account) limit(fund record.ContentID) Limit {
	if l, ok := a.Except[fund]; ok {
		return l
	}
	return a.Limit
}

// Fund is a pool of money designated for a purpose, as in fund accounting.
type Fund struct {
	Label      string
	Purpose    string
	Restricted bool
	Terms      Terms
	Payout     int // as Days in a [Payout] note; no verdict depends on it
}

// Terms are the restrictions on spending from a fund. A transaction that breaks them still counts,
// but is marked as a breach.
type Terms struct {
	Categories     []string // allowed categories; empty allows all
	Purposes       []string // allowed purposes; empty allows all
	Administration string   // the category that Cap limits, or ""
	Cap            [2]int64 // maximum share of the fund's income, such as 125 of 1000
	Budget         []Amount // maximum spending
}

// Rename gives an account or a fund another label.
type Rename struct {
	Of     record.ContentID
	Label  string
	Income Earning // for an income account, as in [Account]; "" leaves it unchanged
}

// Retire closes an account or fund that has a zero balance.
type Retire struct{ Of record.ContentID }

// Type is the type of a transaction.
type Type string

// Transaction types.
const (
	Donation   Type = "donation"
	InKind     Type = "in-kind"
	Payment    Type = "payment"
	Fee        Type = "fee"
	Transfer   Type = "transfer"
	Opening    Type = "opening"
	Refund     Type = "refund"
	Exchange   Type = "exchange"
	FundChange Type = "fund-change"
	Correction Type = "correction"
)

// Types lists all transaction types.
var Types = []Type{Donation, InKind, Payment, Fee, Transfer, Opening, Refund, Exchange, FundChange, Correction}

// Transaction is a double-entry transaction. Its moves take effect atomically.
type Transaction struct {
	Ref   string // the writer's reference, unique within the book
	Date  Date
	Type  Type
	Moves []Move // the postings, in pairs; empty for a correction

	Target  *record.ContentID // the transaction that is refunded or corrected
	Promise *record.ContentID // the pledge or commitment that is settled
	// A large payment names an approved Proposal, and the approver's Approval of it.
	Proposal *record.ContentID
	Approval *record.ContentID
	Pays     *record.ContentID // the book that receives this payment
	Source   *Place            // the other book's payment that it accepts, or the gift that it adopts

	Category  string
	Purpose   string
	Donor     string // a name, or a pseudonym that the writer's vault maps to a person
	Recipient string // a name or a pseudonym, like Donor
	Rate      string // the rate of an exchange
	// Commits are salted commitments to the related personal data and documents in the vault.
	Commits []ledger.Hash
	// Settles is the transaction that created the debt paid here. It affects reports but not
	// verdicts. The zero ID marks a payment on account, which settles none of the debts.
	Settles *record.ContentID
	// Replaces is the reversed transaction in whose place this one was booked. Happened is the date
	// on which the money moved, if a closed period forced a later Date. No verdict depends on either.
	Replaces *record.ContentID
	Happened Date
	// Motion is the vote that authorised a payment, or nil. No verdict depends on it.
	Motion *Citation
	// Adjusts is the correction or refund that an opening stands for. No verdict depends on it.
	Adjusts *Adjustment
	// Adopts is the gift of an earlier network that is booked here, which Source cannot name. No
	// verdict depends on it.
	Adopts *record.ContentID

	packed ledger.Hash      // hash of the packed PayLoad
	source record.ContentID // content ID of Source, once resolved
}

// Move is a balanced pair of postings within one fund: it credits From and debits To.
type Move struct {
	From, To, Fund record.ContentID
	Units          int64
}

// Place identifies an entry.
type Place struct {
	Origin ledger.Origin `json:"origin"`
	Seq    uint64        `json:"seq"`
	Hash   ledger.Hash   `json:"hash"`
}

// Promise is a donor's pledge, or a commitment (encumbrance) that sets aside the book's own money.
type Promise struct {
	Account *record.ContentID // the account that a commitment draws on; nil for a pledge
	Fund    record.ContentID
	Asset   Asset // for a pledge; a commitment uses its account's asset
	Units   int64
	Due     Date // 0 if there is no due date
	// Donor and Commits identify the donor of a pledge, as in a [Transaction].
	Donor   string
	Commits []ledger.Hash
}

// Release cancels the open remainder of a promise.
type Release struct{ Promise record.ContentID }

// Proposal is a transaction that awaits approval, or a request to take over a book.
type Proposal struct {
	Type   Type
	Moves  []Move
	Target *record.ContentID

	// Descriptive fields for the approver, as in a [Transaction]. No verdict depends on them.
	Category  string
	Purpose   string
	Recipient string
	Commits   []ledger.Hash
	Settles   *record.ContentID
	Replaces  *record.ContentID
	Motion    *Citation
	Adjusts   *Adjustment
	// Date is the day on which the money moved or will move, or 0 if the writer gave none.
	Date Date
	// Amends is the correction of which the transaction is a part, or nil.
	Amends *Amendment

	// Continues is the last entry of the old book to carry over into the new one, or nil for a
	// transaction.
	Continues *Continues
}

// Continues identifies the entry in a writer's log at which another writer takes over the book.
type Continues struct {
	Seq  uint64
	Hash ledger.Hash
}

// Approval approves a proposal.
type Approval struct{ Proposal record.ContentID }

// Rejection rejects a proposal. A later approval still counts.
type Rejection struct {
	Proposal record.ContentID
	Reason   string
}

// Assertion is a balance assertion: an account's balance at the end of a day according to an
// outside source, such as a bank statement.
type Assertion struct {
	Account record.ContentID
	Date    Date
	Units   int64 // with the book's sign convention
}

// Close closes an accounting period. Later transactions must be dated after it.
type Close struct {
	Date Date
	// Seals reports that later rates and plans do not replace those of the period. Release 0.1.0 did
	// not set it, so the reports on its books stay as they were.
	Seals bool
}

// Unbooked is a gift recorded by an original client.
type Unbooked struct {
	Amount   string // a whole number or an exact decimal; "" if it is neither
	Currency string
}

// Date is a calendar day, as the number YYYYMMDD. Zero means no date.
type Date int32

const dateLayout = "2006-01-02"

// ParseDate parses a date in the form YYYY-MM-DD.
func ParseDate(text string) (Date, error) {
	t, err := time.Parse(dateLayout, text)
	if err != nil || t.Year() < 1 {
		return 0, fmt.Errorf("%q is not a date: want YYYY-MM-DD, such as 2026-12-31", record.Shorten(text))
	}
	return DateOf(t), nil
}

// DateOf returns the day of a time.
func DateOf(t time.Time) Date { return Date(t.Year()*10000 + int(t.Month())*100 + t.Day()) }

// Time returns the start of the day in UTC.
func (d Date) Time() time.Time {
	return time.Date(int(d/10000), time.Month(d/100%100), int(d%100), 0, 0, 0, 0, time.UTC)
}

// AddDays returns the date n days later.
func (d Date) AddDays(n int) Date { return DateOf(d.Time().AddDate(0, 0, n)) }

// AddMonths returns the same day n months later, or that month's last day if it is shorter.
func (d Date) AddMonths(n int) Date {
	first := time.Date(int(d/10000), time.Month(int(d/100%100)+n), 1, 0, 0, 0, 0, time.UTC)
	return min(DateOf(first)+d%100-1, DateOf(first.AddDate(0, 1, -1)))
}

// Sub returns the number of days from earlier to d.
func (d Date) Sub(earlier Date) int {
	return int((d.Time().Unix() - earlier.Time().Unix()) / (24 * 60 * 60))
}

func (d Date) String() string {
	if d == 0 {
		return ""
	}
	return fmt.Sprintf("%04d-%02d-%02d", d/10000, d/100%100, d%100)
}

// MarshalText returns the date as [Date.String] does.
func (d Date) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText parses the output of MarshalText.
func (d *Date) UnmarshalText(text []byte) (err error) {
	*d = 0
	if len(text) > 0 {
		*d, err = ParseDate(string(text))
	}
	return err
}

func compareAmounts(a, b Amount) int { return cmp.Compare(a.Asset, b.Asset) }
