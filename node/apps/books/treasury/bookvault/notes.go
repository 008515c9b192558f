package bookvault

import (
	"encoding/json"
	"strings"

	"pyvnode/node/apps/books"
	"pyvnode/node/base/vault"
)

// StatementNote is the Name of a vault entry whose Notes are a bank's description of a line.
const StatementNote = "bank statement"

// NewNote returns a vault entry whose Notes hold a value as JSON.
func NewNote(b *books.BookBalance, name, number string, value any) (vault.Entry, error) {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false) // erasure looks for names in the text
	if err := encoder.Encode(value); err != nil {
		return vault.Entry{}, err
	}
	e := vault.NewEntry(b.ID.String(), vault.Person{Name: name, Number: number, Notes: vault.Clean(text.String())})
	return e, e.Person.Check()
}

// Notes returns a book's vault entries whose Name is one of names.
func (r Reader) Notes(b *books.BookBalance, names ...string) (all []vault.Entry, err error) {
	if r.vault == nil {
		return nil, nil
	}
	for _, name := range names {
		for e, err := range r.vault.Named(name, b.VaultKeys()...) {
			if err != nil {
				return nil, err
			}
			all = append(all, e)
		}
	}
	return all, nil
}
