package contact

import (
	"slices"
	"strings"

	"pyvnode/node/base/vault"
)

// SameHome reports whether two addresses can be the same. With the same postcode, only the house
// has to match, so that "High St" and "High Street" agree.
func SameHome(a, b *vault.Person) bool {
	differ := func(a, b string) bool {
		return a != "" && b != "" && strings.Join(Words(a), "") != strings.Join(Words(b), "")
	}
	if a.Zip != "" && b.Zip != "" {
		return !differ(a.Zip, b.Zip) && !differ(House(a.Address), House(b.Address))
	}
	return !differ(a.Address, b.Address)
}

// House returns the name or number of the house in an address line, after the flat if there is one.
func House(address string) string {
	house, rest, _ := strings.Cut(address, ",")
	house = strings.TrimSpace(house)
	switch words := strings.Fields(house); {
	case len(words) == 0:
	case words[0][0] >= '0' && words[0][0] <= '9':
		return words[0]
	case strings.TrimSpace(rest) != "" && slices.Contains([]string{"flat", "apartment", "apt"}, strings.ToLower(words[0])):
		return house + ", " + House(rest)
	}
	return house
}

// PostalAddress returns a postal address on one line.
func PostalAddress(who *vault.Person) string {
	return strings.Join(slices.DeleteFunc([]string{who.Address, who.Address2, strings.TrimSpace(who.Zip + " " + who.City), who.Country}, func(s string) bool { return s == "" }), ", ")
}

// Street returns both address lines as one.
func Street(p *vault.Person) string { return strings.TrimSpace(p.Address + " " + p.Address2) }
