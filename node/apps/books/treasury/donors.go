package treasury

import (
	"cmp"
	"context"
	"slices"

	"github.com/google/uuid"
	"golang.org/x/text/language"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/contact"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// Donated lists a donor's gifts in a period, net of refunds.
type Donated struct {
	books.BookName
	books.Days
	Donor  string               `json:"donor"` // the name in the vault, or else as requested
	Gifts  []DonatedGift        `json:"gifts"` // by date
	Totals []books.AssetBalance `json:"totals"`
	// Language is the language of the letter; see [Donated.Page].
	Language language.Tag `json:"-"`

	person   *vault.Person // provides the address on the letter
	declared string        // the date of a tax declaration that is still in force
	head     letterContext
}

// DonatedGift is a gift that was not fully refunded.
type DonatedGift struct {
	Ref    string     `json:"ref"`
	Date   book.Date  `json:"date"`
	Fund   string     `json:"fund"`
	Asset  book.Asset `json:"asset"`
	Given  string     `json:"given"`
	Kept   string     `json:"kept"` // Given minus refunds
	InKind bool       `json:"in_kind,omitempty"`
	// Reversed is never set, because reversed gifts are omitted.
	Reversed bool `json:"reversed,omitempty"`

	units int64 // Kept in the asset's smallest units
}

// givenBy returns the net amounts of a gift, per asset. It omits gifts that were reversed or fully
// refunded.
func givenBy(gift *books.BookTransaction) (all []DonatedGift) {
	for _, given := range gift.Given {
		if units := gift.KeptUnits(given.Asset); units > 0 {
			all = append(all, DonatedGift{gift.Ref, gift.Day(), gift.Moves[0].Fund, given.Asset, given.Balance, gift.Kept(given.Asset), gift.Type == book.InKind, false, units})
		}
	}
	return all
}

// Donated lists a donor's gifts. Without a vault, who must be a private ID or a public name.
func (t *Treasury) Donated(ctx context.Context, q books.BookQuestion, who string, of books.Period, p problem.Progress) (*Donated, error) {
	days, err := of.Days()
	if err != nil {
		return nil, err
	}
	found, err := t.Of(ctx, q, who, p)
	if err != nil {
		return nil, err
	}
	out := &Donated{BookName: found.BookName, Days: days, Donor: vault.Clean(who), Gifts: []DonatedGift{}, Totals: []books.AssetBalance{}}
	if out.head, err = t.letterContext(ctx, found.balance); err != nil {
		return nil, err
	}

	if len(found.Entries) > 0 {
		out.Donor = contact.Merge(found.Entries).Name
	}
	if len(found.Transactions) == 0 {
		return nil, problem.Refuse(problem.ClassNotFound, "no-such-donor", "give the name as the vault has it, or the private ID of a gift", "the book has no entries for this person")
	}
	others, err := t.giftsOfNamesakes(ctx, q, who, found, p)
	if err != nil {
		return nil, err
	}
	for i := range found.Transactions {
		gift := &found.Transactions[i]
		if others[gift.Ref] || gift.Day() < days.Since || gift.Day() > days.Until {
			continue
		}
		out.Gifts = append(out.Gifts, givenBy(gift)...)
	}
	slices.SortStableFunc(out.Gifts, func(a, b DonatedGift) int { return cmp.Compare(a.Date, b.Date) })
	out.Totals = totalOf(out.Gifts)
	return out, t.addressLetter(ctx, q, of, out)
}

// addressLetter gives one donor's letter the address and declaration that it has among all letters.
func (t *Treasury) addressLetter(ctx context.Context, q books.BookQuestion, of books.Period, d *Donated) error {
	if t.Vault == nil || len(d.Gifts) == 0 {
		return nil
	}
	all, err := t.Givers(ctx, q, of, nil)
	if err != nil {
		return err
	}
	for i := range all.Givers {
		if g := &all.Givers[i]; slices.Contains(g.Gifts, d.Gifts[0]) {
			d.person = &g.Person
			d.declared = g.inForce
		}
	}
	return nil
}

// giftsOfNamesakes returns the references of the gifts that were found by name but belong to other
// people. If there are any, who must be the ID of an entry.
func (t *Treasury) giftsOfNamesakes(ctx context.Context, q books.BookQuestion, who string, found *OfPerson, p problem.Progress) (map[string]bool, error) {
	if len(found.Entries) < 2 {
		return nil, nil
	}
	all, err := t.Donors(ctx, q, books.Period{}, p)
	if err != nil {
		return nil, err
	}
	refs := map[string]bool{}
	for i := range found.Transactions {
		refs[found.Transactions[i].Ref] = true
	}
	donors := groupByDonor(slices.DeleteFunc(all.Gifts, func(g GiftOf) bool { return !refs[g.Ref] || g.isVoid() }))
	if len(donors) < 2 {
		return nil, nil
	}
	for _, donor := range donors {
		if slices.ContainsFunc(donor.gifts, func(g *GiftOf) bool { return g.entry.String() == who }) {
			for _, g := range donor.gifts {
				delete(refs, g.Ref)
			}
			return refs, nil
		}
	}
	return nil, problem.Refuse(problem.ClassUsage, "ambiguous", "give the ID of a vault entry; if it is one donor who has moved, give all their gifts the new address",
		"donors at different addresses have this name, among them those of the vault entries %v and %v", donors[0].gifts[0].entry, donors[1].gifts[0].entry).Try(problem.SearchVault)
}

// Acknowledged is the acknowledgement of a gift that is sent to its donor.
type Acknowledged struct {
	books.BookName
	By     string                `json:"by"`     // the receiving party; not the current writer if the book changed hands
	Number int                   `json:"number"` // the gift's serial number in the book, from 1; it never changes
	Gift   books.BookTransaction `json:"gift"`
	Donor  string                `json:"donor,omitempty"`  // a public name, or the name in the vault
	Person *vault.Person         `json:"person,omitempty"` // from the vault
	// Language is the language of the letter; see [Acknowledged.Page].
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
func (t *Treasury) Acknowledge(ctx context.Context, q books.TraceQuestion, p problem.Progress) (*Acknowledged, error) {
	balance, err := t.Books.Balance(ctx, q.BookQuestion, p)
	if err != nil {
		return nil, err
	}
	out := &Acknowledged{BookName: balance.BookName}
	if out.head, err = t.letterContext(ctx, balance); err != nil {
		return nil, err
	}

	serials := giftSerials{byRef: map[string]int{}}
	if err := t.Books.Transactions(ctx, books.TransactionsQuestion{BookQuestion: q.BookQuestion}, p, func(one *books.BookTransaction) error {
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
	named, err := t.store().Attributions(balance)
	if err != nil {
		return nil, err
	}
	id, err := uuid.Parse(named.Of(&out.Gift, out.Gift.Donor))
	if err != nil {
		out.Donor = out.Gift.Donor
		return out, nil
	}
	if t.Vault == nil {
		return out, nil
	}
	if e, err := t.Vault.Get(id); err == nil {
		out.Person = &e.Person
		if all, err := t.Whom(balance, id.String()); err == nil && len(all) > 0 { // entries from bank statements have no address
			if merged := contact.Merge(append(all, e)); !slices.ContainsFunc(all, func(other vault.Entry) bool { return !contact.SameDonor(merged, &other.Person) }) {
				out.Person = merged
			}
		}
		out.Donor = out.Person.Name
	}
	return out, nil
}
