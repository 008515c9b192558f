package roll

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

// leaveOut reports whether a row is not a person, and adds a finding if so.
func (t *table) leaveOut(line int, cells []string) bool {
	at, what := t.whyNoPerson(cells)
	if what == "" {
		return false
	}
	if weight := slices.Index(t.heading.columns, Weight); what == aTotal && 0 <= weight && weight < len(cells) {
		if sum, err := strconv.ParseInt(unmarked.Replace(noCents().ReplaceAllString(strings.TrimSpace(cells[weight]), "")), 10, 64); err == nil {
			t.totals = append(t.totals, total{line, quoted(cells[weight]), sum, len(t.rows)})
		}
	}
	t.add(Finding{Line: line, Column: Letter(at), Reason: NoPerson, Cell: quoted(cells[at]), Message: "this is " + what + ", not a voter, and the line is left out",
		Hint: "if it is a voter, write the name in another way"})
	return true
}

const aTotal = "a total"

// total is the sum of weights that the file states.
type total struct {
	line int
	cell string
	sum  int64
	rows int // the number of rows before it
}

// unmarked removes thousands separators.
var unmarked = strings.NewReplacer(".", "", ",", "", "'", "", "’", "", " ", "", "\u00a0", "", "\u202f", "")

// checkTotals queries each total that equals neither the running sum of weights nor the sum since
// the previous total.
func (t *table) checkTotals() {
	all, group, read := int64(0), int64(0), 0
	for _, total := range t.totals {
		for _, row := range t.rows[read:total.rows] {
			all, group = all+row.Weight, group+row.Weight
		}
		read = total.rows
		if total.sum != all && total.sum != group {
			t.add(Finding{Line: total.line, Column: Letter(slices.Index(t.heading.columns, Weight)), Field: Weight, Asks: true, Reason: BadTotal, Cell: total.cell,
				Message: fmt.Sprintf("the weights above this total add up to %d", all), Hint: "check whether somebody is missing or a weight is wrong; agree if only the total is wrong"})
		}
		group = 0
	}
}

// whyNoPerson describes a row that is not a person, and returns the cell that shows it.
func (t *table) whyNoPerson(cells []string) (at int, what string) {
	var full []int // non-empty cells
	same := true   // the row repeats the headings
	for i, cell := range cells {
		if strings.TrimSpace(cell) != "" {
			full = append(full, i)
			same = same && i < len(t.heading.cells) && strings.EqualFold(strings.TrimSpace(cell), strings.TrimSpace(t.heading.cells[i]))
		}
	}
	first, text := full[0], ""
	if len(full) <= 2 {
		text = vault.Fold(cells[first])
	}
	switch {
	case same:
		return first, "the line of headings again"
	case len(full) == 1 && pageNumber(text):
		return first, "the number of a page"
	case len(full) <= 2 && isRemark(text):
		return first, "a remark"
	case len(full) == 1 && !t.heading.column(first).ofName() && t.heading.column(first) != Email && first == 0 && !strings.ContainsFunc(text, unicode.IsDigit) && strings.ContainsFunc(text, unicode.IsLetter):
		return first, "the heading of a group"
	}
	for _, i := range full {
		if t.isTotal(cells, i) {
			return i, aTotal
		}
	}
	if name := t.nameIn(cells, -1); mayBegin(name, known().beginsVacant) && known().vacant[vault.Fold(name)] {
		return slices.IndexFunc(t.heading.columns, Column.ofName), "an empty home"
	}
	return 0, ""
}

// mayBegin reports whether the first letter of text is in letters.
func mayBegin(text string, letters map[rune]bool) bool {
	at := strings.IndexFunc(text, unicode.IsLetter)
	if at < 0 {
		return false
	}
	r, _ := utf8.DecodeRuneInString(text[at:])
	return letters[unicode.ToLower(r)]
}

// column returns a column's meaning, or "" past the last heading.
func (h *heading) column(at int) Column {
	if at < len(h.columns) {
		return h.columns[at]
	}
	return ""
}

// nameIn returns the name in a row, ignoring the cell at index without.
func (t *table) nameIn(cells []string, without int) string {
	var parts []string
	for i, c := range t.heading.columns {
		if c.ofName() && i < len(cells) && i != without {
			parts = append(parts, cells[i])
		}
	}
	return strings.TrimSpace(strings.Join(parts, " "))
}

// isTotal reports whether a cell makes its row a total.
func (t *table) isTotal(cells []string, at int) bool {
	if !mayBegin(cells[at], known().beginsTotal) {
		return false
	}
	text := vault.Fold(cells[at])
	key := strings.TrimRight(strings.ReplaceAll(text, " ", ""), "0123456789")
	first, rest, _ := strings.Cut(text, " ")
	sure := known().totals[key] || (known().totals[first] && strings.ContainsFunc(rest, unicode.IsDigit))
	if !sure && !known().sums[key] {
		return false
	}
	name := t.nameIn(cells, at)
	nameless := !strings.ContainsFunc(name, unicode.IsLetter) || strings.ContainsFunc(name, unicode.IsDigit)
	switch t.heading.column(at) {
	case Name, First, Middle, Last, Last2, Number, Born, Voter, Weight:
		return sure || nameless
	}
	return nameless
}

var digitsOnly = sheet.Pattern(`^\d+( \pL+)?( \d+)?( ?页)?$`)

