package donors

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/node/apps/books/treasury/contact"
	"pyvnode/node/base/vault"
)

// Group holds the gifts of one donor, in book order.
type Group struct {
	Person vault.Person // the newest details, with their gaps filled from older ones
	Gifts  []*Record
	// Unclear marks gifts that could belong to any of several donors with this name.
	Unclear bool
}

// GroupByDonor groups the gifts that have a name, and sorts the groups by name.
func GroupByDonor(gifts []Record) (all []*Group) {
	byName := map[string][]*Record{}
	for i := range gifts {
		if g := &gifts[i]; g.Donor.Name != "" {
			key := vault.PersonKey(g.Donor.Name)
			byName[key] = append(byName[key], g)
		}
	}
	for _, some := range byName {
		all = append(all, splitNamesakes(some)...)
	}
	slices.SortFunc(all, func(a, b *Group) int {
		return cmp.Or(strings.Compare(vault.Fold(a.Person.Name), vault.Fold(b.Person.Name)), cmp.Compare(a.Gifts[0].Date, b.Gifts[0].Date), strings.Compare(a.Gifts[0].Ref, b.Gifts[0].Ref))
	})
	return all
}

// splitNamesakes groups gifts under one name by person. The best-described gifts come first and
// define the people, and any other gift joins a person only if it fits no second one.
func splitNamesakes(gifts []*Record) (all []*Group) {
	var people []*Group
	unclear, of := &Group{Unclear: true}, map[*Record]*Group{}
	for _, g := range slices.SortedStableFunc(slices.Values(gifts), func(a, b *Record) int { return contact.Detail(&b.Donor) - contact.Detail(&a.Donor) }) {
		fits := slices.DeleteFunc(slices.Clone(people), func(p *Group) bool { return !contact.SameDonor(&p.Person, &g.Donor) })
		switch len(fits) {
		case 0:
			of[g] = &Group{Person: g.Donor}
			people = append(people, of[g])
		case 1:
			of[g] = fits[0]
			contact.FillGaps(&of[g].Person, &g.Donor)
		default:
			of[g] = unclear
		}
	}
	for _, g := range gifts {
		group, newest := of[g], g.Donor
		if len(group.Gifts) == 0 {
			all, group.Person = append(all, group), vault.Person{}
		}
		contact.FillGaps(&newest, &group.Person)
		group.Person, group.Gifts = newest, append(group.Gifts, g)
	}
	return all
}
