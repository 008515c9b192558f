package roll

import (
	"slices"
	"strings"

	"pyvnode/node/base/vault"
)

// Pairing is the result of [Match] for one row.
type Pairing struct {
	Known  int  // index of the known person whom the row describes, or -1
	Unsure bool // the row may instead describe a namesake of Known, or a newcomer in their place
	Like   int  // if Known is -1, the index of an unpaired known person who may be the same, or -1
}

// A pass is a combination of details that pairs a row with a known person.
type pass []detail

// The passes of [Match], from the strongest evidence to the weakest.
var (
	stablePasses = []pass{
		{everything}, {personName, number}, {writtenNumber},
		{personName, birthDate}, {personName, email, street}, {personName, email}, {personName, street},
		{personName}, {email},
	}
	renumberedPasses = []pass{
		{personName, birthDate}, {personName, email, street}, {personName, email}, {personName, street},
		{email, number}, {personName}, {email}, {everything}, {personName, number},
	}
)

// Match decides which known person each row of a list describes. linked maps the index of each row
// that the caller has already identified to its index in known.
//
// Match makes several passes, each of which compares a few details. A pass pairs a row and a person if
// those details are equal, and no other unpaired row or person has them. Normally, member numbers are
// compared first, and different numbers mean different people. In a renumbered list, numbers are
// compared last. A list is renumbered if somebody, recognised by their other details, has taken
// another person's number or lost their own to another person.
func Match(known, rows []*vault.Person, linked map[int]int) (pairs []Pairing, renumbered bool) {
	m := &matcher{known: identitiesOf(known), rows: identitiesOf(rows), renumbered: true}
	m.hasEmails = slices.ContainsFunc(rows, func(p *vault.Person) bool { return p.Email != "" })

	m.run(renumberedPasses, linked)
	if !m.numbersMoved() {
		byDetails := m.pairs
		m.renumbered = false
		m.run(stablePasses, linked)
		m.doubtDisagreements(byDetails)
	}

	m.doubtWorseFits()
	m.findLookalikes()
	return m.pairs, m.renumbered
}

// matcher holds the state of [Match].
type matcher struct {
	known, rows []identity
	hasEmails   bool // some row has an email address
	renumbered  bool
	// pairs has one element for each row.
	pairs []Pairing
	// taken says of each known person whether they are paired.
	taken []bool
}

// run discards all pairs except the linked ones, and applies the passes in order.
func (m *matcher) run(passes []pass, linked map[int]int) {
	m.pairs = slices.Repeat([]Pairing{{Known: -1, Like: -1}}, len(m.rows))
	m.taken = make([]bool, len(m.known))
	for row, known := range linked {
		m.pairs[row].Known = known
		m.taken[known] = true
	}

	for _, p := range passes {
		known := p.group(m.known, func(i int) bool { return m.taken[i] })
		if len(known) == 0 {
			continue
		}
		for key, rows := range p.group(m.rows, func(i int) bool { return m.pairs[i].Known >= 0 }) {
			candidates := known[key]
			if p[0] != everything && (len(rows) > 1 || len(candidates) > 1) {
				continue // only people with identical details are interchangeable
			}
			for n := range min(len(rows), len(candidates)) {
				m.pair(p, rows[n], candidates[n])
			}
		}
	}
}

// group returns the indexes of the unpaired people, grouped by their values of the pass's details. It
// skips people who lack one of those details.
func (p pass) group(people []identity, isPaired func(int) bool) map[string][]int {
	groups := map[string][]int{}
	for i := range people {
		if isPaired(i) {
			continue
		}
		if key := people[i].key(p...); key != "" {
			groups[key] = append(groups[key], i)
		}
	}
	return groups
}

// pair records that a pass has paired a row and a known person, unless they are clearly two people.
func (m *matcher) pair(p pass, row, known int) {
	old, now := &m.known[known], &m.rows[row]
	if m.areTwoPeople(old, now) {
		return
	}

	byNumber := now[number] != "" && (p[0] == everything || slices.Contains(p, number))
	m.pairs[row].Known = known
	m.pairs[row].Unsure = (m.renumbered && byNumber) || m.mayBeSuccessor(old, now)
	m.taken[known] = true
}

// areTwoPeople reports whether a and b are clearly different people. It compares their numbers if both
// have one and the list is not renumbered, and otherwise their birth dates.
func (m *matcher) areTwoPeople(a, b *identity) bool {
	if !m.renumbered && a[number] != "" && b[number] != "" {
		return a[number] != b[number]
	}
	return a.differs(b, birthDate)
}

