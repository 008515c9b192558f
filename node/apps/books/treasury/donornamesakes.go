package treasury

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/node/apps/books/treasury/contact"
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
	for _, g := range slices.SortedStableFunc(slices.Values(gifts), func(a, b *GiftOf) int { return contact.Detail(&b.Donor) - contact.Detail(&a.Donor) }) {
		fits := slices.DeleteFunc(slices.Clone(people), func(p *donorGroup) bool { return !contact.SameDonor(&p.person, &g.Donor) })
		switch len(fits) {
		case 0:
			of[g] = &donorGroup{person: g.Donor}
			people = append(people, of[g])
		case 1:
			of[g] = fits[0]
			contact.FillGaps(&of[g].person, &g.Donor)
		default:
			of[g] = unclear
		}
	}
	for _, g := range gifts {
		group, newest := of[g], g.Donor
		if len(group.gifts) == 0 {
			all, group.person = append(all, group), vault.Person{}
		}
		contact.FillGaps(&newest, &group.person)
		group.person, group.gifts = newest, append(group.gifts, g)
	}
	return all
}
