package treasury

import (
	"context"
	"iter"
	"slices"

	"github.com/google/uuid"

	"pyvnode/node/ballots/roll"
	"pyvnode/node/books"
	"pyvnode/node/problem"
	"pyvnode/node/vault"
)

// donorNote is the Name of a vault entry that attributes a gift to a donor after the fact. Its
// Number is the gift's reference, and its Notes hold the ID of the donor's entry. The published
// gift does not change.
const donorNote = "donor of a gift"

// entriesOf yields the vault entries of a book and its predecessors, including one in an earlier
// network, oldest first.
func (t *Treasury) entriesOf(book *books.BookBalance) iter.Seq2[vault.Entry, error] {
	all := []string{book.ID.String()}
	for _, id := range book.Before {
		all = append(all, id.String())
	}
	if book.Forward != nil {
		all = append(all, book.Forward.Book.String())
	}
	return t.Vault.Of(all...)
}

// Whom returns one person's vault entries for a book and its predecessors, oldest first. The
// argument who is the person's name or the ID of one of their entries.
//
// Entries with the same name belong to one person unless their numbers or dates of birth differ. In
// that case the name alone is rejected as ambiguous.
func (t *Treasury) Whom(book *books.BookBalance, who string) ([]vault.Entry, error) {
	if t.Vault == nil {
		return nil, nil
	}
	key := roll.PersonKey(who)
	var known *vault.Person
	if id, err := uuid.Parse(who); err == nil {
		e, err := t.Vault.Get(id)
		if err != nil {
			return nil, err
		}
		known, key = &e.Person, roll.PersonKey(e.Person.Name)
	}
	var found []vault.Entry
	for e, err := range t.entriesOf(book) {
		if err != nil {
			return nil, err
		}
		if roll.PersonKey(e.Person.Name) == key && (known == nil || samePerson(known, &e.Person)) {
			found = append(found, e)
		}
	}
	for i := range found {
		if j := slices.IndexFunc(found[:i], func(e vault.Entry) bool { return !samePerson(&e.Person, &found[i].Person) }); j >= 0 {
			return nil, problem.Refuse(problem.ClassUsage, "ambiguous", "give the ID of an entry; search the vault for it",
				"several people have this name, among them those of the entries %v and %v", found[j].ID, found[i].ID).Try(problem.SearchVault)
		}
	}
	return found, nil
}

// samePerson reports whether two entries with the same name can belong to one person.
func samePerson(a, b *vault.Person) bool {
	differ := func(a, b string) bool { return a != "" && b != "" && a != b }
	return !differ(vault.Fold(a.Number), vault.Fold(b.Number)) && !differ(a.Born, b.Born)
}

// mergeEntries combines a person's entries. The newest wins, and older ones fill in its gaps, such
// as the address that a bank statement lacks.
func mergeEntries(entries []vault.Entry) *vault.Person {
	p := &vault.Person{}
	for _, e := range slices.Backward(entries) {
		for i, field := range p.Fields() {
			if *field.Text == "" {
				*field.Text = *e.Person.Fields()[i].Text
			}
		}
	}
	return p
}

// person returns the merged details of a known person, or just the name of a new one.
func (t *Treasury) person(book *books.BookBalance, who string) (*vault.Person, error) {
	p := &vault.Person{Name: vault.Clean(who)}
	if err := p.Check(); err != nil { // an invalid name could otherwise match a known one
		return nil, err
	}
	known, err := t.Whom(book, who)
	if len(known) > 0 {
		p = mergeEntries(known)
	}
	return p, err
}

// attributions returns the entry IDs of donors that were added or corrected afterwards, by gift
// reference.
func (t *Treasury) attributions(book *books.BookBalance) (map[string]uuid.UUID, error) {
	all := map[string]uuid.UUID{}
	if t.Vault == nil {
		return all, nil
	}
	for e, err := range t.entriesOf(book) {
		if err != nil {
			return nil, err
		}
		if id, err := uuid.Parse(e.Person.Notes); e.Person.Name == donorNote && err == nil {
			all[e.Person.Number] = id
		}
	}
	return all, nil
}

// OfPerson holds a person's vault entries and transactions in a book.
type OfPerson struct {
	books.BookName
	Entries      []vault.Entry // oldest first; the last has the current address
	Transactions []books.BookTransaction
}

// Of returns all transactions in which a person is the donor or recipient, under a private ID or by
// name.
func (t *Treasury) Of(ctx context.Context, q books.BookQuestion, who string, p problem.Progress) (*OfPerson, error) {
	b, err := t.Books.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	of := &OfPerson{BookName: b.BookName}
	if of.Entries, err = t.Whom(b, who); err != nil {
		return nil, err
	}
	named, err := t.attributions(b)
	if err != nil {
		return nil, err
	}
	people := []string{vault.Clean(who)}
	for _, e := range of.Entries {
		people = append(people, e.ID.String(), e.Person.Name)
	}
	ask := books.TransactionsQuestion{BookQuestion: q, People: people}
	if len(named) > 0 { // attributed gifts have another donor, or none, in the ledger
		ask.People = nil
	}
	err = t.Books.Transactions(ctx, ask, p, func(one *books.BookTransaction) error {
		donor := one.Donor
		if id, ok := named[one.Ref]; ok {
			donor = id.String()
		}
		if donor != "" && slices.Contains(people, donor) || one.Recipient != "" && slices.Contains(people, one.Recipient) {
			of.Transactions = append(of.Transactions, *one)
		}
		return nil
	})
	return of, err
}
