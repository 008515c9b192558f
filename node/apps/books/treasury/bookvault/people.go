package bookvault

import (
	"slices"

	"github.com/google/uuid"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/contact"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// EntriesByID returns the vault entries of a book by their private IDs.
func (r Reader) EntriesByID(book *books.BookBalance) (map[string]*vault.Entry, error) {
	if r.vault == nil {
		return nil, nil
	}
	all := map[string]*vault.Entry{}
	for e, err := range r.vault.Of(book.VaultKeys()...) {
		if err != nil {
			return nil, err
		}
		all[e.ID.String()] = &e
	}
	return all, nil
}

// Whom returns one person's vault entries for a book and its predecessors, oldest first. The
// argument who is the person's name or the ID of one of their entries.
//
// Entries with the same name belong to one person unless their numbers or dates of birth differ. In
// that case the name alone is rejected as ambiguous.
func (r Reader) Whom(book *books.BookBalance, who string) ([]vault.Entry, error) {
	if r.vault == nil {
		return nil, nil
	}
	key := vault.PersonKey(who)
	var known *vault.Person
	if id, err := uuid.Parse(who); err == nil {
		e, err := r.vault.Get(id)
		if err != nil {
			return nil, err
		}
		known, key = &e.Person, vault.PersonKey(e.Person.Name)
	}
	var found []vault.Entry
	for e, err := range r.vault.Of(book.VaultKeys()...) {
		if err != nil {
			return nil, err
		}
		if vault.PersonKey(e.Person.Name) == key && (known == nil || contact.SamePerson(known, &e.Person)) {
			found = append(found, e)
		}
	}
	for i := range found {
		if j := slices.IndexFunc(found[:i], func(e vault.Entry) bool { return !contact.SamePerson(&e.Person, &found[i].Person) }); j >= 0 {
			return nil, problem.Refuse(problem.ClassUsage, "ambiguous", "give the ID of a vault entry; search the vault for it",
				"several people have this name, among them those of the vault entries %v and %v", found[j].ID, found[i].ID).Try(problem.SearchVault)
		}
	}
	return found, nil
}

// Person returns the merged details of a known person, or just the name of a new one.
func (r Reader) Person(book *books.BookBalance, who string) (*vault.Person, error) {
	p := &vault.Person{Name: vault.Clean(who)}
	if err := p.Check(); err != nil { // an invalid name could otherwise match a known one
		return nil, err
	}
	known, err := r.Whom(book, who)
	if len(known) == 0 {
		return p, err
	}
	merged := contact.Merge(known)
	if !slices.ContainsFunc(known, func(e vault.Entry) bool { return !contact.SameDonor(merged, &e.Person) }) {
		return merged, nil
	}
	// The name has several addresses. Copying one could give this gift to a namesake.
	if id, err := uuid.Parse(who); err == nil {
		e, err := r.vault.Get(id)
		return &e.Person, err
	}
	return &vault.Person{Name: merged.Name}, nil
}
