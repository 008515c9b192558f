package remote

import (
	"context"
	"crypto/rand"
	"time"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/problem"
	"pyvnode/node/frontend/localapi"
)

// booksClient implements [books.Books] by calling the running node.
type booksClient struct{ c *localapi.Client }

// Books returns the running node's books service.
func Books(c *localapi.Client) books.Books { return booksClient{c} }

func (b booksClient) List(ctx context.Context, q books.ListBooks, p problem.Progress) ([]books.ListedBook, error) {
	return localapi.Call(ctx, b.c, bookops.ListBooks, q, p)
}

func (b booksClient) Balance(ctx context.Context, q books.BookQuestion, p problem.Progress) (*books.BookBalance, error) {
	return localapi.Call(ctx, b.c, bookops.Balance, q, p)
}

func (b booksClient) Statement(ctx context.Context, q books.StatementQuestion, p problem.Progress) (*books.BookStatement, error) {
	return localapi.Call(ctx, b.c, bookops.Statement, q, p)
}

func (b booksClient) Report(ctx context.Context, q books.ReportQuestion, p problem.Progress) (*books.BookReport, error) {
	return localapi.Call(ctx, b.c, bookops.Report, q, p)
}

func (b booksClient) Trace(ctx context.Context, q books.TraceQuestion, p problem.Progress) (*books.BookTrace, error) {
	return localapi.Call(ctx, b.c, bookops.Trace, q, p)
}

func (b booksClient) Inbox(ctx context.Context, q books.BookQuestion, p problem.Progress) ([]books.BookIncoming, error) {
	return localapi.Call(ctx, b.c, bookops.Inbox, q, p)
}

func (b booksClient) Check(ctx context.Context, q books.BookQuestion, p problem.Progress) (*books.BookCheck, error) {
	return localapi.Call(ctx, b.c, bookops.CheckBook, q, p)
}

func (b booksClient) Act(ctx context.Context, a books.BookAct, p problem.Progress) (*books.BookActed, error) {
	// The node may switch to a new network between two records of an act. A fixed header makes it
	// safe to repeat the act then.
	writesSeveralRecords := a.Batch != nil || a.Correct != nil || a.Opening != nil
	if a.Header == nil && !a.DryRun && writesSeveralRecords {
		header, err := record.NewHeader(time.Now(), rand.Reader)
		if err != nil {
			return nil, err
		}
		a.Header = &header
	}
	return localapi.CallAcrossSwitch(ctx, b.c, bookops.ActInBook, a, p)
}

func (b booksClient) Journal(ctx context.Context, q books.BookQuestion, p problem.Progress, each func(string) error) error {
	return localapi.CallEach(ctx, b.c, bookops.Journal, q, p, each)
}

func (b booksClient) Export(ctx context.Context, q books.ExportQuestion, p problem.Progress, each func(string) error) error {
	return localapi.CallEach(ctx, b.c, bookops.ExportBook, q, p, each)
}

func (b booksClient) Transactions(
	ctx context.Context, q books.TransactionsQuestion, p problem.Progress, each func(*books.BookTransaction) error,
) error {
	return localapi.CallEach(ctx, b.c, bookops.Transactions, q, p, each)
}

func (b booksClient) Search(ctx context.Context, q books.EntriesQuestion, p problem.Progress) (*books.BookEntries, error) {
	return localapi.Call(ctx, b.c, bookops.SearchBook, q, p)
}

func (b booksClient) ReadBacklog(ctx context.Context, q books.BookQuestion, p problem.Progress) (treasury.Backlog, error) {
	return localapi.Call(ctx, b.c, bookops.ReadBacklog, q, p)
}
