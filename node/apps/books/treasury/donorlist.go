package treasury

import (
	"context"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/donors"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
)

// Donors lists the valid gifts of a period with their donors; see [donors.Read].
func (t *Treasury) Donors(ctx context.Context, q books.BookQuestion, of books.Period, p problem.Progress) (*donors.List, error) {
	all, err := donors.Read(ctx, t.Books, t.reader(), q, of, p)
	if err != nil {
		return nil, err
	}
	return all.List(), nil
}

// NameDonors reads an edited [donors.List.Page] table, updates the donors that changed, and returns
// the affected gifts. Only the vault changes, not the book. If all gifts under one name from a bank get
// the same new name, a rule applies it to future statements too.
func (t *Treasury) NameDonors(ctx context.Context, q books.BookQuestion, in sheet.File, p problem.Progress) (*donors.List, error) {
	changes, err := donors.Edit(ctx, t.Books, t.store(), q, in, p)
	if err != nil {
		return nil, err
	}
	return changes.Gifts, t.renameByRule(ctx, changes.Book, changes.Renamed)
}
