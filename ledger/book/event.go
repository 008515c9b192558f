package book

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// Kind is the kind of the records that books are made of.
const Kind = "book"

// KindCharity is the kind of gifts that programs of the original record. They are in no book until
// a writer adopts them.
const KindCharity = "charity"

// KindRejection is the kind of the records by which an approver says no. They are beside the books, since
// no verdict or balance depends on them.
const KindRejection = "book-rejection"

// Action is what a record of a book does.
type Action string

// What a record does. The type of an event's body follows from it.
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

// Event is what a record says, decoded once.
type Event struct {
	Kind      string
	Action    Action
	Content   record.ContentID
	Malformed string           // why it is malformed, whatever the ledger holds; "" if it is not
	Book      record.ContentID // that it names; zero if it names none
	// Body is what belongs to the action, nil if the record is malformed. That of a gift of an
	// original program is an *Unbooked.
	Body any
}

// Definition creates a book.
type Definition struct {
	Writer   ledger.Origin
	Title    string
	Trustees []ledger.Origin // more than half of them may let somebody else continue the book
	Approver ledger.Origin   // zero if there is none
	Above    []Amount        // more than this leaves the holding accounts only with an approval
	// Continues is the content ID of the writer's proposal to continue another book, and Approvals
	// are those of the trustees; nil and empty for a book that begins empty.
	Continues *record.ContentID
	Approvals []record.ContentID
	// Rules is the version of the rules by which the book is counted; 0 stands for [RulesVersion].
	Rules int
	// Renews is the book that the same writer goes on with by newer rules; nil if it is none.
	Renews *record.ContentID
}

// Asset is what is counted, with the decimal places of its smallest unit, such as USD/2 or
// rice-kg/0.
type Asset string

// Places returns the number of decimal places, 0 to 9.
func (a Asset) Places() int { return int(a[len(a)-1] - '0') }

// ParseAsset reads a name of 1 to [MaxAsset] letters, digits and hyphens, a slash and a digit.
func ParseAsset(text string) (Asset, error) {
	name, places, ok := strings.Cut(text, "/")
	plain := func(r rune) bool {
		return r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '-'
	}
	if !ok || name == "" || len(name) > MaxAsset || strings.ContainsFunc(name, func(r rune) bool { return !plain(r) }) ||
		len(places) != 1 || places[0] < '0' || places[0] > '9' {
		return "", fmt.Errorf("%q is not an asset: want a name and its decimal places, such as USD/2 or rice-kg/0", record.Shorten(text))
	}
	return Asset(text), nil
}

// Amount is a number of the smallest units of an asset.
type Amount struct {
	Asset Asset `json:"asset"`
	Units int64 `json:"units"`
}

// Class says what sort of account one is.
type Class string

// The classes of accounts. The balance of holding, spending and receivable is mostly positive, that of
// the others negative.
const (
	Holding  Class = "holding"
	Income   Class = "income"
	Spending Class = "spending"
	Payable  Class = "payable"
	Equity   Class = "equity"

	// What is owed, in books of [OwedRulesVersion].
	Liability  Class = "liability"  // to others: loans, deposits, grants in advance, tax withheld, unpaid bills
	Receivable Class = "receivable" // by others: invoices, loans given
)

// Owed reports whether accounts of the class say what is owed, to others or by them.
func (c Class) Owed() bool { return c == Payable || c.newer() }

// newer reports whether only books of [OwedRulesVersion] have accounts of the class.
func (c Class) newer() bool { return c == Liability || c == Receivable }

// Account is a place where an asset is, comes from, or goes to.
type Account struct {
	Label  string
	Class  Class
	Asset  Asset
	Limit  Limit                      // of a holding account, for each fund
	Except map[record.ContentID]Limit // of single funds
	// Income is what sort of income an income account has; "" if it is gifts. Reports go by it, and no verdict does.
	Income Earning
}

// Earning is what sort of income something is that is no gift.
type Earning string

// The sorts of income.
const (
	Sales       Earning = "sales"
	Fees        Earning = "fees"     // of members, of those who take part, for a hall
	Interest    Earning = "interest" // and dividends
	Refunds     Earning = "refunds"  // of suppliers, insurers, the tax office
	OtherIncome Earning = "other"
)

// Earnings are all of them.
var Earnings = []Earning{Sales, Fees, Interest, Refunds, OtherIncome}

// Limit is the least balance that a holding account may have for a fund. What goes below it is
// refused, or else it counts and is marked.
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

// Fund is what money is for.
type Fund struct {
	Label      string
	Purpose    string
	Restricted bool
	Terms      Terms
}

// Terms are what spending from a fund is held against. Nothing is refused by them: breaches are
// marked.
type Terms struct {
	Categories     []string // any if empty
	Purposes       []string // any if empty
	Administration string   // the category that Cap is about; "" if there is none
	Cap            [2]int64 // the greatest share of what came in, such as 125 of 1000
	Budget         []Amount // the most that is to be spent
}

