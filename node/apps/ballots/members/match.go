package members

import (
	"slices"
	"strings"

	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/vault"
)

// match pairs the rows of a file with members. It returns the member of each row, or nil, and the
// set of paired members.
//
// Stronger evidence is tried first. Apart from identical details, a key pairs a row and a member
// only if nobody else who is still unpaired shares it. If renumbered is set, numbers neither pair people
// nor tell them apart.
func match(list []Member, rows []roll.Row, renumbered bool) (matched []*Member, taken map[*Member]bool) {
	matched, taken = make([]*Member, len(rows)), map[*Member]bool{}
	keys := []func(*vault.Person) string{byDetails, byNumber, byBirth, roll.NameAndEmailKey, byName, byEmail}
	differ := distinct
	if renumbered {
		keys = []func(*vault.Person) string{byDetails, byBirth, roll.NameAndEmailKey, byNameAndNumber, byName, byEmail}
		differ = roll.BirthDatesDiffer
	}

	for pass, key := range keys {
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
				if !differ(&rows[i].Person, &candidates[n].Person) {
					matched[i], taken[candidates[n]] = candidates[n], true
				}
			}
		}
	}
	return matched, taken
}

// isRenumbered reports whether a file gives a member's number to somebody else, while one of the two
// appears under another number. That happens when a row is inserted above running numbers.
func isRenumbered(list []Member, rows []roll.Row) bool {
	onList := map[string]bool{}
	for i := range list {
		onList[byNameAndNumber(&list[i].Person)] = true
	}

	// People who keep their name and number are skipped, so that a namesake is no evidence.
	inFile := map[string]bool{}
	rowNames := map[string]bool{}
	nameByNumber := map[string]string{}
	for i := range rows {
		p := &rows[i].Person
		key := byNameAndNumber(p)
		inFile[key] = true
		if key != "" && !onList[key] {
			rowNames[byName(p)] = true
			nameByNumber[roll.NumberKey(p.Number)] = byName(p)
		}
	}

	memberNames := map[string]bool{}
	var newHolders []string
	for i := range list {
		p := &list[i].Person
		if key := byNameAndNumber(p); key == "" || inFile[key] {
			continue
		}
		memberNames[byName(p)] = true
		if holder, ok := nameByNumber[roll.NumberKey(p.Number)]; ok {
			if rowNames[byName(p)] {
				return true
			}
			newHolders = append(newHolders, holder)
		}
	}
	return slices.ContainsFunc(newHolders, func(name string) bool { return memberNames[name] })
}

// distinct reports whether two people's numbers, or failing those their birth dates, tell them apart.
func distinct(a, b *vault.Person) bool {
	if a.Number != "" && b.Number != "" {
		return roll.NumbersDiffer(a, b)
	}
	return roll.BirthDatesDiffer(a, b)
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

func byNameAndNumber(p *vault.Person) string {
	if p.Number == "" {
		return ""
	}
	return byName(p) + "|" + roll.NumberKey(p.Number)
}
