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

// The ballots of a ledger, and the questions about them.
type (
	Elections      = ballots.Elections
	ListBallots    = ballots.ListBallots
	BallotQuestion = ballots.BallotQuestion
	TallyQuestion  = ballots.TallyQuestion
)

// The books of a ledger, and the questions about them.
type (
	Books                = books.Books
	ListBooks            = books.ListBooks
	BookQuestion         = books.BookQuestion
	StatementQuestion    = books.StatementQuestion
	ReportQuestion       = books.ReportQuestion
	TraceQuestion        = books.TraceQuestion
	TransactionsQuestion = books.TransactionsQuestion
	BookTransaction      = books.BookTransaction
)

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
