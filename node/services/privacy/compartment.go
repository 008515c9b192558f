// Package privacy divides the vault into compartments, decides which role owns each, and erases people
// from every store that holds them.
//
// This package is internal to pyvnode, and can change with every release.
package privacy

import (
	"context"
	"slices"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/vault"
)

// Kind says what a compartment belongs to.
type Kind string

// The kinds of compartments.
const (
	Members  Kind = "members"
	Vote     Kind = "vote"
	Meeting  Kind = "meeting"
	Book     Kind = "book"
	Readings Kind = "readings" // how to read bank statements
	Untagged Kind = "untagged"
	Unknown  Kind = "unknown" // the ledger has no such ballot or book
)

// Compartment is the part of the vault that belongs to one vote, meeting, book or list.
type Compartment struct {
	Kind       Kind
	Title      string
	Tags       []string // its values of [vault.Entry.Ballot], oldest first
	Unfinished bool     // the vote or meeting has not closed

	earlier []string // tags of the books that it continues
}

// OwnedBy reports whether a user with these roles may see and erase the compartment.
func (c Compartment) OwnedBy(roles users.Roles) bool {
	officer, treasurer := roles.Any(users.Officer), roles.Any(users.Treasurer)
	switch c.Kind {
	case Book, Readings:
		return treasurer
	case Unknown: // it could hold voters or donors
		return officer && treasurer
	}
	return officer
}

// Index maps tags to compartments. Add votes before books: the first claim to a tag wins, so a book
// cannot acquire voters by naming their ballot as its predecessor.
type Index map[string]*Compartment

// NewIndex returns an index of the compartments that every vault has.
func NewIndex() Index {
	ix := Index{}
	ix.add(Compartment{Kind: Members, Title: "Member list"}, vault.MemberList)
	ix.add(Compartment{Kind: Readings, Title: "Settings for bank statements"}, treasury.ReadingsKey)
	ix.add(Compartment{Kind: Untagged, Title: "People without a vote or book"}, "")
	return ix
}

// add gives a compartment those of the tags that are still free.
func (ix Index) add(c Compartment, tags ...string) {
	for _, tag := range tags {
		if ix[tag] == nil {
			c.Tags = append(c.Tags, tag)
			ix[tag] = &c
		}
	}
}

// AddVotes adds all votes and meetings, with their amendments.
func (ix Index) AddVotes(ctx context.Context, e ballots.Reader) error {
	all, err := e.List(ctx, ballots.ListBallots{Earlier: true}, nil)
	slices.SortStableFunc(all, func(a, b ballots.ListedBallot) int { return len(b.Amends) - len(a.Amends) })
	for _, b := range all {
		c := Compartment{Kind: Vote, Title: b.Title, Unfinished: b.Phase != election.PhaseClosed && b.Ended.IsZero()}
		if b.IsMeeting {
			c.Kind = Meeting
		}
		var tags []string
		if b.Official {
			for _, id := range b.Amends {
				tags = append(tags, id.String())
			}
		}
		ix.add(c, append(tags, b.ID.String())...)
	}
	return err
}

// AddBooks adds all books, under every ID that they have had.
func (ix Index) AddBooks(ctx context.Context, r books.Reader) error {
	listed, err := r.List(ctx, books.ListBooks{Earlier: true}, nil)
	if err != nil {
		return err
	}
	all := make([]*books.BookBalance, len(listed))
	for i, b := range listed {
		if all[i], err = r.Balance(ctx, books.BookQuestion{Book: b.ID.String()}, nil); err != nil {
			return err
		}
	}

	aliases := func(b *books.BookBalance) []string { return b.StableIDOf(b.ID).Keys() }
	slices.SortStableFunc(all, func(a, b *books.BookBalance) int { return len(aliases(b)) - len(aliases(a)) })
	for _, b := range all {
		ix.add(Compartment{Kind: Book, Title: b.Title, earlier: b.VaultKeys()}, aliases(b)...)
	}
	for _, b := range all {
		ix.add(Compartment{Kind: Book, Title: b.Title + " (earlier book)"}, b.VaultKeys()...)
	}
	return nil
}

// Of returns the compartment of a tag.
func (ix Index) Of(tag string) Compartment {
	if c := ix[tag]; c != nil {
		return *c
	}
	return Compartment{Kind: Unknown, Title: "Unknown vote or book " + tag[:min(len(tag), 8)], Tags: []string{tag}}
}

// Owned returns the compartments of v that have entries and belong to the roles, oldest first.
func (ix Index) Owned(v *vault.Vault, roles users.Roles) (all []Compartment, err error) {
	tags, err := v.Tags()
	seen := map[string]bool{}
	for _, tag := range tags {
		if c := ix.Of(tag); c.OwnedBy(roles) && !seen[c.Tags[0]] {
			seen[c.Tags[0]] = true
			all = append(all, c)
		}
	}
	return all, err
}

// ForTreasurer returns the tags that the next treasurer of some books needs. It never returns a vote's.
func (ix Index) ForTreasurer(bookIDs []string) (tags []string) {
	for _, id := range bookIDs {
		c := ix.Of(id)
		tags = slices.Concat(tags, c.Tags, c.earlier)
	}
	tags = slices.DeleteFunc(tags, func(tag string) bool { return ix.Of(tag).Kind != Book })
	return append(tags, treasury.ReadingsKey)
}

// Search is like [vault.Vault.Search] within the compartments that the roles own. It also searches
// notes, since a bank's description of a payment often names the payer.
func (ix Index) Search(v *vault.Vault, roles users.Roles, text string, limit int) (found []vault.Entry, more int, err error) {
	matches, inNotes := vault.Matcher(text), mentions(text)
	for e, err := range v.All() {
		switch {
		case err != nil:
			return nil, 0, err
		case !ix.Of(e.Ballot).OwnedBy(roles), !matches(&e.Person) && !inNotes(&e.Person):
		case len(found) < limit:
			found = append(found, e)
		default:
			more++
		}
	}
	return found, more, nil
}

// SearchIn is like [vault.Vault.SearchIn], but after the people it lists the notes and documents that mention
// the name, such as the names for a meeting's minutes.
func SearchIn(v *vault.Vault, text string, limit int, tags ...string) (found []vault.Entry, more int, err error) {
	if found, more, err = v.SearchIn(text, limit, tags...); err != nil {
		return nil, 0, err
	}
	entries := v.Of(tags...)
	if slices.Contains(tags, "") {
		entries = v.All()
	}
	listed, inNotes := vault.Matcher(text), mentions(text)
	for e, err := range entries {
		switch {
		case err != nil:
			return nil, 0, err
		case !treasury.IsNote(&e.Person), listed(&e.Person), !inNotes(&e.Person):
		case len(found) < limit:
			found = append(found, e)
		default:
			more++
		}
	}
	return found, more, nil
}

// mentions returns a function that reports whether an entry's notes have all words of a name, in any order.
func mentions(name string) func(*vault.Person) bool {
	wanted := strings.Fields(vault.Fold(name))
	return func(p *vault.Person) bool {
		text, ok := p.DocumentPart()
		if !ok {
			text = p.Notes
		}
		words := strings.Fields(vault.Fold(text))
		return len(wanted) > 0 && !slices.ContainsFunc(wanted, func(w string) bool { return !slices.Contains(words, w) })
	}
}
