package books

import (
	"context"
	"errors"

	"pyvnode/node/problem"
)

// withEarlier reads the books of several networks, and writes only to those of the current one.
type withEarlier struct {
	Books
	earlier []Reader
}

// WithEarlier returns a Books that falls back to earlier networks when a book's ID or title is not
// found. List returns only the current network's books.
func WithEarlier(now Books, earlier ...Reader) Books {
	if len(earlier) == 0 {
		return now
	}
	return &withEarlier{now, earlier}
}

// firstWithBook queries each ledger in turn until one has the book.
func firstWithBook[T any](b *withEarlier, ask func(Reader) (T, error)) (T, error) {
	out, err := ask(b.Books)
	for _, r := range b.earlier {
		if !unknownBook(err) {
			return out, err
		}
		if older, failed := ask(r); !unknownBook(failed) {
			return older, failed
		}
	}
	return out, err
}

func unknownBook(err error) bool {
	refused := new(problem.RefusedError)
	return errors.As(err, &refused) && refused.Reason == noSuchBook
}

// done is the result type of calls that return only an error.
type done = struct{}

// Balance implements [Reader].
func (b *withEarlier) Balance(ctx context.Context, q BookQuestion, p problem.Progress) (*BookBalance, error) {
	return firstWithBook(b, func(r Reader) (*BookBalance, error) {
		out, err := r.Balance(ctx, q, p)
		if err == nil {
			out.Ended = r != Reader(b.Books)
		}
		return out, err
	})
}

// Statement implements [Reader].
func (b *withEarlier) Statement(ctx context.Context, q StatementQuestion, p problem.Progress) (*BookStatement, error) {
	return firstWithBook(b, func(r Reader) (*BookStatement, error) { return r.Statement(ctx, q, p) })
}

// Report implements [Reader].
func (b *withEarlier) Report(ctx context.Context, q ReportQuestion, p problem.Progress) (*BookReport, error) {
	return firstWithBook(b, func(r Reader) (*BookReport, error) { return r.Report(ctx, q, p) })
}

// Journal implements [Reader].
func (b *withEarlier) Journal(ctx context.Context, q BookQuestion, p problem.Progress, each func(string) error) error {
	_, err := firstWithBook(b, func(r Reader) (done, error) { return done{}, r.Journal(ctx, q, p, each) })
	return err
}

// Export implements [Reader].
func (b *withEarlier) Export(ctx context.Context, q ExportQuestion, p problem.Progress, each func(string) error) error {
	_, err := firstWithBook(b, func(r Reader) (done, error) { return done{}, r.Export(ctx, q, p, each) })
	return err
}

// Trace implements [Reader].
func (b *withEarlier) Trace(ctx context.Context, q TraceQuestion, p problem.Progress) (*BookTrace, error) {
	return firstWithBook(b, func(r Reader) (*BookTrace, error) { return r.Trace(ctx, q, p) })
}

// Transactions implements [Reader].
func (b *withEarlier) Transactions(ctx context.Context, q TransactionsQuestion, p problem.Progress, each func(*BookTransaction) error) error {
	_, err := firstWithBook(b, func(r Reader) (done, error) { return done{}, r.Transactions(ctx, q, p, each) })
	return err
}

func (b *withEarlier) Search(ctx context.Context, q EntriesQuestion, p problem.Progress) (*BookEntries, error) {
	return firstWithBook(b, func(r Reader) (*BookEntries, error) { return Search(ctx, r, q, p) })
}

// Inbox implements [Reader].
func (b *withEarlier) Inbox(ctx context.Context, q BookQuestion, p problem.Progress) ([]BookIncoming, error) {
	return firstWithBook(b, func(r Reader) ([]BookIncoming, error) { return r.Inbox(ctx, q, p) })
}

// Check implements [Reader].
func (b *withEarlier) Check(ctx context.Context, q BookQuestion, p problem.Progress) (*BookCheck, error) {
	return firstWithBook(b, func(r Reader) (*BookCheck, error) { return r.Check(ctx, q, p) })
}
