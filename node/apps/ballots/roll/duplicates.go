package roll

import (
	"fmt"
	"slices"

	"pyvnode/ledger/election"
	"pyvnode/node/base/vault"
)

// findSame reports each row that repeats an earlier one:
//
//   - The same name and birth date are an error.
//   - The same name is queried if either row lacks a birth date. For example, two rows for Ana Ruiz
//     pass if they were born in 1980 and 1990, but not if one of the dates is empty.
//   - The same number, public key or voter ID is an error.
func (t *table) findSame() {
	names := nameLines{people: map[string]int{}, dated: map[string]int{}, undated: map[string]int{}}
	numbers, voters, keys := map[string]int{}, map[string]int{}, map[string]int{}
	for i := range t.rows {
		row := &t.rows[i]
		t.findSameName(row, names)

		if key := headingKey(row.Person.Number); key != "" {
			if other := firstLine(numbers, key, row.Line); other > 0 {
				t.reportSame(row, Number, SameNumber, other, "the same number appears", "correct one of them, or remove a line")
			}
		}
		if row.Key != (election.CardKey{}) {
			if other := firstLine(keys, row.Key.String(), row.Line); other > 0 {
				t.reportSame(row, Key, SameKey, other, "the same public key appears", "each voter needs a different key")
			}
		}
		if row.Person.Voter != "" {
			if other := firstLine(voters, row.Person.Voter, row.Line); other > 0 {
				t.reportSame(row, Voter, SameVoter, other, "the same voter ID appears", "correct one of them, or remove a line")
			}
		}
	}
}

// nameLines holds the line on which each name first appeared.
type nameLines struct {
	people  map[string]int // The key is the name with the birth date.
	dated   map[string]int // These rows have a birth date.
	undated map[string]int // These rows have none.
}

// findSameName compares a row's name and birth date with those seen so far, and then records them.
func (t *table) findSameName(row *Row, seen nameLines) {
	name := vault.PersonKey(row.Person.Name)
	if name == "" {
		return
	}
	hasDate := row.Person.Born != ""

	samePerson := firstLine(seen.people, name+"|"+row.Person.Born, row.Line)
	namesake := seen.dated[name]
	if namesake == 0 || hasDate {
		namesake = seen.undated[name]
	}
	switch {
	case hasDate && samePerson > 0:
		t.reportSame(row, Name, SamePerson, samePerson, "the same name and birth date appear", "remove one of them; if they are two people, tell them apart by a second name")
	case namesake > 0:
		t.reportSame(row, Name, SameName, namesake, "the same name is", "check that they are two people; birth dates would show it")
	}

	if hasDate {
		firstLine(seen.dated, name, row.Line)
	} else {
		firstLine(seen.undated, name, row.Line)
	}
}

// reportSame adds the finding that a row's column repeats the row in line other. Every reason but
// [SameName] is an error.
func (t *table) reportSame(row *Row, c Column, reason FindingReason, other int, what, hint string) {
	f := Finding{
		Line:    row.Line,
		Field:   c,
		Wrong:   reason != SameName,
		Reason:  reason,
		Message: fmt.Sprintf("%s in line %d", what, other),
		Hint:    hint,
	}
	switch c {
	case Name:
		f.Cell = quoted(row.Person.Name)
		f.Asks = !f.Wrong && !t.areTwoPeople(row, other)
	case Number:
		f.Cell = quoted(row.Person.Number)
	case Voter:
		f.Cell = quoted(row.Person.Voter)
	}

	holdsField := func(column Column) bool { return column == c || (c == Name && column.ofName()) }
	if at := slices.IndexFunc(t.heading.columns, holdsField); at >= 0 {
		f.Column = Letter(at)
	}
	t.add(f)
}

// firstLine returns the line on which key first appeared. For a new key, it records line and
// returns 0.
func firstLine(lines map[string]int, key string, line int) int {
	if other := lines[key]; other > 0 {
		return other
	}
	lines[key] = line
	return 0
}
