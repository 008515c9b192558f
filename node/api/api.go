package api

import (
	"context"

	"pyvnode/ledger"
	"pyvnode/ledger/book/livebook"
	"pyvnode/ledger/store"
	"pyvnode/node"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/services/motions"
)

// The options for opening a ledger.
type (
	Options    = node.Options     // for [OpenForReading]; Data names the directory
	DirOptions = store.DirOptions // for [OpenEntries]; the zero value will do
)

// Elections reads the ballots of a ledger. Its promised methods are List, Status and Tally; see
// [ballots.Reader].
type Elections = ballots.Reader

// The questions about ballots. The types that they name describe their fields.
type (
	// ListBallots is the argument of Elections.List.
	ListBallots = ballots.ListBallots
	// BallotQuestion is the argument of Elections.Status. Ballot is a title, or a prefix of an ID.
	BallotQuestion = ballots.BallotQuestion
	// TallyQuestion is the argument of Elections.Tally, and embeds a [BallotQuestion].
	TallyQuestion = ballots.TallyQuestion
)

// Books reads the books of a ledger. Its promised methods are List, Balance, Statement, Report, Trace
// and Transactions; see [books.Reader].
type Books = books.Reader

// The questions about books. The types that they name describe their fields.
type (
	// ListBooks is the argument of Books.List.
	ListBooks = books.ListBooks
	// BookQuestion is the argument of Books.Balance, and the next four questions embed it. Book is a title,
	// or a prefix of an ID.
	BookQuestion = books.BookQuestion
	// StatementQuestion is the argument of Books.Statement.
	StatementQuestion = books.StatementQuestion
	// ReportQuestion is the argument of Books.Report.
	ReportQuestion = books.ReportQuestion
	// TraceQuestion is the argument of Books.Trace.
	TraceQuestion = books.TraceQuestion
	// TransactionsQuestion is the argument of Books.Transactions.
	TransactionsQuestion = books.TransactionsQuestion
)

// BookTransaction is what Books.Transactions passes to its callback.
type BookTransaction = books.BookTransaction

// ElectionOptions configures [NewElections]. Reading needs no options.
type ElectionOptions struct{}

// OpenForReading opens a data directory read-only, without creating files. If a node is running there,
// it reads a snapshot from that node. The caller must close the result.
func OpenForReading(ctx context.Context, o Options) (*node.Node, error) {
	return node.OpenForReading(ctx, o)
}

// OpenEntries verifies and opens a raw export of a ledger. own, the party whose view to
// take, and progress may be nil. The caller must close the result.
func OpenEntries(
	ctx context.Context, path string, o DirOptions, own *ledger.Origin, progress func(intake.ImportProgress),
) (*intake.FileReader, error) {
	return intake.OpenEntries(ctx, path, o, own, progress)
}

// ReadGenesis reads a genesis document from a file, which is either the document itself or an export.
func ReadGenesis(file string) (*ledger.Genesis, error) { return records.ReadGenesis(file) }

// NewElections returns the ballots of an open ledger, for reading.
func NewElections(r *records.Reader, _ ElectionOptions) Elections {
	return ballots.NewElections(r, ballots.ElectionOptions{})
}

// NewBooks returns the books of an open ledger. Pass nil for w and follows, which only a node has.
func NewBooks(r *records.Reader, w records.Writer, follows *livebook.Books) Books {
	return motions.Check(books.NewBooks(r, w, follows), ballots.NewOfficeReader(r, nil))
}

// Explain converts any error to a problem with a class, a reason, a message and a hint.
func Explain(err error) *problem.Problem { return explain.Error(err) }