// pageNumber reports whether text looks like "Page 2 of 5" or "第2页".
func pageNumber(text string) bool {
	for word := range known().pages {
		if rest, ok := strings.CutPrefix(text, word); ok && digitsOnly().MatchString(strings.TrimSpace(rest)) {
			return true
		}
	}
	return false
}

func isRemark(text string) bool {
	for phrase := range known().remarks {
		rest, ok := strings.CutPrefix(text, phrase)
		if !ok {
			continue
		}
		// A phrase of several words must end where a word ends. A single word may be a stem.
		endsAtWord := rest == "" || rest[0] == ' '
		if endsAtWord || !strings.Contains(phrase, " ") {
			return true
		}
	}
	return false
}

const (
	hasGone    = "this voter seems to have died or left"
	removeGone = "remove the line; agree only if the voter can vote"
)

const orRemove = "agree if it really is one voter; otherwise correct the line, or remove it"

// crosses are the symbols that mark a deceased person.
const crosses = "†✝✞⚰"

// doubtName queries a name that may be garbled, belong to a former member, or not be exactly one
// person.
func (c *cell) doubtName() {
	words := strings.Fields(vault.Fold(c.text))
	switch {
	case strings.Contains(c.text, "?"):
		c.reportQuestion(Garbled, "this name contains a question mark: perhaps a letter was lost when the list was saved", "write the letter; agree only if the name is correct")
	case strings.ContainsAny(c.text, crosses) || nameSaysGone(words):
		c.reportQuestion(Gone, hasGone, removeGone)
	case len(words) > 2 && hasPhrase(words[2:], known().lapsed):
		c.reportQuestion(Gone, hasLapsed, removeGone)
	case severalNames(c.text, words):
		c.reportQuestion(SeveralNames, "this row seems to name two people, who would share one card and one vote", "give each voter a line; agree only if it is one voter")
	case unicode.IsDigit([]rune(c.text)[0]), strings.ContainsAny(c.text, "@{}|=\\"):
		c.reportQuestion(NoPerson, "this does not look like a name", orRemove)
	}
}

// nameSaysGone reports whether the words of a name include a note that the person has died or left,
// as in "late Ana Ruiz". A single word is taken as a name.
func nameSaysGone(words []string) bool {
	return len(words) > 1 && (words[0] == "late" || isGone(words))
}

// isGone reports whether words say that a person has died or left.
func isGone(words []string) bool { return hasPhrase(words, known().gone) }

// severalNames reports whether a name seems to be that of several people.
func severalNames(name string, words []string) bool {
	if strings.ContainsAny(name, "&+/＆、;") || (len(words) > 1 && known().households[words[0]]) {
		return true
	}
	for i, word := range words {
		if inside := 0 < i && i < len(words)-1; !inside {
			continue
		}
		// Some words for "and" are also names, so they count only between two first names.
		betweenFirstNames := i == 1 && len(words) > 3 && !strings.Contains(name, ",")
		if known().ands[word] || (betweenFirstNames && known().maybeAnds[word]) {
			return true
		}
	}
	return false
}

// doubtRow notes rows with a single cell, and queries remarks that say a person has died or left.
func (t *table) doubtRow(line int, cells []string) {
	full := 0
	for i, text := range cells {
		if strings.TrimSpace(text) == "" {
			continue
		}
		full++
		if i < len(t.heading.cells) && strings.TrimSpace(t.heading.cells[i]) == "" && !slices.Contains(t.unnamed, i) {
			t.unnamed = append(t.unnamed, i)
			t.add(Finding{Line: line, Column: Letter(i), Reason: LeftOut, Cell: quoted(text), Message: "this column has no heading, and is left out", Hint: "give it one, if it is needed"})
		}
		if column := t.heading.column(i); column == "" || column == "notes" || column == "terr" { // "State" may be a status
			t.doubtStanding(&cell{t: t, line: line, at: i, column: column, text: text})
		}
	}
	if full == 1 {
		t.alone = append(t.alone, len(t.rows))
	}
}

// findAlone queries rows that have only a name, if most other rows have more.
func (t *table) findAlone() {
	if 2*len(t.alone) > len(t.rows) {
		return
	}
	for _, i := range t.alone {
		if i < len(t.rows) && t.rows[i].Person.Name != "" {
			c := t.nameCell(&t.rows[i])
			c.reportQuestion(Alone, "there is nothing beside this name, so it may be the heading of a group", orRemove)
		}
	}
}

// nameCell returns the cell that holds a row's name.
func (t *table) nameCell(row *Row) *cell {
	at := slices.IndexFunc(t.heading.columns, Column.ofName)
	return &cell{t: t, line: row.Line, at: at, column: t.heading.columns[at], text: row.Person.Name}
}

// areTwoPeople reports whether a row and an earlier one with the same name are clearly different
// people. Both must have a number, and the names must not differ by a title, which often marks a
// duplicate.
func (t *table) areTwoPeople(row *Row, line int) bool {
	at, ok := slices.BinarySearchFunc(t.rows, line, func(r Row, line int) int { return r.Line - line })
	if !ok {
		return false
	}
	a, b := &row.Person, &t.rows[at].Person
	return NumbersDiffer(a, b) && slices.Equal(vault.SortedWords(a.Name), vault.SortedWords(b.Name))
}