// mayBeSuccessor reports whether a person's details have changed too much to be sure that they are
// still the same person. One change at a time, such as a marriage or a move, raises no doubt.
func (m *matcher) mayBeSuccessor(old, now *identity) bool {
	if old.differs(now, birthDate) {
		corrected := old.shares(now, personName) && old.shares(now, email)
		return !corrected
	}
	if old.shares(now, birthDate) {
		return false
	}
	if !namesOverlap(old[personName], now[personName]) {
		return true
	}
	if m.renumbered && old.differs(now, personName) {
		return true // relatives can share everything else
	}

	// Gaining or losing an email address counts as a change, because it decides where cards go.
	newEmail := m.hasEmails && old[email] != now[email]
	moved := old.differs(now, street)
	if old.differs(now, personName) {
		return (newEmail || moved) && !old.shares(now, email)
	}
	return m.renumbered && newEmail && moved
}

// numbersMoved reports whether the list was renumbered. The evidence is a paired person with the same
// name and a new number, where another person had the new number or now has the old one. If the two
// are namesakes, a second such pair is required, because a son who is given his father's email address
// would look the same.
func (m *matcher) numbersMoved() bool {
	nobody := func(int) bool { return false }
	before := pass{number}.group(m.known, nobody)
	after := pass{number}.group(m.rows, nobody)

	amongNamesakes := 0
	for row, pair := range m.pairs {
		if pair.Known < 0 {
			continue
		}
		old, now := &m.known[pair.Known], &m.rows[row]
		if !old.shares(now, personName) || !old.differs(now, number) {
			continue
		}

		var otherHolders []string
		if earlier := before[now.key(number)]; len(earlier) > 0 {
			otherHolders = append(otherHolders, m.known[earlier[0]][personName])
		}
		if later := after[old.key(number)]; len(later) > 0 {
			otherHolders = append(otherHolders, m.rows[later[0]][personName])
		}

		if slices.ContainsFunc(otherHolders, func(name string) bool { return name != now[personName] }) {
			return true
		}
		if len(otherHolders) > 0 {
			amongNamesakes++
		}
	}
	return amongNamesakes > 1
}

// doubtDisagreements marks a pair as unsure if byDetails pairs the same row with a different person
// who has the row's name. byDetails is the result of the passes that compare numbers last.
func (m *matcher) doubtDisagreements(byDetails []Pairing) {
	for row, other := range byDetails {
		pair := &m.pairs[row]
		if pair.Known >= 0 && other.Known >= 0 && other.Known != pair.Known {
			pair.Unsure = pair.Unsure || m.known[other.Known].shares(&m.rows[row], personName)
		}
	}
}

// doubtWorseFits marks a pair as unsure if its row, apart from the number, fits another known person
// exactly, and that person's own row is missing or has changed.
func (m *matcher) doubtWorseFits() {
	unchanged := make([]bool, len(m.known))
	for row, pair := range m.pairs {
		if pair.Known >= 0 {
			unchanged[pair.Known] = m.known[pair.Known].personal() == m.rows[row].personal()
		}
	}

	rivals := map[[number]string]bool{}
	for i := range m.known {
		if !unchanged[i] {
			rivals[m.known[i].personal()] = true
		}
	}

	for row, pair := range m.pairs {
		if pair.Known >= 0 && !unchanged[pair.Known] && rivals[m.rows[row].personal()] {
			m.pairs[row].Unsure = true
		}
	}
}

// maxLookalikes limits the candidates that are examined for each trait, which keeps matching linear.
const maxLookalikes = 50

// findLookalikes sets Like for each unpaired row that resembles an unpaired known person; see
// [identity.traits].
func (m *matcher) findLookalikes() {
	byTrait := map[string][]int{}
	for i := range m.known {
		if m.taken[i] {
			continue
		}
		for _, trait := range m.known[i].traits() {
			byTrait[trait] = append(byTrait[trait], i)
		}
	}

	for row := range m.rows {
		if m.pairs[row].Known < 0 && len(byTrait) > 0 {
			m.pairs[row].Like = m.lookalike(&m.rows[row], byTrait)
		}
	}
}

// lookalike returns the first known person who shares a trait with a row and may be the same, or -1.
// Different numbers do not rule out a namesake, who may have been given an unused number.
func (m *matcher) lookalike(now *identity, byTrait map[string][]int) int {
	for _, trait := range now.traits() {
		candidates := byTrait[trait]
		for _, i := range candidates[:min(len(candidates), maxLookalikes)] {
			old := &m.known[i]
			if !m.areTwoPeople(old, now) || (old.shares(now, personName) && !old.differs(now, birthDate)) {
				return i
			}
		}
	}
	return -1
}

// traits returns lookup keys that may still match after several of a person's details have changed,
// the strongest first. A key is the name with the email address or street, the name alone, or one word
// of the name with another detail.
func (id *identity) traits() []string {
	var traits []string
	for _, p := range []pass{{personName, email}, {personName, street}, {personName}} {
		if key := id.key(p...); key != "" {
			traits = append(traits, key)
		}
	}
	for _, d := range []detail{birthDate, email, street, number} {
		for word := range strings.FieldsSeq(id[personName]) {
			if id[d] != "" {
				traits = append(traits, id[d]+"|"+word)
			}
		}
	}
	return traits
}
