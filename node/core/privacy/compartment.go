// Package privacy divides the vault into compartments, decides which role owns each, and erases people
// from every store that holds them. Each application describes its own data with an [App].
//
// This package is internal to pyvnode, and can change with every release.
package privacy

import (
	"slices"
	"strings"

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
	Earlier    []string // tags of the books that it continues
	Unfinished bool     // the vote or meeting has not closed

	// Owners are the roles that a user needs, all together, to see and erase it.
	Owners users.Roles
	// Warnings, if not nil, returns the warnings for an erasure from the compartment.
	Warnings func(*Erasure) []string
}

// OwnedBy reports whether a user with these roles may see and erase the compartment.
func (c Compartment) OwnedBy(roles users.Roles) bool {
	return c.Owners != 0 && roles&c.Owners == c.Owners
}

// Index maps tags to compartments.
type Index struct {
	apps  Apps
	byTag map[string]*Compartment
}

// NewIndex returns an index of the compartments that every vault has.
func NewIndex(apps Apps) Index {
	ix := Index{apps: apps, byTag: map[string]*Compartment{}}
	for _, app := range apps {
		for _, c := range app.Compartments {
			ix.Add(c)
		}
	}
	return ix
}

// Add adds a compartment, with those of its tags that are still free. Add votes before books, so that
// a book cannot acquire voters by naming their ballot as its predecessor.
func (ix Index) Add(c Compartment) {
	wanted := c.Tags
	c.Tags = nil
	for _, tag := range wanted {
		if ix.byTag[tag] == nil {
			c.Tags = append(c.Tags, tag)
			ix.byTag[tag] = &c
		}
	}
}

// Of returns the compartment of a tag.
func (ix Index) Of(tag string) Compartment {
	if c := ix.byTag[tag]; c != nil {
		return *c
	}
	return Compartment{
		Kind:   Unknown,
		Title:  "Unknown vote or book " + tag[:min(len(tag), 8)],
		Tags:   []string{tag},
		Owners: users.Officer | users.Treasurer, // it could hold voters or donors
	}
}

// Titled returns the first tag of each compartment that has a title.
func (ix Index) Titled(title string) (tags []string) {
	for tag, c := range ix.byTag {
		if c.Title == title && c.Tags[0] == tag {
			tags = append(tags, tag)
		}
	}
	return tags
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
		tags = slices.Concat(tags, c.Tags, c.Earlier)
	}
	tags = slices.DeleteFunc(tags, func(tag string) bool { return ix.Of(tag).Kind != Book })
	for tag, c := range ix.byTag {
		if c.Kind == Readings {
			tags = append(tags, tag)
		}
	}
	return tags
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
func (apps Apps) SearchIn(v *vault.Vault, text string, limit int, tags ...string) (found []vault.Entry, more int, err error) {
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
		case !apps.isNote(&e.Person), listed(&e.Person), !inNotes(&e.Person):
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
