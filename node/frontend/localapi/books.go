package localapi

import (
	"context"
	"crypto/rand"
	"time"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/services/operations"
)

// remoteBooks implements [books.Books] by calling the running node.
type remoteBooks struct{ c *Client }

// Books returns the running node's books service.
func (c *Client) Books() books.Books { return remoteBooks{c} }

func (b remoteBooks) List(ctx context.Context, q books.ListBooks, p problem.Progress) ([]books.ListedBook, error) {
	return call(ctx, b.c, operations.ListBooks, q, p)
}

func (b remoteBooks) Balance(ctx context.Context, q books.BookQuestion, p problem.Progress) (*books.BookBalance, error) {
	return call(ctx, b.c, operations.Balance, q, p)
}

func (b remoteBooks) Statement(ctx context.Context, q books.StatementQuestion, p problem.Progress) (*books.BookStatement, error) {
	return call(ctx, b.c, operations.Statement, q, p)
}

func (b remoteBooks) Report(ctx context.Context, q books.ReportQuestion, p problem.Progress) (*books.BookReport, error) {
	return call(ctx, b.c, operations.Report, q, p)
}

func (b remoteBooks) Trace(ctx context.Context, q books.TraceQuestion, p problem.Progress) (*books.BookTrace, error) {
	return call(ctx, b.c, operations.Trace, q, p)
}

func (b remoteBooks) Inbox(ctx context.Context, q books.BookQuestion, p problem.Progress) ([]books.BookIncoming, error) {
	return call(ctx, b.c, operations.Inbox, q, p)
}

func (b remoteBooks) Check(ctx context.Context, q books.BookQuestion, p problem.Progress) (*books.BookCheck, error) {
	return call(ctx, b.c, operations.CheckBook, q, p)
}

func (b remoteBooks) Act(ctx context.Context, a books.BookAct, p problem.Progress) (*books.BookActed, error) {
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
	return callAcrossSwitch(ctx, b.c, operations.ActInBook, a, p)
}

func (b remoteBooks) Journal(ctx context.Context, q books.BookQuestion, p problem.Progress, each func(string) error) error {
	return callEach(ctx, b.c, operations.Journal, q, p, each)
}

func (b remoteBooks) Export(ctx context.Context, q books.ExportQuestion, p problem.Progress, each func(string) error) error {
	return callEach(ctx, b.c, operations.ExportBook, q, p, each)
}

func (b remoteBooks) Transactions(ctx context.Context, q books.TransactionsQuestion, p problem.Progress, each func(*books.BookTransaction) error) error {
	return callEach(ctx, b.c, operations.Transactions, q, p, each)
}

func (b remoteBooks) Search(ctx context.Context, q books.EntriesQuestion, p problem.Progress) (*books.BookEntries, error) {
	return call(ctx, b.c, operations.SearchBook, q, p)
}
