package treasury

import (
	"context"
	"slices"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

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
	named, err := t.store().Attributions(b)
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
		if isPerson(named.Of(one, one.Donor)) || isPerson(one.Recipient) {
			of.Transactions = append(of.Transactions, *one)
		}
		return nil
	})
	return of, err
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
	person, err := t.store().Person(b, name)
	if err != nil {
		return err
	}
	e := vault.NewEntry(b.ID.String(), *person)
	_, err = t.Vault.Put(ctx, e, vault.NewEntry(e.Ballot, vault.Person{Name: bookvault.DonorNote, Number: ref, Notes: e.ID.String()}))
	return err
}
