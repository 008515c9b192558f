package bookshelf

import (
	"cmp"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/record"
)

// Link is the relation of a book to the one that it was brought forward from.
type Link struct {
	Own *book.Book
	// First is the book that was brought forward into Own's network. That is Own itself, or a book
	// that Own has since renewed or taken over.
	First *book.Book
	// Joined shows Own and the earlier book as one. It is nil if they cannot be joined.
	Joined *book.Book
	// From is the earlier book's shelf. It is nil if Own was not brought forward, or if the
	// earlier ledger is missing.
	From *Shelf
	// Older is the earlier book's own link. It is nil if From is nil.
	Older *Link

	// Incomplete reports that a part of the book is in a certified earlier ledger that is missing.
	Incomplete bool
	// Named reports that the terms of a handover name the writer, so no trustee has to agree.
	Named bool
	// RolesMatch reports that the book has the writer, trustees and approver that [Shelf.RolesFor]
	// expects, or those that release 0.2.0 assigned.
	RolesMatch bool
	// Deciding lists the trustees who have not agreed yet, while too few have. It is empty if
	// Named is set.
	Deciding    []ledger.Origin
	Differences []string
	Changes     []RoleChange // oldest first
}

// These differences prevent two books from being joined, but do not mean that the opening balances
// are wrong.
const (
	NoEarlierLedger = "this node lacks the ledger of the earlier network"
	nobodyRemains   = "neither the writer nor any trustee of the earlier book remains to agree to its new writer"
)

// Mismatches filters a link's differences, and keeps those that show a wrong opening. It drops the
// two that only explain why a check was impossible.
func Mismatches(differences []string) []string {
	return slices.DeleteFunc(slices.Clone(differences), func(d string) bool { return d == NoEarlierLedger || d == nobodyRemains })
}

// Shown returns the book joined with its earlier parts, or the book alone if it continues none.
func (l *Link) Shown() *book.Book { return cmp.Or(l.Joined, l.Own) }

// Link compares a book with the one that it was brought forward from.
func (s *Shelf) Link(b *book.Book) *Link {
	l := s.compare(b)
	if l.Joined == nil {
		return l
	}
	// A writer that brings a book forward twice must not show its gifts in two books.
	for _, other := range s.All() {
		if other.ID == l.First.ID {
			break
		}
		if f := other.Forward(); f != nil && f.Book == b.Forward().Book && other.Definition().Writer == l.First.Definition().Writer && s.compare(other).Joined != nil {
			l.Joined, l.Differences = nil, []string{"another book continues the earlier book"}
			break
		}
	}
	return l
}

func (s *Shelf) compare(b *book.Book) *Link {
	l, f := &Link{Own: b, First: b}, b.Forward()
	if f == nil {
		return l
	}
	for _, id := range b.Predecessors() {
		if before, err := s.Books.Book(s.Domain, id); err == nil && before.Forward() != nil {
			l.First = before
		}
	}
	from := s.Earlier(f.Network)
	if from == nil {
		l.Differences = []string{NoEarlierLedger}
		l.Incomplete = s.Gap
		return l
	}
	old, err := from.Books.Book(from.Domain, f.Book)
	if err != nil {
		l.Differences = []string{"the earlier network has no such book"}
		return l
	}
	if _, between := s.Before.Carried(old.ID, from); between != nil {
		l.Differences = []string{"the earlier book was continued in a later network"}
		return l
	}
	l.From = from
	older, has := from.Link(old), rolesOf(l.First.Definition())
	l.Changes = append(older.Changes, rolesOf(old.Definition()).ChangesTo(has, s.namesOfKeysIn(from), s.Genesis.Parties)...)
	l.Older = older
	l.Incomplete = older.Incomplete
	want, named := s.RolesFor(old, from)
	if !named || !has.equal(want) {
		// Release 0.2.0 ignores an assignment that names the book by another ID, and the books that
		// it has carried must stay joined.
		if roles, ok := s.rolesBy(old, from, func(*Shelf) record.ContentID { return old.ID }); ok && has.equal(roles) {
			want, named = roles, true
		}
	}
	l.Joined, l.Differences = b.Join(older.Shown())
	switch l.Named, l.RolesMatch = named, has.equal(want); {
	case named && !l.RolesMatch:
		l.Differences = append(l.Differences, "its writer, trustees or approver are not those that the parties approved")
	case named:
	case len(want.Trustees) == 0 && has.Writer != want.Writer:
		l.Differences = append(l.Differences, nobodyRemains)
	case len(want.Trustees) > 0:
		agreed := append(l.First.Forward().ComparedBy, has.Writer)
		if waiting := slices.DeleteFunc(slices.Clone(want.Trustees), func(o ledger.Origin) bool { return slices.Contains(agreed, o) }); 2*len(waiting) >= len(want.Trustees) {
			l.Deciding = waiting
		}
	}
	if len(l.Differences)+len(l.Deciding) > 0 {
		l.Joined = nil
	}
	if l.Joined == nil {
		l.Changes = nil
	}
	return l
}

// namesOfKeysIn names the keys of an earlier shelf as s names their parties, so that neither a new key
// nor a new name counts as a change of roles. A party that has left keeps its old name.
func (s *Shelf) namesOfKeysIn(from *Shelf) ledger.Parties {
	var changes []*handover.Terms
	for at := s; at != from; at = at.Before {
		changes = append(changes, at.Before.Terms)
	}
	slices.Reverse(changes)

	names := ledger.Parties{}
	for _, old := range from.Genesis.Named() {
		names[old] = from.Genesis.Parties[old]
		if key := handover.KeyAfter(old, changes); s.Genesis.Names(key) {
			names[old] = s.Genesis.Parties.Of(key)
		}
	}
	return names
}
