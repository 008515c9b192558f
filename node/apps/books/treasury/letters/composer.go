package letters

import (
	"context"
	"maps"

	"pyvnode/ledger"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
)

// Composer writes the letters to a book's donors.
type Composer struct {
	Books      books.Reader
	Vault      bookvault.Reader // Without an open vault, letters have only public names.
	Letterhead Letterhead
}

// Letterhead holds the parts of a letter to a donor that do not come from the book.
type Letterhead struct {
	Logo   string // the bytes of a PNG, or ""; a string keeps api.Treasury comparable
	Public string // the address of the public pages; "" for none
	// MembersOnly means that donors cannot read the book, so letters do not refer to its pages.
	MembersOnly bool
}

// letterContext holds the data that all letters of one book share.
type letterContext struct {
	Letterhead
	Stationery
	party   string                   // the writer's name from set-up
	parties map[ledger.Origin]string // the names of all writers of books
	funds   []books.BookFund
}

func (c Composer) letterContext(ctx context.Context, b *books.BookBalance) (head letterContext, err error) {
	listed, err := c.Books.List(ctx, books.ListBooks{}, nil)
	if err != nil {
		return head, err
	}

	head = letterContext{Letterhead: c.Letterhead, parties: map[ledger.Origin]string{}, funds: b.Funds}
	maps.Copy(head.parties, b.FormerNames)
	for _, one := range listed {
		head.parties[one.Writer] = one.Party
	}
	head.party = head.parties[b.Writer]
	head.Stationery, err = ReadStationery(c.Vault, b)
	return head, err
}
