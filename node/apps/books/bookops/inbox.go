package bookops

import (
	"context"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/operations"
)

// The operations on a book's waiting statement lines and its rules.
var (
	ListInbox   = operations.Define(&Table, operations.Exporting("book inbox", users.Treasurer), listInbox)
	AnswerInbox = operations.Define(&Table, operations.Changing("book import", users.Treasurer), answerInbox)
	ListRules   = operations.Define(&Table, operations.Exporting("book rules listed", users.Treasurer), listRules)
	EditRules   = operations.Define(&Table, operations.Changing("book rules", users.Treasurer), editRules)
)

func listInbox(ctx context.Context, c *operations.Call, t *treasury.Treasury, q books.BookQuestion) (*treasury.Inbox, error) {
	c.On = q.Book
	return t.ListInbox(ctx, q, c.Progress)
}

func answerInbox(ctx context.Context, c *operations.Call, t *treasury.Treasury, in treasury.Decisions) (*treasury.Decided, error) {
	c.On = in.Book
	c.Detail = "waiting lines"
	return t.Decide(ctx, in, c.Progress)
}

func listRules(ctx context.Context, c *operations.Call, t *treasury.Treasury, q books.BookQuestion) (*classify.Rules, error) {
	c.On = q.Book
	return t.Rules(ctx, q, c.Progress)
}

func editRules(ctx context.Context, c *operations.Call, t *treasury.Treasury, in treasury.RuleEdit) (*classify.Rules, error) {
	c.On = in.Book
	return t.EditRules(ctx, in, c.Progress)
}

// VaultBooks is the service for API requests that need the console's vault to be unlocked.
type VaultBooks struct {
	Books   books.Books
	Deriver func() (vault.Deriver, error)
}

// The same operations in the HTTP API.
var (
	_ = unlocked(ListInbox.Entry.InAPI("GET /books/{book}/waiting", "The bank statement lines that need an answer, in groups that one answer can cover."), listInbox)
	_ = unlocked(AnswerInbox.Entry.InAPI("POST /books/{book}/waiting", "Answer groups of waiting lines, or add a rule for them."), answerInbox)
	_ = unlocked(EditRules.Entry.InAPI("PUT /books/{book}/rules", "Replace the rules for bank statement lines and book the lines that they decide, or only try them."), editRules)
	_ = unlocked(ListRules.Entry.InAPI("GET /books/{book}/rules", "The rules for bank statement lines."), listRules)
)

func unlocked[In, Out any](
	s operations.Spec, do func(context.Context, *operations.Call, *treasury.Treasury, In) (Out, error),
) operations.Operation[VaultBooks, In, Out] {
	s.Summary += " The vault must be unlocked."
	return operations.Define(&Table, s, func(ctx context.Context, c *operations.Call, b VaultBooks, in In) (out Out, err error) {
		derived := new(vault.Deriver)
		switch in := any(&in).(type) {
		case *treasury.Decisions:
			in.Deriver = derived
			*derived, err = b.Deriver()
		case *treasury.RuleEdit:
			in.Deriver = derived
			*derived, err = b.Deriver()
		}
		if err != nil {
			return out, err
		}
		err = c.Vault.Use(func(v *vault.Vault) (err error) {
			out, err = do(ctx, c, &treasury.Treasury{Books: b.Books, Vault: v}, in)
			return err
		})
		return out, err
	})
}
