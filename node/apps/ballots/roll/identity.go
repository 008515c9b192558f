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
	if a.Born != "" && b.Born != "" && a.Born != b.Born {
		return false
	}
	return a.Email != "" && NameAndEmailKey(a) == NameAndEmailKey(b)
}
