package letters

import (
	"cmp"
	"context"
	"slices"

	"golang.org/x/text/language"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/contact"
	"pyvnode/node/apps/books/treasury/donors"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// Statement lists a donor's gifts in a period, net of refunds.
type Statement struct {
	books.BookName
	books.Days
	Donor  string               `json:"donor"` // the name in the vault, or else as requested
	Gifts  []donors.DonatedGift `json:"gifts"` // by date
	Totals []books.AssetBalance `json:"totals"`
	// Language is the language of the letter; see [Statement.Page].
	Language language.Tag `json:"-"`

	person   *vault.Person // provides the address on the letter
	declared string        // the date of a tax declaration that is still in force
	head     letterContext
}

// Statement lists a donor's gifts. Without a vault, who must be a private ID or a public name.
func (c Composer) Statement(ctx context.Context, q books.BookQuestion, who string, of books.Period, p problem.Progress) (*Statement, error) {
	days, err := of.Days()
	if err != nil {
		return nil, err
	}
	b, err := c.Books.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	found, err := donors.ActivityOf(ctx, c.Books, c.Vault, q, b, who, p)
	if err != nil {
		return nil, err
	}
	out := &Statement{BookName: found.BookName, Days: days, Donor: vault.Clean(who), Gifts: []donors.DonatedGift{}, Totals: []books.AssetBalance{}}
	if out.head, err = c.letterContext(ctx, b); err != nil {
		return nil, err
	}

	if len(found.Entries) > 0 {
		out.Donor = contact.Merge(found.Entries).Name
	}
	if len(found.Transactions) == 0 {
		return nil, problem.Refuse(problem.ClassNotFound, "no-such-donor", "give the name as the vault has it, or the private ID of a gift", "the book has no entries for this person")
	}
	others, err := c.giftsOfNamesakes(ctx, q, who, found, p)
	if err != nil {
		return nil, err
	}
	for i := range found.Transactions {
		gift := &found.Transactions[i]
		if others[gift.Ref] || gift.Day() < days.Since || gift.Day() > days.Until {
			continue
		}
		out.Gifts = append(out.Gifts, donors.AmountsOf(gift)...)
	}
	slices.SortStableFunc(out.Gifts, func(a, b donors.DonatedGift) int { return cmp.Compare(a.Date, b.Date) })
	out.Totals = donors.Total(out.Gifts)
	return out, c.addressLetter(ctx, q, of, out)
}

// addressLetter gives one donor's letter the address and declaration that it has among all letters.
func (c Composer) addressLetter(ctx context.Context, q books.BookQuestion, of books.Period, d *Statement) error {
	if !c.Vault.IsOpen() || len(d.Gifts) == 0 {
		return nil
	}
	all, err := c.MailMerge(ctx, q, of, nil)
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
func (c Composer) giftsOfNamesakes(ctx context.Context, q books.BookQuestion, who string, found *donors.Activity, p problem.Progress) (map[string]bool, error) {
	if len(found.Entries) < 2 {
		return nil, nil
	}
	all, err := donors.Read(ctx, c.Books, c.Vault, q, books.Period{}, p)
	if err != nil {
		return nil, err
	}
	refs := map[string]bool{}
	for i := range found.Transactions {
		refs[found.Transactions[i].Ref] = true
	}
	groups := donors.GroupByDonor(slices.DeleteFunc(all.Gifts, func(g donors.Record) bool { return !refs[g.Ref] || g.IsVoid() }))
	if len(groups) < 2 {
		return nil, nil
	}
	for _, donor := range groups {
		if slices.ContainsFunc(donor.Gifts, func(g *donors.Record) bool { return g.Entry.String() == who }) {
			for _, g := range donor.Gifts {
				delete(refs, g.Ref)
			}
			return refs, nil
		}
	}
	return nil, problem.Refuse(problem.ClassUsage, "ambiguous", "give the ID of a vault entry; if it is one donor who has moved, give all their gifts the new address",
		"donors at different addresses have this name, among them those of the vault entries %v and %v", groups[0].Gifts[0].Entry, groups[1].Gifts[0].Entry).Try(problem.SearchVault)
}
