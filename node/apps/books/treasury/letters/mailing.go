package letters

import (
	"context"

	"github.com/google/uuid"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/donors"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// Mailing has the letters to all named donors of a period.
type Mailing struct {
	books.BookName
	Donors []*DonorLetter // by name
}

// DonorLetter has one donor's statement, and an acknowledgement for each of its gifts.
type DonorLetter struct {
	Person    vault.Person
	Entry     uuid.UUID // one of the donor's entries in the vault; zero if the name is public
	Statement Statement
	Gifts     []*Acknowledgement
}

// Mailing returns the letters for a period. Unlike calling [Composer.Acknowledge] for each
// gift, it reads the book a fixed number of times.
func (c Composer) Mailing(ctx context.Context, q books.BookQuestion, of books.Period, p problem.Progress) (*Mailing, error) {
	givers, err := c.MailMerge(ctx, q, of, p)
	if err != nil {
		return nil, err
	}
	gifts, err := donors.Read(ctx, c.Books, c.Vault, q, of, p)
	if err != nil {
		return nil, err
	}
	out := &Mailing{BookName: givers.BookName}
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
		if l := byRef[gift.Ref]; l != nil && gift.Entry != uuid.Nil {
			l.Entry = gift.Entry
		}
	}
	serials := giftSerials{byRef: map[string]int{}}
	err = c.Books.Transactions(ctx, books.TransactionsQuestion{BookQuestion: q}, p, func(one *books.BookTransaction) error {
		if len(one.Given) == 0 {
			return nil
		}
		number, replaces := serials.add(one)
		if l := byRef[one.Ref]; l != nil {
			l.Gifts = append(l.Gifts, &Acknowledgement{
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
