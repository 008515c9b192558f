package bookops

import (
	"context"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/operations"
)

// maxBatch is the maximum size in bytes of one write to a book. A bank statement has up to
// [books.MaxBatch] records of about 600 bytes each.
const maxBatch = 128 << 20

// The operations on books. None of them returns private names.
var (
	ListBooks = operations.Unary(&Table, books.Books.List, operations.Spec{
		Socket: "/v1/books/list", Route: "GET /books", Query: "earlier", Needs: users.Treasurer,
		Summary: "Books, with their open proposals.",
	})
	ActInBook = operations.Define(&Table, operations.Spec{
		Effect: operations.Records, Socket: "/v1/books/act", Route: "POST /books", Needs: users.Treasurer, MaxBody: maxBatch,
		Summary: "Create a book, or write one record or a batch to it. A request that is repeated with the same header is written once.",
	}, actInBook)
	Balance = operations.Unary(&Table, books.Books.Balance, operations.Spec{
		Socket: "/v1/books/balance", Route: "GET /books/{book}", Needs: users.Treasurer,
		Summary: "A book's accounts, funds and balances. It is named by the beginning of its content ID, or its title.",
	})
	Statement = operations.Unary(&Table, books.Books.Statement, operations.Spec{
		Socket: "/v1/books/statement", Route: "GET /books/{book}/statement", Query: "of since until", Needs: users.Treasurer,
		Summary: "The movements of one account or fund.",
	})
	Report = operations.Unary(&Table, books.Books.Report, operations.Spec{
		Socket: "/v1/books/report", Route: "GET /books/{book}/reports/{kind}", Query: "since until year currency by basis", Needs: users.Treasurer,
		Summary: "A report, such as annual, receipts, income, spending, budget or owed.",
	})
	Trace = operations.Unary(&Table, books.Books.Trace, operations.Spec{
		Socket: "/v1/books/trace", Route: "GET /books/{book}/trace", Query: "ref", Needs: users.Treasurer,
		Summary: "The payments that a gift paid for, or the gifts that paid for a payment.",
	})
	Inbox = operations.Unary(&Table, books.Books.Inbox, operations.Spec{
		Socket: "/v1/books/inbox", Route: "GET /books/{book}/inbox", Needs: users.Treasurer,
		Summary: "Transfers that other books have sent to this one.",
	})
	CheckBook = operations.Unary(&Table, books.Books.Check, operations.Spec{
		Socket: "/v1/books/check", Route: "GET /books/{book}/check", Needs: users.Treasurer,
		Summary: "Everything that needs attention in a book.",
	})
	SearchBook = operations.Unary(&Table, search, operations.Spec{
		Socket: "/v1/books/search", Route: "GET /books/{book}/entries", Needs: users.Treasurer, MaxBody: maxBatch,
		Query:   "text ref fund since until no_receipt corrected skip limit",
		Summary: "The book entries that match all filters, the newest first, with their totals.",
	})
	Transactions = operations.Streaming(&Table, books.Books.Transactions, operations.Spec{
		Socket: "/v1/books/transactions", Route: "GET /books/{book}/transactions", Query: "newest traced", Needs: users.Treasurer,
		Summary: "All transactions, in the order in which they were booked.",
	})
	ExportBook = operations.Streaming(&Table, books.Books.Export, operations.Spec{
		Socket: "/v1/books/export", Route: "GET /books/{book}/export", Needs: users.Treasurer, MaxBody: maxBatch,
		Query:   "as since until category prefix organisation",
		Summary: "The book as a file for other programs.",
	})
	ReadBacklog = operations.Unary(&Table, treasury.BacklogReader.ReadBacklog, operations.Spec{Socket: "/v1/books/backlog"})
	Journal     = operations.Streaming(&Table, books.Books.Journal, operations.Spec{Socket: "/v1/books/journal"})
)

func search(b books.Books, ctx context.Context, q books.EntriesQuestion, p problem.Progress) (*books.BookEntries, error) {
	return books.Search(ctx, b, q, p)
}
