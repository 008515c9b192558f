package operations

import (
	"context"

	"pyvnode/node/access/users"
	"pyvnode/node/books"
	"pyvnode/node/books/treasury"
)

// The operations on a book's waiting statement lines and its rules.
var (
	ListInbox = define(exports("book inbox", users.Treasurer),
		func(ctx context.Context, c *call, t *treasury.Treasury, q books.BookQuestion) (*treasury.Inbox, error) {
			c.On = q.Book
			return treasury.ListInbox(ctx, t, q, c.Progress)
		})
	AnswerInbox = define(changes("book import", users.Treasurer),
		func(ctx context.Context, c *call, t *treasury.Treasury, in treasury.Decisions) (*treasury.Decided, error) {
			c.On = in.Book
			c.Detail = "waiting lines"
			return treasury.Decide(ctx, t, in, c.Progress)
		})
	EditRules = define(changes("book rules", users.Treasurer),
		func(ctx context.Context, c *call, t *treasury.Treasury, in treasury.RuleEdit) (*treasury.Rules, error) {
			c.On = in.Book
			return treasury.EditRules(ctx, t, in, c.Progress)
		})
)
