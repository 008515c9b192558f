package letters

import (
	"context"
	"slices"

	"github.com/google/uuid"
	"golang.org/x/text/language"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/contact"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// Acknowledgement is the acknowledgement of a gift that is sent to its donor.
type Acknowledgement struct {
	books.BookName
	By     string                `json:"by"`     // the receiving party; not the current writer if the book changed hands
	Number int                   `json:"number"` // the gift's serial number in the book, from 1; it never changes
	Gift   books.BookTransaction `json:"gift"`
	Donor  string                `json:"donor,omitempty"`  // a public name, or the name in the vault
	Person *vault.Person         `json:"person,omitempty"` // from the vault
	// Language is the language of the letter; see [Acknowledgement.Page].
	Language language.Tag `json:"-"`

	head     letterContext
	replaces []int // the serial numbers of the gift's earlier, corrected versions, oldest first
}

// giftSerials assigns serial numbers to a book's gifts, which must be added in the book's order.
type giftSerials struct {
	last  int
	byRef map[string]int
}

// add returns the next gift's serial number, and those of its earlier versions, oldest first.
func (s *giftSerials) add(gift *books.BookTransaction) (number int, replaces []int) {
	for _, ref := range slices.Backward(gift.Replaces) {
		if earlier, ok := s.byRef[ref]; ok {
			replaces = append(replaces, earlier)
		}
	}

	s.last++
	s.byRef[gift.Ref] = s.last
	return s.last, replaces
}

// Acknowledge returns the acknowledgement of the gift with the given reference.
func (c Composer) Acknowledge(ctx context.Context, q books.TraceQuestion, p problem.Progress) (*Acknowledgement, error) {
	balance, err := c.Books.Balance(ctx, q.BookQuestion, p)
	if err != nil {
		return nil, err
	}
	out := &Acknowledgement{BookName: balance.BookName}
	if out.head, err = c.letterContext(ctx, balance); err != nil {
		return nil, err
	}

	serials := giftSerials{byRef: map[string]int{}}
	if err := c.Books.Transactions(ctx, books.TransactionsQuestion{BookQuestion: q.BookQuestion}, p, func(one *books.BookTransaction) error {
		if len(one.Given) == 0 {
			return nil
		}
		if number, replaces := serials.add(one); one.Ref == q.Ref {
			out.Gift = *one
			out.Number = number
			out.replaces = replaces
		}
		return nil
	}); err != nil {
		return nil, err
	}
	switch {
	case out.Number == 0:
		return nil, problem.Refuse(problem.ClassNotFound, "no-such-gift", out.See("transactions"), "the book has no gift %q", record.Shorten(q.Ref)).
			Try(problem.ShowTransactions, out.Short())
	case out.Gift.Reversed:
		return nil, problem.Refuse(problem.ClassFailure, "reversed", "acknowledge the gift that was booked in its place", "gift %s was booked wrongly, and corrected", out.Gift.Ref)
	}
	out.By = out.head.parties[out.Gift.Place.Origin]
	named, err := c.Vault.Attributions(balance)
	if err != nil {
		return nil, err
	}
	donor := named.Of(&out.Gift)
	id, err := uuid.Parse(donor)
	if err != nil {
		out.Donor = donor
		return out, nil
	}
	if !c.Vault.IsOpen() {
		return out, nil
	}
	if e, err := c.Vault.Get(id); err == nil {
		out.Person = &e.Person
		if all, err := c.Vault.Whom(balance, id.String()); err == nil && len(all) > 0 { // entries from bank statements have no address
			if merged := contact.Merge(append(all, e)); !slices.ContainsFunc(all, func(other vault.Entry) bool { return !contact.SameDonor(merged, &other.Person) }) {
				out.Person = merged
			}
		}
		out.Donor = out.Person.Name
	}
	return out, nil
}
