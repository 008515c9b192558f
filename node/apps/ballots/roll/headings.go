package roll

import (
	"iter"
	"slices"
	"strings"

	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

// Column is the meaning of a column: the name of a [vault.Person] field, or one of the constants
// below.
type Column string

// Columns that are not person fields, and person fields that get special handling.
const (
	Name   Column = "name"
	First  Column = "first-name"
	Middle Column = "middle-name" // or a particle such as "van der"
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
	Proxy  Column = "proxy" // name or number of the proxy holder
	Ignore Column = "ignore"
	// Language is the language of the voter's letter.
	Language Column = "language"
)

// Columns returns the names of all columns, in order.
func Columns() []string {
	names := append(vault.FieldNames(), string(First), string(Middle), string(Last), string(Last2), string(House), string(Weight), string(At), string(Key), string(Proxy), string(Ignore))
	slices.Sort(names)
	return names
}

// headingKey normalises a heading for comparison: it is folded like a name, and spaces are removed.
func headingKey(heading string) string { return strings.ReplaceAll(vault.Fold(heading), " ", "") }

// secondColumn gives the meaning of a repeated heading.
var secondColumn = map[Column]Column{Phone: Phone2, Email: Email2, "addr1": "addr2"}

// keyColumns identify a voter or determine how they vote. Like a repeated name column, a duplicate
// of one is an error.
var keyColumns = []Column{Born, Number, Voter, Weight, At, Key, Proxy}

// ownFiles lists the headings that identify files written by pyvnode (see package cards and
// [pyvnode/node/apps/ballots/registry.WriteVoters]). Next year's roll often starts from one.
var ownFiles = [][]string{{"name", "votes", "code", "card", "voter", "entry"}, {"name", "votes", "stands", "voter", "registration"}}

// ownColumns overrides the meaning of columns in those files. Voter IDs are not reused, because
// that would publicly link a voter's votes across ballots. Proxies are granted per ballot.
var ownColumns = map[string]Column{"votes": At, "code": Ignore, "card": Ignore, "voter": Ignore, "entry": Ignore, "stands": Ignore, "registration": Ignore, "title": Ignore, "ballot": Ignore,
	"proxy": Ignore, "votes for": Ignore}

// isOwn reports whether headings are those of a file that pyvnode writes.
func isOwn(cells []string) bool {
	return slices.ContainsFunc(ownFiles, func(needs []string) bool {
		return !slices.ContainsFunc(needs, func(name string) bool { return !slices.Contains(cells, name) })
	})
}

// heading is the header row.
type heading struct {
	line     int
	columns  []Column // "" for an unknown heading
	cells    []string
	said     []bool // the column was given, not guessed
	own      bool   // the file was written by pyvnode
	found    []Finding
	standing map[int]standingColumn // the unread columns that show a member's standing
}

// has reports whether the column is present.
func (h *heading) has(c Column) bool { return slices.Contains(h.columns, c) }

// named reports whether there is a name among the columns.
func (h *heading) named() bool { return slices.ContainsFunc(h.columns, Column.ofName) }

// score returns the number of recognised columns.
func (h *heading) score() (n int) {
	for _, c := range h.columns {
		if c != "" && c != Ignore {
			n++
		}
	}
	return n
}

// readHeading interprets a row as the header row.
func readHeading(line int, cells []string, given map[string]Column) *heading {
	h := &heading{line: line, columns: make([]Column, len(cells)), cells: slices.Clone(cells), said: make([]bool, len(cells)), own: isOwn(cells)}
	find := func(i int, wrong bool, reason FindingReason, c Column, message, hint string) {
		h.found = append(h.found, Finding{Line: line, Column: Letter(i), Field: c, Wrong: wrong, Reason: reason, Message: message, Hint: hint, Cell: quoted(cells[i])})
	}
	var unknown []int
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
		if next := secondColumn[c]; next != "" && h.has(c) {
			c = next
		}
		if c == "" && key != "" {
			unknown = append(unknown, i)
		}
		if c != "" && c != Ignore && c != House && h.has(c) {
			message, wrong := "an earlier column has the same meaning", c.ofName() || slices.Contains(keyColumns, c)
			if !wrong {
				message += ", and this one is left out"
			}
			find(i, wrong, TwiceHeading, c, message, "rename one of them")
			c = ""
		}
		h.columns[i] = c
	}
	h.reportUnknown(h.readQualified(unknown))
	// Next to a first or last name, "Name" means the other part: "Name" and "Vorname", or "Name"
	// and "Surname".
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

// headingCore is what remains of a heading without some of its qualifiers.
type headingCore struct {
	key      string // see headingKey
	contact  string // the removed words that say which address is meant, such as "home"
	ofMember bool   // no such word was removed
}

var camelCase = sheet.Pattern(`(\p{Ll})(\p{Lu})`)

// headingCores yields a heading with more and more qualifiers removed from both ends.
func headingCores(heading string) iter.Seq[headingCore] {
	const maxWords, maxBytes = 6, 100
	return func(yield func(headingCore) bool) {
		if len(heading) > maxBytes {
			return
		}
		words := strings.Fields(vault.Fold(camelCase().ReplaceAllString(heading, "$1 $2")))
		for n := len(words); n > 0 && len(words) <= maxWords; n-- {
			for from := 0; from+n <= len(words); from++ {
				rest := slices.DeleteFunc(slices.Concat(words[:from], words[from+n:]), func(word string) bool { return known().ofMember[word] })
				if slices.ContainsFunc(rest, func(word string) bool { return !known().ofContact[word] }) {
					continue
				}
				core := headingCore{key: strings.Join(words[from:from+n], ""), ofMember: len(rest) == 0}
				if len(rest) > 0 && rest[0] != "address" {
					core.contact = rest[0]
				}
				if !yield(core) {
					return
				}
			}
		}
	}
}

// addressColumns are the parts of a postal address.
var addressColumns = []Column{"addr1", "addr2", House, "city", "terr", Zip, "country"}

// readQualified recognises headings that consist of a known one and qualifiers, such as "Home
// Street", and returns the columns that remain unknown. Such a column never displaces one with a
// plain heading, never decides how somebody votes, and never mixes two addresses.
func (h *heading) readQualified(unknown []int) []int {
	named, address := h.has(Name), ""
	h.standing = map[int]standingColumn{}
	return slices.DeleteFunc(unknown, func(i int) bool {
		if h.standing[i] = standingOf(h.cells[i]); h.standing[i] != "" {
			return false
		}
		for core := range headingCores(h.cells[i]) {
			c := known().columns[core.key]
			if c == "" {
				continue
			}
			if (c == Phone || c == Email) && h.has(c) {
				c = secondColumn[c]
			}
			ofAddress := slices.Contains(addressColumns, c) && core.contact != ""
			mixesAddresses := ofAddress && address != "" && address != core.contact
			decidesVoting := slices.Contains([]Column{Voter, Weight, At, Key, Proxy}, c)
			identifies := c == Number || (c.ofName() && named)
			switch {
			case h.has(c), mixesAddresses, decidesVoting, identifies && !core.ofMember:
				return false
			case ofAddress:
				address = core.contact
			}
			h.columns[i] = c
			return true
		}
		return false
	})
}

// reportUnknown reports all columns with unknown headings in one finding.
func (h *heading) reportUnknown(unknown []int) {
	if len(unknown) == 0 {
		return
	}
	f := Finding{Line: h.line, Reason: LeftOut, Hint: "call it by one of the known headings, or say which column it is, if it is needed"}
	if len(unknown) == 1 {
		f.Column, f.Cell, f.Message = Letter(unknown[0]), quoted(h.cells[unknown[0]]), "this heading is not known, and the column is left out"
	} else {
		letters := make([]string, len(unknown))
		for n, i := range unknown {
			if letters[n] = Letter(i); n < shownRows {
				f.Examples = append(f.Examples, quoted(h.cells[i]))
			}
		}
		f.Message = "columns " + strings.Join(letters, ", ") + " are left out because their headings are not known"
		f.Hint = "if one is needed, say which column it is"
	}
	h.found = append(h.found, f)
}
