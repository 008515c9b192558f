package roll

import (
	"strings"

	"pyvnode/node/base/vault"
)

// NumberKey normalises a member number for comparing people who have the same name or email address.
// It ignores leading zeros, which spreadsheet programs drop.
func NumberKey(number string) string {
	key := headingKey(number)
	if key == "" {
		return ""
	}
	return strings.TrimLeft(key[:len(key)-1], "0") + key[len(key)-1:]
}

// NumbersDiffer reports whether two people both have member numbers, and those differ in more than
// leading zeros.
func NumbersDiffer(a, b *vault.Person) bool {
	return a.Number != "" && b.Number != "" && NumberKey(a.Number) != NumberKey(b.Number)
}

// BirthDatesDiffer reports whether two people both have birth dates, and those differ.
func BirthDatesDiffer(a, b *vault.Person) bool {
	return a.Born != "" && b.Born != "" && a.Born != b.Born
}

// NameAndEmailKey normalises a person's name and email address for duplicate detection. It returns ""
// if the person has no address.
func NameAndEmailKey(p *vault.Person) string {
	if p.Email == "" {
		return ""
	}
	return vault.PersonKey(p.Name) + "|" + strings.ToLower(p.Email)
}

// MayBeOnePerson reports whether two people have the same name and email address, and no birth dates
// that tell them apart.
func MayBeOnePerson(a, b *vault.Person) bool {
	return a.Email != "" && NameAndEmailKey(a) == NameAndEmailKey(b) && !BirthDatesDiffer(a, b)
}