// Rename gives an account or a fund another label.
type Rename struct {
	Of     record.ContentID
	Label  string
	Income Earning // of an income account, as in an [Account]; "" leaves it
}

// Retire ends the use of an account or a fund without balance.
type Retire struct{ Of record.ContentID }

// Type says what sort of transaction one is.
type Type string

// The types of transactions.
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

// Types are all types of transactions.
var Types = []Type{Donation, InKind, Payment, Fee, Transfer, Opening, Refund, Exchange, FundChange, Correction}

// Transaction moves amounts, all of them or none.
type Transaction struct {
	Ref   string // the writer's own, unique in the book
	Date  Date
	Type  Type
	Moves []Move // none of a correction

	Target   *record.ContentID // the transaction that is refunded or corrected
	Promise  *record.ContentID // the pledge or commitment that is settled
	Proposal *record.ContentID // with the approver's Approval, for large amounts
	Approval *record.ContentID
	Pays     *record.ContentID // the book that it pays into
	Source   *Place            // the payment of another book that it accepts, or the gift that it adopts

	Category  string
	Purpose   string
	Donor     string // a random ID, behind which the writer's vault has a person; or a name
	Recipient string // likewise
	Rate      string // of an exchange
	// Commits are salted commitments to what the vault holds of it: people and papers.
	Commits []ledger.Hash
	// Settles is the transaction by which it became owed what is paid here. Reports go by it, and no verdict does.
	Settles *record.ContentID

	packed ledger.Hash      // what the PayLoad packs to
	source record.ContentID // of Source, once that is found
}

// Move takes an amount from one account to another, within a fund.
type Move struct {
	From, To, Fund record.ContentID
	Units          int64
}

// Place is where an entry stands.
type Place struct {
	Origin ledger.Origin `json:"origin"`
	Seq    uint64        `json:"seq"`
	Hash   ledger.Hash   `json:"hash"`
}

// Promise is a donor's pledge, or own money that is set aside.
type Promise struct {
	Account *record.ContentID // of a commitment; nil for a pledge
	Fund    record.ContentID
	Asset   Asset // of a pledge; that of the account else
	Units   int64
	Due     Date          // 0 if none is named
	Donor   string        // of a pledge, as in a [Transaction]
	Commits []ledger.Hash // likewise
}

// Release ends what is still open of a promise.
type Release struct{ Promise record.ContentID }

// Proposal is a transaction that needs an approval, or somebody's wish to continue a book.
type Proposal struct {
	Type   Type
	Moves  []Move
	Target *record.ContentID

	// What it is for, as in a [Transaction]. The approver reads it, and no verdict depends on it.
	Category  string
	Purpose   string
	Recipient string
	Commits   []ledger.Hash

	// Continues is the last entry of the old book that is to count in the new one; nil for a
	// transaction.
	Continues *Continues
}

// Continues names the entry of a book's writer at which another one goes on.
type Continues struct {
	Seq  uint64
	Hash ledger.Hash
}

// Approval agrees to a proposal.
type Approval struct{ Proposal record.ContentID }

// Rejection says no to a proposal. An approval that follows counts all the same.
type Rejection struct {
	Proposal record.ContentID
	Reason   string
}

// Assertion says what an account held at the end of a day by somebody else's word, such as a bank's.
type Assertion struct {
	Account record.ContentID
	Date    Date
	Units   int64 // in the sign of the book
}

// Close ends a period: later transactions are dated after it.
type Close struct{ Date Date }

// Unbooked is a gift that a program of the original recorded.
type Unbooked struct {
	Amount   string // a whole number or an exact decimal; "" if it is neither
	Currency string
}

// Date is a day, as the number YYYYMMDD. 0 is none.
type Date int32

const dateLayout = "2006-01-02"

// ParseDate reads YYYY-MM-DD.
func ParseDate(text string) (Date, error) {
	t, err := time.Parse(dateLayout, text)
	if err != nil || t.Year() < 1 {
		return 0, fmt.Errorf("%q is not a date: want YYYY-MM-DD, such as 2026-12-31", record.Shorten(text))
	}
	return DateOf(t), nil
}

// DateOf returns the day of a time.
func DateOf(t time.Time) Date { return Date(t.Year()*10000 + int(t.Month())*100 + t.Day()) }

func (d Date) String() string {
	if d == 0 {
		return ""
	}
	return fmt.Sprintf("%04d-%02d-%02d", d/10000, d/100%100, d%100)
}

// MarshalText returns the date as [Date.String] does.
func (d Date) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText reads what MarshalText returns.
func (d *Date) UnmarshalText(text []byte) (err error) {
	*d = 0
	if len(text) > 0 {
		*d, err = ParseDate(string(text))
	}
	return err
}

func compareAmounts(a, b Amount) int { return cmp.Compare(a.Asset, b.Asset) }
