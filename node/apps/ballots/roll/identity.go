package roll

import (
	"cmp"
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

// Unrelated reports whether two people share no word of their names, no birth date and no email
// address. If they have the same member number, it has probably been given to a newcomer.
func Unrelated(a, b *vault.Person) bool {
	x, y := identityOf(a), identityOf(b)
	return !namesOverlap(x[personName], y[personName]) && !x.shares(&y, birthDate) && !x.shares(&y, email)
}

// namesOverlap reports whether two normalised names have a word in common, as they do after a marriage
// or a correction. A short form, such as Ben for Benjamin, counts as the same word, but an initial does not.
func namesOverlap(a, b string) bool {
	const shortest = 3 // bytes
	for x := range strings.FieldsSeq(a) {
		for y := range strings.FieldsSeq(b) {
			n := min(len(x), len(y))
			shortForm := n >= shortest && x[:n] == y[:n]
			sameWord := n > 1 && x == y
			if shortForm || sameWord {
				return true
			}
		}
	}
	return a == b
}

// Transition formats a known person and the row that may describe them as "old → new", for
// [Finding.Cell] or [Finding.Examples].
func Transition(old, now *vault.Person) string { return label(old) + " → " + label(now) }

// label returns a person's name, with a detail that tells namesakes apart.
func label(p *vault.Person) string {
	if detail := cmp.Or(p.Number, p.Email, p.Address); detail != "" {
		return quoted(p.Name + " (" + detail + ")")
	}
	return quoted(p.Name)
}

// A detail is a field that helps to identify a person.
type detail int

const (
	personName detail = iota
	birthDate
	email
	street
	number        // the member number without leading zeros
	writtenNumber // the member number with its leading zeros
	everything    // all fields, exactly as written
)

// identity holds a person's normalised details. A missing detail is empty.
type identity [everything + 1]string

func identityOf(p *vault.Person) identity {
	return identity{
		personName:    vault.PersonKey(p.Name),
		birthDate:     p.Born,
		email:         strings.ToLower(p.Email),
		street:        headingKey(p.Address),
		number:        NumberKey(p.Number),
		writtenNumber: headingKey(p.Number),
		everything:    string(p.Canonical()),
	}
}

func identitiesOf(people []*vault.Person) []identity {
	all := make([]identity, len(people))
	for i, p := range people {
		all[i] = identityOf(p)
	}
	return all
}

// key joins some of a person's details. It returns "" if one of them is missing.
func (id *identity) key(details ...detail) string {
	key := ""
	for _, d := range details {
		if id[d] == "" {
			return ""
		}
		key += id[d] + "\n"
	}
	return key
}

// personal returns the name, birth date, email address and street, which are the details declared
// before number.
func (id *identity) personal() [number]string { return [number]string(id[:number]) }

// shares reports whether two people both have a detail, and it is the same.
func (id *identity) shares(other *identity, d detail) bool { return id[d] != "" && id[d] == other[d] }

// differs reports whether two people both have a detail, and it is not the same.
func (id *identity) differs(other *identity, d detail) bool {
	return id[d] != "" && other[d] != "" && id[d] != other[d]
}

// Duplicates finds people who may be on one list twice. The zero value is an empty list.
type Duplicates struct{ first map[string]*vault.Person }

// Add adds a person to the list, and returns an earlier person who may be the same, or nil. The two
// must share their name and a birth date, email address or street, and must not have different birth
// dates. shared names the common detail, such as "birth date".
func (d *Duplicates) Add(p *vault.Person) (earlier *vault.Person, shared string) {
	if d.first == nil {
		d.first = map[string]*vault.Person{}
	}

	id := identityOf(p)
	words := [...]string{birthDate: "birth date", email: "email address", street: "street"}
	for _, detail := range []detail{birthDate, email, street} {
		key := id.key(personName, detail)
		switch other := d.first[key]; {
		case key == "":
		case other == nil:
			d.first[key] = p
		case earlier == nil && !BirthDatesDiffer(other, p):
			earlier, shared = other, words[detail]
		}
	}
	return earlier, shared
}
