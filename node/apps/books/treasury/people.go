package treasury

import (
	"context"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// donorNote is the Name of a vault entry that names a transaction's donor or payee after the fact.
// Its Number is the reference, and its Notes hold the ID of the person's entry. The published
// transaction does not change.
const donorNote = "donor of a gift"

// IsNote reports whether a vault entry holds a note or a document instead of a person.
func IsNote(p *vault.Person) bool {
	switch p.Name {
	case declarationNote, donorNote, importNote, lineNote, oldRuleNote, ruleNote, startersNote, skippedNote, statementNote, stationeryNote:
		return true
	}
	_, document := vault.DocumentPart(p)
	return document || strings.HasPrefix(p.Name, termNotePrefix)
}

// entriesByID returns the vault entries of a book by their private IDs.
func (t *Treasury) entriesByID(book *books.BookBalance) (map[string]*vault.Entry, error) {
	if t.Vault == nil {
		return nil, nil
	}
	all := map[string]*vault.Entry{}
	for e, err := range t.Vault.Of(books.VaultKeys(book)...) {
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
func (t *Treasury) Whom(book *books.BookBalance, who string) ([]vault.Entry, error) {
	if t.Vault == nil {
		return nil, nil
	}
	key := vault.PersonKey(who)
	var known *vault.Person
	if id, err := uuid.Parse(who); err == nil {
		e, err := t.Vault.Get(id)
		if err != nil {
			return nil, err
		}
		known, key = &e.Person, vault.PersonKey(e.Person.Name)
	}
	var found []vault.Entry
	for e, err := range t.Vault.Of(books.VaultKeys(book)...) {
		if err != nil {
			return nil, err
		}
		if vault.PersonKey(e.Person.Name) == key && (known == nil || samePerson(known, &e.Person)) {
			found = append(found, e)
		}
	}
	for i := range found {
		if j := slices.IndexFunc(found[:i], func(e vault.Entry) bool { return !samePerson(&e.Person, &found[i].Person) }); j >= 0 {
			return nil, problem.Refuse(problem.ClassUsage, "ambiguous", "give the ID of a vault entry; search the vault for it",
				"several people have this name, among them those of the vault entries %v and %v", found[j].ID, found[i].ID).Try(problem.SearchVault)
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
		fillGaps(p, &e.Person)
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
	if len(known) == 0 {
		return p, err
	}
	merged := mergeEntries(known)
	if !slices.ContainsFunc(known, func(e vault.Entry) bool { return !sameDonor(merged, &e.Person) }) {
		return merged, nil
	}
	// The name has several addresses. Copying one could give this gift to a namesake.
	if id, err := uuid.Parse(who); err == nil {
		e, err := t.Vault.Get(id)
		return &e.Person, err
	}
	return &vault.Person{Name: merged.Name}, nil
}

// attributions maps the references of entries to the vault IDs of people who were named or
// corrected afterwards.
type attributions map[string]uuid.UUID

// of returns the private ID of the person named afterwards for a transaction or an earlier version
// of it, or else published.
func (a attributions) of(t *books.BookTransaction, published string) string {
	for _, ref := range append([]string{t.Ref}, t.Replaces...) {
		if id, ok := a[ref]; ok {
			return id.String()
		}
	}
	return published
}

func (t *Treasury) attributions(book *books.BookBalance) (attributions, error) {
	notes, err := t.notes(book, donorNote)
	all := attributions{}
	for _, e := range notes {
		if id, err := uuid.Parse(e.Person.Notes); err == nil {
			all[e.Person.Number] = id
		}
	}
	return all, err
}

// Rename names or corrects the donor or payee of an entry. Only the vault changes.
func (t *Treasury) Rename(ctx context.Context, q books.BookQuestion, ref, name string, p problem.Progress) error {
	if t.Vault == nil {
		return vault.ErrNoVault
	}
	b, err := t.Books.Balance(ctx, q, p)
	if err != nil {
		return err
	}
	if _, err := books.Search(ctx, t.Books, books.EntriesQuestion{BookQuestion: q, Ref: ref}, p); err != nil {
		return err
	}
	person, err := t.person(b, name)
	if err != nil {
		return err
	}
	e := vault.NewEntry(b.ID.String(), *person)
	_, err = t.Vault.Put(ctx, e, vault.NewEntry(e.Ballot, vault.Person{Name: donorNote, Number: ref, Notes: e.ID.String()}))
	return err
}

// OfPerson holds a person's vault entries and transactions in a book.
type OfPerson struct {
	books.BookName
	Entries      []vault.Entry // oldest first; the last has the current address
	Transactions []books.BookTransaction

	balance *books.BookBalance
}

// Of returns all transactions in which a person is the donor or recipient, under a private ID or by
// name.
func (t *Treasury) Of(ctx context.Context, q books.BookQuestion, who string, p problem.Progress) (*OfPerson, error) {
	b, err := t.Books.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	of := &OfPerson{BookName: b.BookName, balance: b}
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
	isPerson := func(party string) bool { return party != "" && slices.Contains(people, party) }
	err = t.Books.Transactions(ctx, ask, p, func(one *books.BookTransaction) error {
		if isPerson(named.of(one, one.Donor)) || isPerson(one.Recipient) {
			of.Transactions = append(of.Transactions, *one)
		}
		return nil
	})
	return of, err
}
