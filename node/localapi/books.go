package localapi

import (
	"context"

	"pyvnode/node/books"
	"pyvnode/node/problem"
)

// The RPCs for books.
var (
	listBooks        = unaryRPC("/v1/books/list", books.Books.List)
	bookBalance      = unaryRPC("/v1/books/balance", books.Books.Balance)
	bookStatement    = unaryRPC("/v1/books/statement", books.Books.Statement)
	bookReport       = unaryRPC("/v1/books/report", books.Books.Report)
	bookTrace        = unaryRPC("/v1/books/trace", books.Books.Trace)
	bookInbox        = unaryRPC("/v1/books/inbox", books.Books.Inbox)
	checkBook        = unaryRPC("/v1/books/check", books.Books.Check)
	actInBook        = unaryRPC("/v1/books/act", books.Books.Act).upTo(maxBatch)
	bookJournal      = streamRPC("/v1/books/journal", books.Books.Journal)
	exportBook       = streamRPC("/v1/books/export", books.Books.Export).upTo(maxBatch)
	searchBook       = unaryRPC("/v1/books/search", searchBooks).upTo(maxBatch)
	bookTransactions = streamRPC("/v1/books/transactions", books.Books.Transactions)

	bookQuestions = []servable[books.Books]{
		listBooks, bookBalance, bookStatement, bookReport, bookTrace, bookInbox, checkBook, actInBook, bookJournal, exportBook, bookTransactions, searchBook,
	}
)

// maxBatch is the maximum size in bytes of one write to a book. A bank statement has up to
// [books.MaxBatch] records of about 600 bytes each.
const maxBatch = 128 << 20

func searchBooks(b books.Books, ctx context.Context, q books.EntriesQuestion, p problem.Progress) (*books.BookEntries, error) {
	return books.Search(ctx, b, q, p)
}

// remoteBooks implements [books.Books] by calling the running node.
type remoteBooks struct{ c *Client }

// Books returns the running node's books service.
func (c *Client) Books() books.Books { return remoteBooks{c} }

func (b remoteBooks) List(ctx context.Context, q books.ListBooks, p problem.Progress) ([]books.ListedBook, error) {
	return listBooks.ask(ctx, b.c, q, p)
}

func (b remoteBooks) Balance(ctx context.Context, q books.BookQuestion, p problem.Progress) (*books.BookBalance, error) {
	return bookBalance.ask(ctx, b.c, q, p)
}

func (b remoteBooks) Statement(ctx context.Context, q books.StatementQuestion, p problem.Progress) (*books.BookStatement, error) {
	return bookStatement.ask(ctx, b.c, q, p)
}

func (b remoteBooks) Report(ctx context.Context, q books.ReportQuestion, p problem.Progress) (*books.BookReport, error) {
	return bookReport.ask(ctx, b.c, q, p)
}

func (b remoteBooks) Trace(ctx context.Context, q books.TraceQuestion, p problem.Progress) (*books.BookTrace, error) {
	return bookTrace.ask(ctx, b.c, q, p)
}

func (b remoteBooks) Inbox(ctx context.Context, q books.BookQuestion, p problem.Progress) ([]books.BookIncoming, error) {
	return bookInbox.ask(ctx, b.c, q, p)
}

func (b remoteBooks) Check(ctx context.Context, q books.BookQuestion, p problem.Progress) (*books.BookCheck, error) {
	return checkBook.ask(ctx, b.c, q, p)
}

func (b remoteBooks) Act(ctx context.Context, a books.BookAct, p problem.Progress) (*books.BookActed, error) {
	return actInBook.ask(ctx, b.c, a, p)
}

func (b remoteBooks) Journal(ctx context.Context, q books.BookQuestion, p problem.Progress, each func(string) error) error {
	return bookJournal.askEach(ctx, b.c, q, p, each)
}

func (b remoteBooks) Export(ctx context.Context, q books.ExportQuestion, p problem.Progress, each func(string) error) error {
	return exportBook.askEach(ctx, b.c, q, p, each)
}

func (b remoteBooks) Transactions(ctx context.Context, q books.TransactionsQuestion, p problem.Progress, each func(*books.BookTransaction) error) error {
	return bookTransactions.askEach(ctx, b.c, q, p, each)
}

func (b remoteBooks) Search(ctx context.Context, q books.EntriesQuestion, p problem.Progress) (*books.BookEntries, error) {
	return searchBook.ask(ctx, b.c, q, p)
}
