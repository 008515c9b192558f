package books

import (
	"context"
	"fmt"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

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
