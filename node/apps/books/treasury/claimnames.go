package treasury

import (
	"cmp"
	"context"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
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

// UnconfirmedDonor is a donor whose name or house nobody has confirmed, with a suggestion.
type UnconfirmedDonor struct {
	Ref     string `json:"ref"` // of the donor's newest gift
	Name    string `json:"name"`
	Address string `json:"address"`
	ClaimName
	Doubtful bool `json:"doubtful"` // the claim leaves the donor out meanwhile
}

// confirmation ends the Notes of the donor's own vault entry, so that it is erased with the donor and
// copied to their later gifts. It lapses when the name or the address changes.
type confirmation struct {
	ClaimName
	Name    string `json:"name"`
	Address string `json:"address"`
}

func streetOf(p *vault.Person) string { return strings.TrimSpace(p.Address + " " + p.Address2) }

// confirmedName returns the parts that were confirmed in one entry.
func confirmedName(p *vault.Person) ClaimName {
	var c confirmation
	if _, text, ok := strings.Cut(p.Notes, termNotePrefix); !ok || json.Unmarshal([]byte(text), &c) != nil {
		return ClaimName{}
	}
	if !strings.EqualFold(c.Name, p.Name) {
		c.ClaimName = ClaimName{House: c.House}
	}
	if c.Address != "" && c.Address != streetOf(p) {
		c.House = ""
	}
	return c.ClaimName
}

func confirmName(p *vault.Person, n ClaimName) {
	text, _ := json.Marshal(confirmation{n, p.Name, streetOf(p)}) // strings always encode
	notes, _, _ := strings.Cut(p.Notes, termNotePrefix)
	p.Notes = vault.Clean(notes + " " + termNotePrefix + string(text))
}

// editClaimName applies a row of an edited table to a gift's donor. It returns why it cannot, or "".
func editClaimName(donor *vault.Person, g *GiftOf, row map[string]string, headings []string) (bad string) {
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

// confirmed returns the parts that are confirmed for a donor. Later gifts override earlier ones.
func (d *donorGroup) confirmed() (n ClaimName) {
	for _, g := range d.gifts {
		c := confirmedName(&g.Donor)
		if c.Last != "" {
			n.Title, n.First, n.Last = c.Title, c.First, c.Last
		}
		if contact.SameHome(&g.Donor, &d.person) {
			n.House = cmp.Or(c.House, n.House)
		}
	}
	return n
}

// claimName returns a donor's parts for a scheme. Unless all that it uses are confirmed, the others are
// suggestions, and unconfirmed is true.
func (d *donorGroup) claimName(s *Scheme) (u UnconfirmedDonor, unconfirmed bool) {
	p, uses := &d.person, s.fields()
	u = UnconfirmedDonor{Ref: d.gifts[len(d.gifts)-1].Ref, Name: p.Name, Address: contact.PostalAddress(p), ClaimName: d.confirmed()}
	if u.Last == "" {
		n := contact.SplitName(p.Name)
		u.Title, u.First, u.Last = n.Title, n.First, n.Last
		unconfirmed = slices.Contains(uses, "first") || slices.Contains(uses, "last")
		u.Doubtful = unconfirmed && !isPlainName(p.Name, n)
	}
	if u.House == "" {
		u.House = contact.House(p.Address)
		if slices.Contains(uses, "house") && (s.Rules != hmrcRules || !isAbroad(p)) {
			unconfirmed, u.Doubtful = true, u.Doubtful || !isPlainHouse(p, u.House)
		}
	}
	return u, unconfirmed
}

// These can only make a donor wait for confirmation.
var (
	ranks = strings.Fields("major captain capt colonel col general lt sgt admiral commander judge cllr councillor baron baroness hon master " +
		"imam sheikh shaykh mufti maulana hafiz haji rabbi pastor father fr sister sr brother br mother canon bishop deacon the")
	notHouseWords = strings.Fields("road rd street st lane ln avenue ave close drive way place terrace crescent square gardens grove floor flat")
	flatOnly      = regexp.MustCompile(`(?i)^(flat|apartment|apt|unit|room|suite)\b[^,]*$|\d(st|nd|rd|th)\b`)
)

// isPlainName reports whether a name has only one reading: a first name, any initials, and a last name.
func isPlainName(text string, n contact.Name) bool {
	isWord := func(w string) bool { return utf8.RuneCountInString(w) > 1 }
	first := contact.Words(n.First)
	switch {
	case len(first) == 0 || slices.Contains(ranks, first[0]):
		return false
	case slices.ContainsFunc(first[1:], isWord):
		return false
	}
	// Banks write capitals, with either name first. Only an initial or a comma tells which.
	capitals := n.First == strings.ToUpper(n.First) || n.Last == strings.ToUpper(n.Last)
	return !capitals || !isWord(first[0]) || strings.Contains(text, ",")
}

// isPlainHouse reports whether house has every number of an address, and is no street, floor or flat.
func isPlainHouse(p *vault.Person, house string) bool {
	words := contact.Words(house)
	if len(words) == 0 || flatOnly.MatchString(house) || slices.Contains(notHouseWords, words[len(words)-1]) {
		return false
	}
	return !slices.ContainsFunc(contact.Words(streetOf(p)), func(w string) bool {
		return strings.ContainsFunc(w, unicode.IsDigit) && !slices.Contains(words, w)
	})
}

// ConfirmNames stores the confirmed parts for the donors of some gifts, by reference.
func ConfirmNames(ctx context.Context, t *Treasury, q books.BookQuestion, names map[string]ClaimName) error {
	if t.Vault == nil {
		return vault.ErrNoVault
	}
	all, err := t.Donors(ctx, q, books.Period{}, nil)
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
		entries = append(entries, g.donorEntries(all.ID.String())...)
	}
	return t.store().Put(ctx, entries)
}
