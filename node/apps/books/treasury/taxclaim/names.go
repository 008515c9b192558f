package taxclaim

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"pyvnode/node/apps/books/treasury/contact"
	"pyvnode/node/apps/books/treasury/donors"
	"pyvnode/node/base/vault"
)

// UnconfirmedDonor is a donor whose name or house nobody has confirmed, with a suggestion.
type UnconfirmedDonor struct {
	Ref     string `json:"ref"` // of the donor's newest gift
	Name    string `json:"name"`
	Address string `json:"address"`
	donors.ClaimName
	Doubtful bool `json:"doubtful"` // the claim leaves the donor out meanwhile
}

// claimName returns a donor's parts for a scheme. Unless all that it uses are confirmed, the others are
// suggestions, and unconfirmed is true.
func claimName(d *donors.Group, s *Scheme) (u UnconfirmedDonor, unconfirmed bool) {
	p, uses := &d.Person, s.fields()
	u = UnconfirmedDonor{Ref: d.Gifts[len(d.Gifts)-1].Ref, Name: p.Name, Address: contact.PostalAddress(p), ClaimName: d.ConfirmedName()}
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
	return !slices.ContainsFunc(contact.Words(contact.Street(p)), func(w string) bool {
		return strings.ContainsFunc(w, unicode.IsDigit) && !slices.Contains(words, w)
	})
}
