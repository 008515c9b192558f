package treasury

import (
	"pyvnode/node/apps/books"
	"pyvnode/node/base/vault"
)

// These methods are part of node/api. Each hands another package only the access that it needs.

// Whom returns one person's vault entries for a book; see [bookvault.Reader.Whom].
func (t *Treasury) Whom(book *books.BookBalance, who string) ([]vault.Entry, error) {
	return t.store().Whom(book, who)
}
