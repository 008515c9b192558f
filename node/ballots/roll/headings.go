package roll

import (
	"slices"
	"strings"

	"pyvnode/node/vault"
)

// Column is what a column of the table holds: a field of a [vault.Person] by its name, or one of the
// following.
type Column string

// Columns that are no fields of a person, and fields that are looked at more closely.
const (
	Name   Column = "name"
	First  Column = "first-name"
	Middle Column = "middle-name" // or what stands before the last name, such as "van der"
	Last   Column = "last-name"
	Last2  Column = "last-name-2"
	House  Column = "house-number" // without the street
	Born   Column = "dob"
	Number Column = "number"
	Voter  Column = "uuid"
	Phone  Column = "phone"
	Phone2 Column = "phone2"
	Email  Column = "email"
	Email2 Column = "email2"
	Zip    Column = "zip"
	Weight Column = "weight"
	At     Column = "card"  // the word for card, or the label of a desk
	Key    Column = "key"   // public key of a card that the voter made
	Proxy  Column = "proxy" // name or number of who votes for the voter
	Ignore Column = "ignore"
	// Language is in which language the voter gets a letter.
	Language Column = "language"
)

// Columns returns the names of all columns, in order.
func Columns() []string {
	names := append(vault.FieldNames(), string(First), string(Middle), string(Last), string(Last2), string(House), string(Weight), string(At), string(Key), string(Proxy), string(Ignore))
	slices.Sort(names)
	return names
}

// headingKey is how headings are compared: as names, without spaces.
func headingKey(heading string) string { return strings.ReplaceAll(vault.Fold(heading), " ", "") }

// again is what a second column of the same name is.
var again = map[Column]Column{Phone: Phone2, Email: Email2, "addr1": "addr2"}

// telling are columns besides the name that say who somebody is or how he votes: which of two is meant is never guessed.
var telling = []Column{Born, Number, Voter, Weight, At, Key, Proxy}

// ownFiles are headings by which files are known that pyvnode writes itself, see package cards and
// [pyvnode/node/ballots/registry.WriteVoters]. Next year's roll is often made of them.
var ownFiles = [][]string{{"name", "votes", "code", "card", "voter", "entry"}, {"name", "votes", "stands", "voter", "registration"}}

// ownColumns are the columns of such files that mean something else there. Voter IDs are not taken over: they would tell
// everybody that two votes are of one voter. Who votes for somebody else is settled anew for each ballot.
var ownColumns = map[string]Column{"votes": At, "code": Ignore, "card": Ignore, "voter": Ignore, "entry": Ignore, "stands": Ignore, "registration": Ignore, "title": Ignore, "ballot": Ignore,
	"proxy": Ignore, "votes for": Ignore}

// isOwn reports whether headings are those of a file that pyvnode writes.
func isOwn(cells []string) bool {
	return slices.ContainsFunc(ownFiles, func(needs []string) bool {
		return !slices.ContainsFunc(needs, func(name string) bool { return !slices.Contains(cells, name) })
	})
}

// heading is the row that says which column is what.
type heading struct {
	line    int
	columns []Column // "" for what is not known
	cells   []string
	said    []bool // the column was given, not guessed
	own     bool   // of a file that pyvnode writes
	found   []Finding
}

// has reports whether there is a column.
func (h *heading) has(c Column) bool { return slices.Contains(h.columns, c) }

// named reports whether there is a name among the columns.
func (h *heading) named() bool { return slices.ContainsFunc(h.columns, Column.ofName) }

// score is how many columns are known.
func (h *heading) score() (n int) {
	for _, c := range h.columns {
		if c != "" && c != Ignore {
			n++
		}
	}
	return n
}

// knownWords is how many columns are known, and how many of them are spelled as they should be.
func (h *heading) knownWords() int {
	n := h.score()
	for _, cell := range h.cells {
		if known().spelled[strings.ToLower(strings.TrimSpace(cell))] {
			n++
		}
	}
	return n
}

// readHeading reads a row as the headings.
func readHeading(line int, cells []string, given map[string]Column) *heading {
	h := &heading{line: line, columns: make([]Column, len(cells)), cells: slices.Clone(cells), said: make([]bool, len(cells)), own: isOwn(cells)}
	find := func(i int, wrong bool, reason FindingReason, c Column, message, hint string) {
		h.found = append(h.found, Finding{Line: line, Column: Letter(i), Field: c, Wrong: wrong, Reason: reason, Message: message, Hint: hint, Cell: quoted(cells[i])})
	}
	for i, cell := range cells {
		key := headingKey(cell)
		c, ok := given[key]
		if h.said[i] = ok; !ok {
			c = known().columns[key]
		}
		if own := ownColumns[cell]; h.own && own != "" && !ok {
			c = own
		}
		if c == Number && !ok && i > 0 && h.columns[i-1] == "addr1" && known().anyNumber[key] {
			c = House // "Street", "No."
		}
		if next := again[c]; next != "" && h.has(c) {
			c = next
		}
		switch {
		case c == "" && key != "":
			find(i, false, LeftOut, "", "this heading is not known, and the column is left out", "call it by one of the known headings, or say which column it is, if it is needed")
		case c != "" && c != Ignore && c != House && h.has(c):
			message, wrong := "an earlier column has the same meaning", c.ofName() || slices.Contains(telling, c)
			if !wrong {
				message += ", and this one is left out"
			}
			find(i, wrong, TwiceHeading, c, message, "rename one of them")
			c = ""
		}
		h.columns[i] = c
	}
	// "Name" beside a part of it is the other part: "Name" and "Vorname", "Name" and "Surname".
	if at := slices.Index(h.columns, Name); at >= 0 && !h.said[at] {
		switch first, last := h.has(First), h.has(Last); {
		case first && !last:
			h.columns[at] = Last
		case last && !first:
			h.columns[at] = First
		}
	}
	return h
}
