package bookpage

import (
	"net/url"
	"slices"
	"strings"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	printed "pyvnode/node/base/text/paper"
)

// Path returns the path of a book's page.
func Path(id record.ContentID) string { return "/books/" + id.String() }

// EntryPath returns the path of an entry's page.
func EntryPath(book record.ContentID, ref string) string {
	return Path(book) + "/entry?ref=" + url.QueryEscape(ref)
}

// Amounts formats the amounts of some postings.
func Amounts(w printed.Words, moves []books.BookMove) string {
	var all []string
	for _, m := range moves {
		all = append(all, w.Amount(m.Amount)+" "+m.Asset.Name())
	}
	return strings.Join(slices.Compact(all), ", ")
}
