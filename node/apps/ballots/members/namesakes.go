package members

import (
	"slices"
	"strings"

	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// errNamesake leaves out the names, because the journal records it.
var errNamesake = problem.Refuse(problem.ClassUsage, "namesake", "confirm that they are two people",
	"somebody of this name is on the member list already")

// NamesakeError reports that saving a member may put one person on the list twice.
type NamesakeError struct {
	Others []Member // the members who may be the same person
}

func (e *NamesakeError) Error() string { return errNamesake.Error() }

func (e *NamesakeError) Unwrap() error { return errNamesake }

// CheckNamesakes returns a [*NamesakeError] if m may be the same person as another member. It ignores
// those whom m resembled before an edit. Errors that [Save] would return come first.
func CheckNamesakes(v *vault.Vault, m Member) error {
	all, err := List(v)
	if err != nil {
		return err
	}
	if err := m.check(all); err != nil {
		return err
	}

	var before vault.Person
	if at := slices.IndexFunc(all, func(other Member) bool { return other.ID == m.ID }); at >= 0 {
		before = all[at].Person
	}
	var others []Member
	for _, other := range all {
		if other.ID != m.ID && mayBeOnePerson(&m.Person, &other.Person) && !mayBeOnePerson(&before, &other.Person) {
			others = append(others, other)
		}
	}
	if len(others) > 0 {
		return &NamesakeError{others}
	}
	return nil
}

// mayBeOnePerson reports whether two people have the same name, and nothing tells them apart. Different
// member numbers do, unless the email address is the same too.
func mayBeOnePerson(a, b *vault.Person) bool {
	if vault.PersonKey(a.Name) != vault.PersonKey(b.Name) || roll.BirthDatesDiffer(a, b) {
		return false
	}
	sameEmail := a.Email != "" && strings.EqualFold(a.Email, b.Email)
	return sameEmail || !roll.NumbersDiffer(a, b)
}
