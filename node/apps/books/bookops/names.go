package bookops

import (
	"context"

	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/operations"
)

// ExportBookNames hands out a report or list of a book, to which the front end has added private
// names. The note's detail says which one.
var ExportBookNames = operations.NewStep(&Table, operations.Exports, "book names", users.Treasurer)

// ReadBookNames calls read as [ExportBookNames], or directly if t has no private names to give.
func ReadBookNames[Out any](
	ctx context.Context, c operations.Caller, t *treasury.Treasury, book, what string, read func() (Out, error),
) (out Out, err error) {
	if t.Vault == nil && t.Disclosed == nil {
		return read()
	}
	err = ExportBookNames.Do(ctx, c, book, func(n *operations.Note) error {
		n.Detail = what
		out, err = read()
		return err
	})
	return out, err
}
