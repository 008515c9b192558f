package donors

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/contact"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// ClaimName is a donor's name and house, in the parts that a tax office asks for.
type ClaimName struct {
	Title string `json:"title,omitempty"`
	First string `json:"first,omitempty"`
	Last  string `json:"last,omitempty"`
	House string `json:"house,omitempty"`
}

// claimNameHeadings are the columns of the donors' table for [ClaimName.fields].
var claimNameHeadings = []string{"title", "first name", "last name", "house"}

func (n *ClaimName) fields() []*string { return []*string{&n.Title, &n.First, &n.Last, &n.House} }

// check cleans the parts, and returns why they cannot be confirmed, or "".
func (n *ClaimName) check() (bad string) {
	for _, field := range n.fields() {
		*field = vault.Clean(*field)
	}
	if n.Title+n.First+n.Last != "" && (n.First == "" || n.Last == "") {
		return "give both a first name or initial and a last name"
	}
	return ""
}

// confirmation ends the Notes of the donor's own vault entry, so that it is erased with the donor and
// copied to their later gifts. It lapses when the name or the address changes.
type confirmation struct {
	ClaimName
	Name    string `json:"name"`
	Address string `json:"address"`
}

// confirmedName returns the parts that were confirmed in one entry.
func confirmedName(p *vault.Person) ClaimName {
	var c confirmation
	if _, text, ok := strings.Cut(p.Notes, ClaimNotePrefix); !ok || json.Unmarshal([]byte(text), &c) != nil {
		return ClaimName{}
	}
	if !strings.EqualFold(c.Name, p.Name) {
		c.ClaimName = ClaimName{House: c.House}
	}
	if c.Address != "" && c.Address != contact.Street(p) {
		c.House = ""
	}
	return c.ClaimName
}

func confirmName(p *vault.Person, n ClaimName) {
	text, _ := json.Marshal(confirmation{n, p.Name, contact.Street(p)}) // strings always encode
	notes, _, _ := strings.Cut(p.Notes, ClaimNotePrefix)
	p.Notes = vault.Clean(notes + " " + ClaimNotePrefix + string(text))
}

// editClaimName applies a row of an edited table to a gift's donor. It returns why it cannot, or "".
func editClaimName(donor *vault.Person, g *Record, row map[string]string, headings []string) (bad string) {
	shown, n, edited := confirmedName(&g.Donor), confirmedName(donor), false
	for i, heading := range claimNameHeadings {
		if slices.Contains(headings, heading) {
			*n.fields()[i], edited = row[heading], edited || row[heading] != *shown.fields()[i]
		}
	}
	if edited {
		bad = n.check()
		confirmName(donor, n)
	}
	return bad
}

// ConfirmedName returns the parts that are confirmed for a donor. Later gifts override earlier ones.
func (donor *Group) ConfirmedName() (n ClaimName) {
	for _, g := range donor.Gifts {
		c := confirmedName(&g.Donor)
		if c.Last != "" {
			n.Title, n.First, n.Last = c.Title, c.First, c.Last
		}
		if contact.SameHome(&g.Donor, &donor.Person) {
			n.House = cmp.Or(c.House, n.House)
		}
	}
	return n
}

// ConfirmNames stores the confirmed parts for the donors of some gifts, by reference.
func ConfirmNames(ctx context.Context, from books.Reader, v bookvault.Store, q books.BookQuestion, names map[string]ClaimName) error {
	if !v.IsOpen() {
		return vault.ErrNoVault
	}
	all, err := Read(ctx, from, v.Reader, q, books.Period{}, nil)
	if err != nil {
		return err
	}
	var entries []vault.Entry
	byRef := all.byRef()
	for ref, n := range names {
		g := byRef[ref]
		if g == nil || g.Donor.Name == "" {
			return problem.Refuse(problem.ClassNotFound, "no-such-gift", "nothing was changed", "the book has no gift %q with a named donor", record.Shorten(ref))
		}
		if bad := n.check(); bad != "" {
			return problem.Refuse(problem.ClassUsage, "usage", "nothing was changed", "gift %s: %s", ref, bad)
		}
		confirmName(&g.Donor, n)
		entries = append(entries, g.donorEntries(all.Book.ID.String())...)
	}
	return v.Put(ctx, entries)
}
