package operations

import (
	"context"

	"pyvnode/node/apps/books"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
)

// maxBatch is the maximum size in bytes of one write to a book. A bank statement has up to
// [books.MaxBatch] records of about 600 bytes each.
const maxBatch = 128 << 20

// The operations on books. None of them returns private names.
var (
	ListBooks = unary(books.Books.List, Spec{
		Socket: "/v1/books/list", Route: "GET /books", Query: "earlier", Needs: users.Treasurer,
		Summary: "Books, with their open proposals.",
	})
	ActInBook = define(Spec{
		Effect: Records, Socket: "/v1/books/act", Route: "POST /books", Needs: users.Treasurer, MaxBody: maxBatch,
		Summary: "Create a book, or write one record or a batch to it. A request that is repeated with the same header is written once.",
	}, actInBook)
	Balance = unary(books.Books.Balance, Spec{
		Socket: "/v1/books/balance", Route: "GET /books/{book}", Needs: users.Treasurer,
		Summary: "A book's accounts, funds and balances. It is named by the beginning of its content ID, or its title.",
	})
	Statement = unary(books.Books.Statement, Spec{
		Socket: "/v1/books/statement", Route: "GET /books/{book}/statement", Query: "of since until", Needs: users.Treasurer,
		Summary: "The movements of one account or fund.",
	})
	Report = unary(books.Books.Report, Spec{
		Socket: "/v1/books/report", Route: "GET /books/{book}/reports/{kind}", Query: "since until year currency by basis", Needs: users.Treasurer,
		Summary: "A report, such as annual, receipts, income, spending, budget or owed.",
	})
	Trace = unary(books.Books.Trace, Spec{
		Socket: "/v1/books/trace", Route: "GET /books/{book}/trace", Query: "ref", Needs: users.Treasurer,
		Summary: "The payments that a gift paid for, or the gifts that paid for a payment.",
	})
	Inbox = unary(books.Books.Inbox, Spec{
		Socket: "/v1/books/inbox", Route: "GET /books/{book}/inbox", Needs: users.Treasurer,
		Summary: "Transfers that other books have sent to this one.",
	})
	CheckBook = unary(books.Books.Check, Spec{
		Socket: "/v1/books/check", Route: "GET /books/{book}/check", Needs: users.Treasurer,
		Summary: "Everything that needs attention in a book.",
	})
	SearchBook = unary(search, Spec{
		Socket: "/v1/books/search", Route: "GET /books/{book}/entries", Needs: users.Treasurer, MaxBody: maxBatch,
		Query:   "text ref fund since until no_receipt corrected skip limit",
		Summary: "The book entries that match all filters, the newest first, with their totals.",
	})
	Transactions = stream(books.Books.Transactions, Spec{
		Socket: "/v1/books/transactions", Route: "GET /books/{book}/transactions", Query: "newest traced", Needs: users.Treasurer,
		Summary: "All transactions, in the order in which they were booked.",
	})
	ExportBook = stream(books.Books.Export, Spec{
		Socket: "/v1/books/export", Route: "GET /books/{book}/export", Needs: users.Treasurer, MaxBody: maxBatch,
		Query:   "as since until category prefix organisation",
		Summary: "The book as a file for other programs.",
	})
	Journal = stream(books.Books.Journal, Spec{Socket: "/v1/books/journal"})
)

func search(b books.Books, ctx context.Context, q books.EntriesQuestion, p problem.Progress) (*books.BookEntries, error) {
	return books.Search(ctx, b, q, p)
}
