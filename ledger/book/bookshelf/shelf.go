// Package bookshelf follows books across changes of parties. It decides whether a book continues
// one of an earlier network (rule B16), and who keeps it there. It does no I/O, so that nodes and the
// recount can share it.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with [Shelf.Link].
package bookshelf

import (
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/record"
)

// Shelf holds the books of one network.
type Shelf struct {
	Genesis *ledger.Genesis
	Books   *book.Books
	Domain  *book.Domain
	Ended   ledger.Hash // the network's ID if it has ended
	// Terms are the terms of the handover that ended the network, or nil if that is uncertified.
	Terms  *handover.Terms
	Before *Shelf // nil if there is no earlier network, or its ledger is missing
	Gap    bool   // the ledger of a certified network before this one is missing
}

// EventOf decodes an entry's book event, or returns nil if it has none.
func EventOf(c *record.Checker, e *ledger.Entry) *book.Event {
	switch e.Header.Kind {
	case book.Kind, book.KindCharity, book.KindRejection, book.KindNote:
	default:
		return nil
	}
	event, err := book.DecodePacked(c, e.Header.Kind, e.Record)
	if err != nil { // a disputed entry's record may be invalid
		return nil
	}
	return &event
}

// All returns the shelf's books, oldest first.
func (s *Shelf) All() (all []*book.Book) {
	for _, id := range s.Books.All(s.Domain) {
		if b, err := s.Books.Book(s.Domain, id); err == nil {
			all = append(all, b)
		}
	}
	return all
}

// Earlier returns the shelf of a network before s, or nil.
func (s *Shelf) Earlier(network ledger.Hash) *Shelf {
	at := s.Before
	for at != nil && at.Ended != network {
		at = at.Before
	}
	return at
}

// Carried returns the newest continuation of the book id, which belongs to the earlier shelf from.
// It searches s and the shelves between the two. The link is nil if there is no continuation.
func (s *Shelf) Carried(id record.ContentID, from *Shelf) (*Shelf, *Link) {
	for ; s != from; s = s.Before {
		for _, b := range slices.Backward(s.All()) {
			if l := s.Link(b); l.Joined != nil && slices.Contains(l.Joined.Earlier(), id) {
				return s, l
			}
		}
	}
	return nil, nil
}

// Replaced reports whether another book has taken the place of a book of the earlier network from.
func (s *Shelf) Replaced(b *book.Book, from *Shelf) bool {
	_, carried := s.Carried(b.ID, from)
	return carried != nil || len(b.Successors()) > 0 || from.Unfinished(b)
}

// Unfinished reports whether a book is a copy that was still being brought forward when its own network
// ended. The original is then continued instead.
func (s *Shelf) Unfinished(b *book.Book) bool {
	for i := range b.Transactions() {
		if b.Transaction(i).Ref != book.OpeningRef(i) {
			return false
		}
	}
	if b.Forward() != nil {
		l := s.Link(b)
		followsTerms := l.Named && l.RolesMatch
		return l.Joined == nil && (l.From == nil || followsTerms)
	}
	// A book that is still empty may be a copy that was interrupted before its forward note was
	// written.
	for from := s.Before; from != nil && len(b.Made()) == 0; from = from.Before {
		for _, old := range from.All() {
			roles, named := s.RolesFor(old, from)
			if _, l := s.Carried(old.ID, from); l == nil && named && roles.Writer == b.Definition().Writer && s.TitleFor(old, roles) == b.Definition().Title {
				return true
			}
		}
	}
	return false
}

// TitleFor returns the title under which old is brought forward: its own, unless the new writer has
// another book by that name.
func (s *Shelf) TitleFor(old *book.Book, roles Roles) string {
	books := s.All()
	for n, title := 2, old.Definition().Title; ; n++ {
		taken := slices.ContainsFunc(books, func(b *book.Book) bool {
			if def := b.Definition(); def.Writer != roles.Writer || !strings.EqualFold(def.Title, title) {
				return false
			}
			return !mayBeCopyOf(b, old) || !roles.equal(rolesOf(b.Definition()))
		})
		if !taken {
			return title
		}
		title = fmt.Sprintf("%s (%d)", old.Definition().Title, n)
	}
}

// mayBeCopyOf reports whether b says that it was brought forward from old, or is still empty.
func mayBeCopyOf(b, old *book.Book) bool {
	if f := b.Forward(); f != nil {
		return f.Book == old.ID
	}
	return len(b.Made()) == 0
}

// Held returns the totals of a book's holding accounts.
func Held(b *book.Book) map[book.Asset]book.Balance {
	held := map[book.Asset]book.Balance{}
	for cell, balance := range b.Balances() {
		if a := b.Account(cell.Account); a.Class == book.Holding {
			sum := held[a.Asset]
			sum.Units += balance.Units
			sum.Committed += balance.Committed
			held[a.Asset] = sum
		}
	}
	return held
}
