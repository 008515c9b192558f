package bookshelf

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/record"
)

// Roles are the parties that keep a book. The writer and the approver are zero if there is none.
type Roles struct {
	Writer   ledger.Origin
	Trustees []ledger.Origin
	Approver ledger.Origin
	Above    []book.Amount // approval thresholds
}

func rolesOf(d *book.Definition) Roles { return Roles{d.Writer, d.Trustees, d.Approver, d.Above} }

// After returns a book's roles in the successor network next. Holders are mapped through the keys of
// the terms, and those that leave are dropped. The terms may then replace them, and fill empty roles.
// Any other assignment is ignored, and reported in the error. The terms of an uncertified link are nil.
func (r Roles) After(id record.ContentID, terms *handover.Terms, next *ledger.Genesis) (Roles, error) {
	terms = cmp.Or(terms, &handover.Terms{})
	var nobody ledger.Origin
	stays := func(o ledger.Origin) ledger.Origin {
		if o = terms.KeyOf(o); o == nobody || !next.MayWrite(o) {
			return nobody
		}
		return o
	}
	given, out := terms.Books[id], Roles{Writer: stays(r.Writer), Approver: stays(r.Approver), Above: r.Above}
	var ignored []error
	if out.Writer = cmp.Or(out.Writer, given.Writer); given.Writer != nobody && given.Writer != out.Writer {
		ignored = append(ignored, errors.New("its writer stays"))
	}
	for _, o := range r.Trustees {
		if o = stays(o); o != nobody && o != out.Writer {
			out.Trustees = append(out.Trustees, o)
		}
	}
	seats := len(r.Trustees)
	if len(out.Trustees) == 0 {
		seats = book.MaxTrustees
	}
	for _, o := range given.Trustees {
		switch {
		case slices.Contains(out.Trustees, o):
		case o == out.Writer || len(out.Trustees) >= seats:
			ignored = append(ignored, fmt.Errorf("no trustee's seat is free for %s", next.Parties.Of(o)))
		default:
			out.Trustees = append(out.Trustees, o)
		}
	}
	if out.Approver == out.Writer {
		out.Approver = nobody
	}
	switch {
	case given.Approver == nobody && len(given.Above) == 0, given.Approver == out.Approver && len(given.Above) == 0:
	case out.Approver != nobody:
		ignored = append(ignored, errors.New("its approver stays, with the same thresholds"))
	case given.Approver == nobody || given.Approver == out.Writer || len(given.Above)+len(r.Above) == 0:
		ignored = append(ignored, errors.New("an approver needs a threshold, and cannot be the writer"))
	default:
		out.Approver = given.Approver
		if len(given.Above) > 0 {
			out.Above = nil
		}
		for _, a := range given.Above {
			out.Above = append(out.Above, book.Amount{Asset: book.Asset(a.Asset), Units: a.Units})
		}
	}
	if out.Approver == nobody {
		out.Above = nil
	}
	return out, errors.Join(ignored...)
}

func sameSet[T comparable](a, b []T) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(x T) bool { return !slices.Contains(b, x) })
}

func (r Roles) equal(other Roles) bool {
	return r.Writer == other.Writer && r.Approver == other.Approver && sameSet(r.Trustees, other.Trustees) && sameSet(r.Above, other.Above)
}

// RoleChange is a change of a book's roles at a change of parties.
type RoleChange struct {
	Role string `json:"role"` // writer, trustees, approver, or threshold for that of approvals
	// Before and After are the names of the holders, or the amounts. They are empty if there are none.
	Before string `json:"before"`
	After  string `json:"after"`
}

// ChangesTo describes how the roles in the network next differ from r in the network old. A party
// that only changed its key keeps its name, and so is not mentioned.
func (r Roles) ChangesTo(now Roles, old, next ledger.Parties) (all []RoleChange) {
	names := func(p ledger.Parties, holders ...ledger.Origin) string {
		var all []string
		for _, o := range holders {
			if o != (ledger.Origin{}) {
				all = append(all, p.Of(o))
			}
		}
		slices.Sort(all)
		return strings.Join(all, ", ")
	}
	limits := func(above []book.Amount) string {
		var all []string
		for _, a := range above {
			all = append(all, a.Asset.Text(a.Units)+" "+a.Asset.Name())
		}
		slices.Sort(all)
		return strings.Join(all, ", ")
	}
	all = []RoleChange{
		{"writer", names(old, r.Writer), names(next, now.Writer)},
		{"trustees", names(old, r.Trustees...), names(next, now.Trustees...)},
		{"approver", names(old, r.Approver), names(next, now.Approver)},
		{"threshold", limits(r.Above), limits(now.Above)},
	}
	return slices.DeleteFunc(all, func(c RoleChange) bool { return c.Before == c.After })
}

// RolesFor returns the roles that the book old has in the network of s. The shelf from holds old.
// named reports whether the terms of certified handovers name the book's writer.
func (s *Shelf) RolesFor(old *book.Book, from *Shelf) (roles Roles, named bool) {
	return s.rolesBy(old, from, func(ended *Shelf) record.ContentID { return ended.IDInTerms(ended.Terms, old, from) })
}

// rolesBy is like RolesFor. id returns the ID by which the terms that ended a network name the book.
func (s *Shelf) rolesBy(old *book.Book, from *Shelf, id func(ended *Shelf) record.ContentID) (roles Roles, named bool) {
	if s == from {
		return rolesOf(old.Definition()), true
	}
	roles, named = s.Before.rolesBy(old, from, id)
	roles, _ = roles.After(id(s.Before), s.Before.Terms, s.Genesis) // invalid assignments have no effect
	return roles, named && s.Before.Terms != nil && roles.Writer != (ledger.Origin{})
}

// IDInTerms returns the ID that a handover's terms use for the book old. The terms end the network
// of s, and the shelf from holds old. Several IDs are possible, because a proposal names the ID that
// its proposer saw, and the writer may carry the book later or only in part.
func (s *Shelf) IDInTerms(terms *handover.Terms, old *book.Book, from *Shelf) record.ContentID {
	if terms == nil || len(terms.Books) == 0 {
		return old.ID
	}
	assigned := func(id record.ContentID) bool {
		_, ok := terms.Books[id]
		return ok
	}
	if assigned(old.ID) {
		return old.ID
	}
	if f := old.Forward(); f != nil && assigned(f.Book) && from.Link(old).Joined != nil {
		return f.Book
	}
	for ; s != from; s = s.Before {
		for _, b := range s.All() {
			if f := b.Forward(); assigned(b.ID) && f != nil && f.Book == old.ID && s.Unfinished(b) {
				return b.ID
			}
		}
	}
	return old.ID
}
