package mail

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"

	"golang.org/x/text/language"

	"pyvnode/node/books"
	"pyvnode/node/books/treasury"
	"pyvnode/node/text/locale"
	"pyvnode/node/text/paper"
	"pyvnode/node/vault"
)

// donors returns the audience of a book's mailing: a target per donor for statements, and per gift
// for acknowledgements.
func (s *Service) donors(ctx context.Context, v *vault.Vault, m *Mailing, spoken language.Tag) (*audience, error) {
	t := &treasury.Treasury{Books: s.o.Books, Vault: v, Letterhead: treasury.Letterhead{Public: s.o.Status().Public}}
	b, err := t.Books.Balance(ctx, books.BookQuestion{Book: m.Of}, nil)
	if err != nil {
		return nil, err
	}
	if err := books.RequireHistory(b); err != nil {
		return nil, err
	}
	book := books.StableIDOf(b, b.ID)
	letters, err := t.DonorLetters(ctx, books.BookQuestion{Book: m.Of}, m.Period, nil)
	if err != nil {
		return nil, err
	}
	a := &audience{Report: Report{Kind: m.Kind, ID: letters.ID, Title: letters.Title}, subjects: book.Aliases()}
	organisation := s.o.Branding().Name
	for i, donor := range letters.Donors {
		tag := cmp.Or(locale.Spoken(donor.Person.Language), spoken, english)
		add := func(id, key string, page func() *paper.Page) {
			a.targets = append(a.targets, &target{
				Recipient: Recipient{ID: id, Name: donor.Person.Name, Address: donor.Person.Email}, person: fmt.Sprint(i), entry: donor.Entry,
				compose: func(bool) *Letter {
					c := newLetter(tag, key+".subject", "Organisation", organisation)
					c.say("greeting", "Name", donor.Person.Name)
					c.say(key + ".body")
					addPage(c, page())
					return c.Letter
				},
			})
		}
		if m.Kind == Statement {
			add(statementID(&donor.Statement), "statement", func() *paper.Page {
				donor.Statement.Language = tag
				return donor.Statement.Page()
			})
			continue
		}
		for _, gift := range donor.Gifts {
			add(gift.Gift.Ref, "acknowledgement", func() *paper.Page {
				gift.Language = tag
				return gift.Page()
			})
		}
	}
	return a, a.inheritSent(v, book.Keys()...)
}

// statementID identifies a statement by its period and gifts, so that one that has changed since it
// was sent counts as not sent.
func statementID(d *treasury.Donated) string {
	h := sha256.New()
	_, _ = fmt.Fprintln(h, d.Since, d.Until) // a hash never fails
	for _, g := range d.Gifts {
		_, _ = fmt.Fprintf(h, "%q %q %q\n", g.Ref, g.Kept, g.Asset.Name())
	}
	return fmt.Sprintf("%x", h.Sum(nil)[:8])
}

// addPage adds the content of a printed letter.
func addPage(c composer, p *paper.Page) {
	facts := Block{Heading: p.Title}
	for _, pair := range p.About {
		facts.Rows = append(facts.Rows, pair[:])
	}
	c.add(facts)
	if len(p.Rows) > 0 {
		heads := make([]string, len(p.Heads))
		for i, head := range p.Heads {
			heads[i] = head.Name
		}
		c.add(Block{Rows: append([][]string{heads}, p.Rows...)})
	}
	for _, note := range p.Notes {
		c.add(Block{Text: note})
	}
}
