package treasury

import (
	"context"

	"github.com/google/uuid"

	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// DonorLetters has the letters to all named donors of a period.
type DonorLetters struct {
	books.BookName
	Donors []*DonorLetter // by name
}

// DonorLetter has one donor's statement, and an acknowledgement for each of its gifts.
type DonorLetter struct {
	Person    vault.Person
	Entry     uuid.UUID // one of the donor's entries in the vault; zero if the name is public
	Statement Donated
	Gifts     []*Acknowledged
}

// DonorLetters returns the letters for a period. Unlike calling [Treasury.Acknowledge] for each
// gift, it reads the book a fixed number of times.
func (t *Treasury) DonorLetters(ctx context.Context, q books.BookQuestion, of books.Period, p problem.Progress) (*DonorLetters, error) {
	givers, err := t.Givers(ctx, q, of, p)
	if err != nil {
		return nil, err
	}
	gifts, err := t.Donors(ctx, q, of, p)
	if err != nil {
		return nil, err
	}
	out := &DonorLetters{BookName: givers.BookName}
	byRef := map[string]*DonorLetter{}
	for _, g := range givers.Givers {
		l := &DonorLetter{Person: g.Person}
		l.Statement = *givers.letterTo(&g)
		for _, gift := range g.Gifts {
			byRef[gift.Ref] = l
		}
		out.Donors = append(out.Donors, l)
	}
	for _, gift := range gifts.Gifts {
		if l := byRef[gift.Ref]; l != nil && gift.entry != uuid.Nil {
			l.Entry = gift.entry
		}
	}
	serials := giftSerials{byRef: map[string]int{}}
	err = t.Books.Transactions(ctx, books.TransactionsQuestion{BookQuestion: q}, p, func(one *books.BookTransaction) error {
		if len(one.Given) == 0 {
			return nil
		}
		number, replaces := serials.add(one)
		if l := byRef[one.Ref]; l != nil {
			l.Gifts = append(l.Gifts, &Acknowledged{
				BookName: givers.BookName,
				By:       givers.head.parties[one.Place.Origin],
				Number:   number,
				Gift:     *one,
				Donor:    l.Person.Name,
				Person:   &l.Person,
				head:     givers.head,
				replaces: replaces,
			})
		}
		return nil
	})
	return out, err
}
