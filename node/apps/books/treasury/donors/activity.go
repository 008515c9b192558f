package donors

import (
	"context"
	"slices"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// Activity holds a person's vault entries and transactions in a book.
type Activity struct {
	books.BookName
	Entries      []vault.Entry // oldest first; the last has the current address
	Transactions []books.BookTransaction
}

// ActivityOf returns all transactions in which a person is the donor or recipient, under a private ID
// or by name. b is the book that q names.
func ActivityOf(ctx context.Context, from books.Reader, v bookvault.Reader, q books.BookQuestion, b *books.BookBalance, who string, p problem.Progress) (*Activity, error) {
	entries, err := v.Whom(b, who)
	if err != nil {
		return nil, err
	}
	of := &Activity{BookName: b.BookName, Entries: entries}
	named, err := v.Attributions(b)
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
	err = from.Transactions(ctx, ask, p, func(one *books.BookTransaction) error {
		// An entry with two names belongs to its recipient too, but a gift counts only for its donor.
		isSecondName := one.Donor != "" && len(one.Given) == 0 && isPerson(one.Recipient)
		if isPerson(named.Of(one)) || isSecondName {
			of.Transactions = append(of.Transactions, *one)
		}
		return nil
	})
	return of, err
}
