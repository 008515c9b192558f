package mail

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"

	"golang.org/x/text/language"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/letters"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/base/text/paper"
	"pyvnode/node/base/vault"
)

// donors returns the audience of a book's mailing: a target per donor for statements, and per gift
// for acknowledgements.
func (s *Service) donors(ctx context.Context, v *vault.Vault, m *Mailing, spoken language.Tag) (*audience, error) {
	_, public := s.o.Links()
	composer := letters.Composer{Books: s.o.Books, Vault: bookvault.NewReader(v), Letterhead: letters.Letterhead{Public: public}}
	b, err := s.o.Books.Balance(ctx, books.BookQuestion{Book: m.Of}, nil)
	if err != nil {
		return nil, err
	}
	composer.Letterhead.MembersOnly = s.o.HidesBook != nil && s.o.HidesBook(ctx, b.ID)
	if err := b.RequireHistory(); err != nil {
		return nil, err
	}
	book := b.StableIDOf(b.ID)
	all, err := composer.Mailing(ctx, books.BookQuestion{Book: m.Of}, m.Period, nil)
	if err != nil {
		return nil, err
	}
	a := &audience{Report: Report{Kind: m.Kind, ID: all.ID, Title: all.Title}, subjects: book.Aliases(), public: public}
	organisation := cmp.Or(all.LegalName, s.o.Branding().Name)
	for i, donor := range all.Donors {
		tag := cmp.Or(locale.Spoken(donor.Person.Language), spoken, english)
		add := func(id, key string, gifts []*letters.Acknowledgement, page func() *paper.Page) {
			states := giftStates{}
			for _, g := range gifts {
				states.add(&g.Gift)
			}
			entries, withheld := s.giftEntries(gifts, composer.Letterhead.MembersOnly)
			if withheld {
				a.Warnings = []string{receiptsWithheld}
			}
			a.targets = append(a.targets, &target{
				Recipient: Recipient{ID: id, Name: donor.Person.Name, Address: donor.Person.Email}, person: fmt.Sprint(i), entry: donor.Entry,
				gifts:   states,
				entries: entries,
				compose: func(bool) *Letter {
					c := newLetter(tag, key+".subject", "Organisation", organisation)
					c.Organisation = all.LegalName
					c.say("greeting", "Name", donor.Person.Name)
					c.say(key + ".body")
					addPage(c, page())
					return c.Letter
				},
			})
		}
		if m.Kind == Statement {
			add(statementID(&donor.Statement), "statement", donor.Gifts, func() *paper.Page {
				donor.Statement.Language = tag
				page := donor.Statement.Page()
				page.Notes = page.Notes[1:] // the first is the thanks, with which the email begins
				return page
			})
			continue
		}
		for _, gift := range donor.Gifts {
			add(gift.Gift.Ref, "acknowledgement", []*letters.Acknowledgement{gift}, func() *paper.Page {
				gift.Language = tag
				return gift.Page()
			})
		}
	}
	return a, a.inheritSent(v, book.Keys()...)
}

// giftStates holds the facts of gifts that letters repeat, by reference.
type giftStates map[string]string

func (all giftStates) add(t *books.BookTransaction) {
	if len(t.Given) > 0 {
		state, _ := json.Marshal([]any{t.Day(), t.Reversed, t.Given, t.Refunded}) // plain values
		all[t.Ref] = string(state)
	}
}

const giftsChanged = "a gift was changed before it was sent"

// checkGifts returns an [outdatedError] if a gift in a queued letter has been corrected or refunded.
func (s *Service) checkGifts(ctx context.Context, o *outbox, d *delivery) error {
	now, read := o.gifts[d.Subject]
	if !read {
		now = giftStates{}
		q := books.TransactionsQuestion{BookQuestion: books.BookQuestion{Book: d.Subject.String()}}
		err := s.o.Books.Transactions(ctx, q, nil, func(t *books.BookTransaction) error {
			now.add(t)
			return nil
		})
		if isNotFound(err) { // it ended with an earlier network, so it cannot change
			now = nil
		} else if err != nil {
			return err
		}
		o.gifts[d.Subject] = now
	}
	for ref, then := range d.Message.Gifts {
		if now != nil && now[ref] != then {
			return outdatedError(giftsChanged)
		}
	}
	return nil
}

// statementID identifies a statement by its period and gifts, so that one that has changed since it
// was sent counts as not sent.
func statementID(d *letters.Statement) string {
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
