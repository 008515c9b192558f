package members

import (
	"strings"

	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/vault"
)

// match pairs the rows of a file with members. It returns the member of each row, or nil, and the
// set of paired members.
//
// Stronger evidence is tried first. Apart from identical details, a key pairs a row and a member
// only if nobody else who is still unpaired shares it.
func match(list []Member, rows []roll.Row) (matched []*Member, taken map[*Member]bool) {
	matched, taken = make([]*Member, len(rows)), map[*Member]bool{}
	for pass, key := range []func(*vault.Person) string{byDetails, byNumber, byBirth, byNameAndEmail, byName, byEmail} {
		members, lines := map[string][]*Member{}, map[string][]int{}
		for i := range list {
			if m := &list[i]; !taken[m] {
				k := key(&m.Person)
				members[k] = append(members[k], m)
			}
		}
		if len(members) == 0 {
			break
		}
		for i := range rows {
			if matched[i] == nil {
				k := key(&rows[i].Person)
				lines[k] = append(lines[k], i)
			}
		}
		delete(lines, "")
		for k, same := range lines {
			candidates := members[k]
			if pass > 0 && (len(same) > 1 || len(candidates) > 1) {
				continue
			}
			for n, i := range same[:min(len(same), len(candidates))] {
				if !distinct(&rows[i].Person, &candidates[n].Person) {
					matched[i], taken[candidates[n]] = candidates[n], true
				}
			}
		}
	}
	return matched, taken
}

// distinct reports whether two people's numbers, or failing those their birth dates, tell them apart.
func distinct(a, b *vault.Person) bool {
	if a.Number != "" && b.Number != "" {
		return byNumber(a) != byNumber(b)
	}
	return a.Born != "" && b.Born != "" && a.Born != b.Born
}

func byDetails(p *vault.Person) string { return string(p.Canonical()) }
func byNumber(p *vault.Person) string  { return strings.ReplaceAll(vault.Fold(p.Number), " ", "") }
func byName(p *vault.Person) string    { return vault.PersonKey(p.Name) }
func byEmail(p *vault.Person) string   { return strings.ToLower(p.Email) }

func byBirth(p *vault.Person) string {
	if p.Born == "" {
		return ""
	}
	return byName(p) + "|" + p.Born
}

func byNameAndEmail(p *vault.Person) string {
	if p.Email == "" {
		return ""
	}
	return byName(p) + "|" + byEmail(p)
}
