package treasury

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"pyvnode/node/base/vault"
)

// donorGroup holds the gifts of one donor, in book order.
type donorGroup struct {
	person vault.Person // the newest details, with their gaps filled from older ones
	gifts  []*GiftOf
	// unclear marks gifts that could belong to any of several donors with this name.
	unclear bool
}

// groupByDonor groups the gifts that have a name, and sorts the groups by name.
func groupByDonor(gifts []GiftOf) (all []*donorGroup) {
	byName := map[string][]*GiftOf{}
	for i := range gifts {
		if g := &gifts[i]; g.Donor.Name != "" {
			key := vault.PersonKey(g.Donor.Name)
			byName[key] = append(byName[key], g)
		}
	}
	for _, some := range byName {
		all = append(all, splitNamesakes(some)...)
	}
	slices.SortFunc(all, func(a, b *donorGroup) int {
		return cmp.Or(strings.Compare(vault.Fold(a.person.Name), vault.Fold(b.person.Name)), cmp.Compare(a.gifts[0].Date, b.gifts[0].Date), strings.Compare(a.gifts[0].Ref, b.gifts[0].Ref))
	})
	return all
}

// splitNamesakes groups gifts under one name by person. The best-described gifts come first and
// define the people, and any other gift joins a person only if it fits no second one.
func splitNamesakes(gifts []*GiftOf) (all []*donorGroup) {
	var people []*donorGroup
	unclear, of := &donorGroup{unclear: true}, map[*GiftOf]*donorGroup{}
	for _, g := range slices.SortedStableFunc(slices.Values(gifts), func(a, b *GiftOf) int { return detailOf(&b.Donor) - detailOf(&a.Donor) }) {
		fits := slices.DeleteFunc(slices.Clone(people), func(p *donorGroup) bool { return !sameDonor(&p.person, &g.Donor) })
		switch len(fits) {
		case 0:
			of[g] = &donorGroup{person: g.Donor}
			people = append(people, of[g])
		case 1:
			of[g] = fits[0]
			fillGaps(&of[g].person, &g.Donor)
		default:
			of[g] = unclear
		}
	}
	for _, g := range gifts {
		group, newest := of[g], g.Donor
		if len(group.gifts) == 0 {
			all, group.person = append(all, group), vault.Person{}
		}
		fillGaps(&newest, &group.person)
		group.person, group.gifts = newest, append(group.gifts, g)
	}
	return all
}

// detailOf ranks how well an entry identifies a person.
func detailOf(p *vault.Person) (rank int) {
	for _, field := range []string{p.Number, p.Zip, p.Address, p.Born, sexOfTitle(p.Name)} {
		if rank *= 2; field != "" {
			rank++
		}
	}
	return rank
}

func fillGaps(p, from *vault.Person) {
	others := from.Fields()
	for i, field := range p.Fields() {
		*field.Text = cmp.Or(*field.Text, *others[i].Text)
	}
}

// sameDonor is like [samePerson], but also tells people apart by their homes and titles. Somebody who has moved
// is recognised by their number.
func sameDonor(a, b *vault.Person) bool {
	if a.Number != "" && b.Number != "" {
		return samePerson(a, b)
	}
	sexes := sexOfTitle(a.Name) + sexOfTitle(b.Name)
	return samePerson(a, b) && sameHome(a, b) && sexes != "mf" && sexes != "fm"
}

// sexOfTitle returns "m", "f" or "". It tells Mr J Smith from Mrs J Smith, who share a home.
func sexOfTitle(name string) string {
	switch splitName(name).title {
	case "Mr":
		return "m"
	case "Mrs", "Ms", "Miss":
		return "f"
	}
	return ""
}

// sameHome reports whether two addresses can be the same. With the same postcode, only the house
// has to match, so that "High St" and "High Street" agree.
func sameHome(a, b *vault.Person) bool {
	differ := func(a, b string) bool {
		return a != "" && b != "" && strings.Join(wordsOf(a), "") != strings.Join(wordsOf(b), "")
	}
	if a.Zip != "" && b.Zip != "" {
		return !differ(a.Zip, b.Zip) && !differ(houseOf(a.Address), houseOf(b.Address))
	}
	return !differ(a.Address, b.Address)
}

// wordsOf returns the words of a text, without case or punctuation.
func wordsOf(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

// houseOf returns the name or number of the house in an address line, after the flat if there is one.
func houseOf(address string) string {
	house, rest, _ := strings.Cut(address, ",")
	house = strings.TrimSpace(house)
	switch words := strings.Fields(house); {
	case len(words) == 0:
	case words[0][0] >= '0' && words[0][0] <= '9':
		return words[0]
	case strings.TrimSpace(rest) != "" && slices.Contains([]string{"flat", "apartment", "apt"}, strings.ToLower(words[0])):
		return house + ", " + houseOf(rest)
	}
	return house
}
