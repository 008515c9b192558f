package contact

import (
	"cmp"
	"slices"

	"pyvnode/node/base/vault"
)

// SamePerson reports whether two entries with the same name can belong to one person.
func SamePerson(a, b *vault.Person) bool {
	differ := func(a, b string) bool { return a != "" && b != "" && a != b }
	return !differ(vault.Fold(a.Number), vault.Fold(b.Number)) && !differ(a.Born, b.Born)
}

// SameDonor is like [SamePerson], but also tells people apart by their homes and titles. Somebody who has moved
// is recognised by their number.
func SameDonor(a, b *vault.Person) bool {
	if a.Number != "" && b.Number != "" {
		return SamePerson(a, b)
	}
	sexes := sexOfTitle(a.Name) + sexOfTitle(b.Name)
	return SamePerson(a, b) && SameHome(a, b) && sexes != "mf" && sexes != "fm"
}

// Merge combines a person's entries. The newest wins, and older ones fill in its gaps, such
// as the address that a bank statement lacks.
func Merge(entries []vault.Entry) *vault.Person {
	p := &vault.Person{}
	for _, e := range slices.Backward(entries) {
		FillGaps(p, &e.Person)
	}
	return p
}

// FillGaps copies the fields that p lacks from another entry of the same person.
func FillGaps(p, from *vault.Person) {
	others := from.Fields()
	for i, field := range p.Fields() {
		*field.Text = cmp.Or(*field.Text, *others[i].Text)
	}
}

// Detail ranks how well an entry identifies a person.
func Detail(p *vault.Person) (rank int) {
	for _, field := range []string{p.Number, p.Zip, p.Address, p.Born, sexOfTitle(p.Name)} {
		if rank *= 2; field != "" {
			rank++
		}
	}
	return rank
}
