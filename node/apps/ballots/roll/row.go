package roll

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/language"

	"pyvnode/ledger/election"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

// unclearDate is an ambiguous birth date, to be resolved by the other rows.
type unclearDate struct {
	row    int // index in rows
	column int
	date   sheet.Date
	text   string
}

// cell is a cell with its position and meaning.
type cell struct {
	t      *table
	line   int
	at     int
	column Column
	text   string
	wrong  bool // an error was reported for it
}

func (c *cell) report(wrong bool, reason FindingReason, message, hint string) {
	c.wrong = c.wrong || wrong
	c.t.add(Finding{Line: c.line, Column: Letter(c.at), Field: c.column, Wrong: wrong, Reason: reason, Message: message, Hint: hint, Cell: quoted(c.text)})
}

// reportQuestion reports something that the user has to confirm.
func (c *cell) reportQuestion(reason FindingReason, message, hint string) {
	if reason == Gone {
		c.t.lapsed[c.line] = true
	}
	c.t.add(Finding{Line: c.line, Column: Letter(c.at), Field: c.column, Asks: true, Reason: reason, Message: message, Hint: hint, Cell: quoted(c.text)})
}

// readRow reads and checks a row, and reports its problems as findings.
//
//   - A row with the wrong number of cells is skipped.
//   - A name or an address that is split over several columns is joined: "High St" and "12" become
//     "High St 12", in the order of their columns.
//   - A row without a voting method gets the default one, or a card if it has a public key.
//   - A missing name, or a public key for a voter at a desk, is an error.
func (t *table) readRow(line int, cells []string) {
	if !t.rightCells(line, cells) {
		return
	}
	row := rowReader{Row: Row{Line: line, Weight: 1, Desk: t.opts.Otherwise}}
	if t.shares != nil {
		// An invalid number is ignored here, because a weighted vote will ask for it.
		row.Shares, _ = parseWeight(strings.TrimSpace(cells[*t.shares]))
	}
	t.doubtRow(line, cells)

	texts := map[Column]string{}
	for i, column := range t.heading.columns {
		c := &cell{t: t, line: line, at: i, column: column}
		if column != "" && column != Ignore && c.setText(cells[i]) {
			row.readCell(c, cells[i], texts)
		} else if column == Weight && !c.wrong {
			t.light = append(t.light, line)
			row.NoWeight = true
		}
		if c.wrong && column.ofName() {
			row.badName = true
		}
	}

	row.settleMethod(t)
	t.fillPerson(&row.Person, texts)
	if !row.badName {
		t.checkName(&row.Row)
	}
	t.rows = append(t.rows, row.Row)
}

// rowReader is a row whose cells are being read.
type rowReader struct {
	Row
	placed  bool  // A cell gave the voting method.
	keyed   *cell // This is the cell with a public key, or nil.
	badName bool  // An error in the name has been reported.
}

// readCell parses a cell that has text. raw is the cell before cleaning. The person's details are
// collected in texts.
func (r *rowReader) readCell(c *cell, raw string, texts map[Column]string) {
	t := c.t
	switch c.column {
	case Born:
		r.Person.Born = c.born(len(t.rows))
	case Weight:
		r.Weight = c.weight()
	case At:
		r.Desk = c.desk()
		r.placed = true
	case Key:
		r.Key = c.key()
		r.keyed = c
	case Language:
		if r.Language = c.language(); r.Language != language.Und {
			texts[Language] = r.Language.String()
		}
	case Proxy:
		t.given = append(t.given, givenVote{len(t.rows), c})
	default:
		if c.column.ofName() && strings.ContainsAny(strings.TrimSpace(raw), "\n"+sheet.LineInCell) {
			c.reportQuestion(SeveralNames, "the name has several lines, and perhaps there are several people", "give each voter a line; agree only if it is one voter")
		}
		c.checkField()
		// The text is appended, because a house number may span two columns.
		texts[c.column] = strings.TrimSpace(texts[c.column] + " " + c.text)
	}
}

// settleMethod decides between a card and a desk. A public key implies a card.
func (r *rowReader) settleMethod(t *table) {
	if r.keyed != nil && !r.placed {
		r.Desk = ""
		r.placed = true
	}
	t.fillDesk(&r.Row, r.placed)
	if r.keyed != nil && r.Desk != "" {
		r.keyed.report(true, BadKey, "a voter of a desk has no use for a key", "leave the key out, or write "+Card+" in place of the desk")
	}
}

// fillPerson copies the texts of a row to its person, and joins a split name or address.
func (t *table) fillPerson(p *vault.Person, texts map[Column]string) {
	for _, f := range p.Fields() {
		if text, ok := texts[Column(f.Name)]; ok {
			*f.Text = text
		}
	}
	if full := fullName(texts); full != "" {
		p.Name = full
	}

	house := texts[House]
	if house == "" {
		return
	}
	if columns := t.heading.columns; slices.Index(columns, House) < slices.Index(columns, "addr1") {
		p.Address = vault.Clean(house + " " + p.Address)
	} else {
		p.Address = vault.Clean(p.Address + " " + house)
	}
}

// rightCells reports whether a row has a cell for each heading, and nothing after them.
func (t *table) rightCells(line int, cells []string) bool {
	headings := len(t.heading.columns)
	// Extra cells usually come from a separator inside an unquoted cell.
	what := "a separator"
	switch {
	case len(cells) < headings:
		what = "a line break"
	case len(cells) <= MaxCells && blank(cells[headings:]):
		return true
	}
	t.add(Finding{Line: line, Wrong: true, Reason: WrongCells, Message: fmt.Sprintf("it has %d cells, and there are %d headings", len(cells), headings),
		Hint: "perhaps " + what + " is in a cell without quotation marks; save from the spreadsheet again"})
	return false
}

// ofName reports whether a column holds the name or a part of it.
func (c Column) ofName() bool {
	return c == Name || c == First || c == Middle || c == Last || c == Last2
}

// fullName joins a name that is split over several columns. Some lists have the full name in one
// column and repeat the last name in another.
func fullName(texts map[Column]string) string {
	first, last := texts[First], texts[Last]
	if n := len(first) - len(last); n > 1 && first[n-1] == ' ' && strings.EqualFold(first[n:], last) {
		last = ""
	}
	return vault.Clean(strings.Join([]string{first, texts[Middle], last, texts[Last2]}, " "))
}

// fillDesk normalises a row's voting method, and reports an error if it has none.
func (t *table) fillDesk(row *Row, placed bool) {
	if !placed && t.opts.Otherwise == "" && t.heading.has(At) {
		t.add(Finding{Line: row.Line, Column: Letter(slices.Index(t.heading.columns, At)), Field: At, Wrong: true, Reason: NoDesk,
			Message: "it does not say whether this voter has a card or votes at a desk", Hint: "write " + Card + " or the label of a desk"})
	}
	if row.Desk == Card {
		row.Desk = ""
	}
}

func (t *table) checkName(row *Row) {
	at := slices.IndexFunc(t.heading.columns, Column.ofName)
	c := &cell{t: t, line: row.Line, at: at, column: t.heading.columns[at]}
	switch name := row.Person.Name; {
	case name == "":
		c.report(true, NoName, "there is no name", "write it, or remove the line")
	case !strings.ContainsFunc(name, unicode.IsLetter):
		c.report(true, NoName, "there is no letter in the name", "check that the cells are in the right columns")
	case len(name) > vault.MaxField:
		c.report(true, BadText, fmt.Sprintf("the name is longer than %d bytes", vault.MaxField), "shorten it")
	default:
		c.text = name
		c.doubtName()
	}
}

var (
	// fails matches a formula's error value, or the hashes shown in a column that is too narrow.
	fails = sheet.Pattern(`^#(?:[A-ZÀ-Ü/0-9]+[!?]|N/A|NV|#+)$`)
	// noCents matches zero decimals after a whole number.
	noCents = sheet.Pattern(`[.,]00?$`)
	// grouped matches a number with unambiguous thousands separators, and thousands one whose
	// separators could be decimal marks.
	grouped   = sheet.Pattern(`^\d{1,3}(?:[ '’]\d{3})+$`)
	thousands = sheet.Pattern(`^\d{1,3}(?:[.,]\d{3})+$`)
	// pointed matches a whole number written as a float.
	pointed = sheet.Pattern(`^\d+\.0$`)
	// short matches a long number in scientific notation.
	short = sheet.Pattern(`^\d(?:[.,]\d+)?E\+?\d+$`)
	// twice matches UTF-8 that was misread as Windows-1252 or Latin-1.
	twice = sheet.Pattern("[ÂÃ][\u0080-\u00bf]|â€|[ØÙ][\u0080-\u00bf\u0152-\u0192\u2013-\u203a\u20ac]")
)

// unseen removes invisible characters that spreadsheets and keyboards leave in cells.
var unseen = strings.NewReplacer("\ufeff", "", "\u200e", "", "\u200f", "", "\u061c", "", "\u00ad", "", "\u200b", "", "\u202a", "", "\u202b", "", "\u202c", "",
	"\u2066", "", "\u2067", "", "\u2068", "", "\u2069", "")

// setText cleans and stores a cell's text, and reports whether it is usable.
func (c *cell) setText(text string) bool {
	if len(text) > MaxCell {
		c.report(true, BadText, fmt.Sprintf("the cell is longer than %d bytes", MaxCell), "perhaps a quotation mark before it is not closed")
		return false
	}
	c.text = vault.Clean(sheet.Unescape(strings.TrimSpace(unseen.Replace(text))))
	switch {
	case c.text == "" || c.text == "-" || c.text == "–" || c.text == "—":
		return false
	case strings.ContainsRune(c.text, '\ufffd'):
		c.report(true, Garbled, "characters were lost here", "type the text again, and save the file as CSV UTF-8")
	case strings.ContainsAny(c.text, "ÂÃâØÙ") && twice().MatchString(c.text):
		c.report(true, Garbled, "the text seems to be UTF-8 that was read in another encoding, and saved that way", "type the text again, and save the file as CSV UTF-8")
	case strings.HasPrefix(c.text, "="), strings.HasPrefix(c.text, "@"):
		c.report(true, Formula, "this is a formula, not its value", "replace formulas with their values (paste special), and save again")
	case c.text[0] == '#' && fails().MatchString(c.text):
		c.report(true, Formula, "this is what a spreadsheet shows of a formula that fails, or of a column that is too narrow", "fix the cell, and save again")
	case strings.ContainsAny(c.text[:1], "+-") && c.column != Phone && c.column != Phone2:
		c.report(false, Formula, "this begins like a formula", "check that it is correct")
		return true
	default:
		return true
	}
	return false
}

// checkField checks a field of a person.
func (c *cell) checkField() {
	switch c.column {
	case Phone, Phone2, Number, Zip, Voter, House:
		if short().MatchString(c.text) {
			c.report(true, Shortened, "the spreadsheet has shortened a long number", "format the column as text, type the number again, and save again")
			return
		}
		if pointed().MatchString(c.text) {
			c.text = strings.TrimSuffix(c.text, ".0")
		}
	}
	switch c.column {
	case Phone, Phone2:
		if n := len(vault.Digits(c.text)); n < 3 || n > 20 {
			c.report(false, BadPhone, "this does not look like a phone number", "correct it")
		}
	case Email, Email2:
		if !IsEmail(c.text) {
			c.report(false, BadEmail, "this does not look like an email address", "correct it; one address in a cell")
		}
	case Voter:
		if len(c.text) > maxVoter || strings.Contains(c.text, " ") {
			c.report(true, BadVoter, fmt.Sprintf("this cannot be a voter ID: it is longer than %d bytes, or has spaces", maxVoter), "correct it, or leave it empty: then one is made")
			return
		}
	}
	field := string(c.column)
	if c.column.ofName() {
		field = string(Name)
	}
	if err := vault.CheckField(field, c.text); err != nil {
		c.report(true, BadText, err.Error(), "correct it")
		c.text = ""
	}
}

// IsEmail reports whether text looks like one email address.
func IsEmail(text string) bool {
	name, domain, ok := strings.Cut(text, "@")
	return ok && name != "" && domain != "" && !strings.ContainsAny(text, " ,;") && !strings.Contains(domain, "@")
}

// maxVoter is how long a voter ID may be, in bytes.
const maxVoter = 64

// born parses a birth date. It returns "" if the date is invalid or still ambiguous.
func (c *cell) born(row int) string {
	d, bad := sheet.ReadDate(vault.ASCIIDigits(c.text))
	if bad != "" {
		c.report(true, BadDate, string(bad), bad.Hint())
		return ""
	}
	if d.Shows != Told && c.t.told[d.Shows] == 0 {
		c.t.told[d.Shows] = c.line
	}
	if d.Unclear && c.t.opts.Dates == Told {
		c.t.unclear = append(c.t.unclear, unclearDate{row, c.at, d, quoted(c.text)})
		return ""
	}
	d = d.In(c.t.opts.Dates)
	c.checkBorn(d)
	return d.String()
}

const oldest = 120 // years

func (c *cell) checkBorn(d sheet.Date) {
	switch now := c.t.opts.Now; {
	case d.Time().After(now):
		c.report(true, BadDate, "this birth date is in the future", "correct it")
	case d.Year < now.Year()-oldest:
		c.report(false, BadDate, fmt.Sprintf("nobody is older than %d years", oldest), "check that it is correct")
	}
}

// settleDates resolves ambiguous dates using the order of the unambiguous ones.
func (t *table) settleDates() {
	day, month := t.told[DayFirst], t.told[MonthFirst]
	order := DayFirst
	if day == 0 {
		order = MonthFirst
	}
	for n, u := range t.unclear {
		row := &t.rows[u.row]
		c := &cell{t: t, line: row.Line, at: u.column, column: Born}
		if (day == 0) == (month == 0) { // no date shows the order, or they conflict
			t.add(Finding{Line: row.Line, Column: Letter(u.column), Field: Born, Wrong: true, Reason: UnclearDate, Examples: []string{u.text},
				Message: "day and month of this date could be either way round", Hint: "write the dates as YYYY-MM-DD, or say whether the day or the month is first"})
			continue
		}
		d := u.date.In(order)
		row.Person.Born = d.String()
		c.checkBorn(d)
		if n == 0 {
			c.report(false, UnclearDate, fmt.Sprintf("in %d dates, this one the first, day and month could be either way round; they were read as %s, like the one in line %d",
				len(t.unclear), order, max(day, month)), "check that this is correct")
		}
	}
}

// weight parses a weight. It returns 1 if the weight is invalid.
func (c *cell) weight() int64 {
	n, ambiguous := parseWeight(c.text)
	switch {
	case ambiguous:
		c.report(true, BadWeight, "the mark in this weight could separate thousands or decimals", "write whole numbers without marks")
	case n == 0:
		c.report(true, BadWeight, fmt.Sprintf("a weight is a whole number from 1 to %d", MaxWeight), "correct it; an empty cell means 1")
	}
	return max(n, 1)
}

// parseWeight returns 0 if a weight is invalid or ambiguous.
func parseWeight(text string) (n int64, ambiguous bool) {
	text = vault.ASCIIDigits(text)
	switch {
	case grouped().MatchString(text):
		text = strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r < '0' || r > '9' }), "")
	case thousands().MatchString(text):
		return 0, true
	case short().MatchString(text):
		text = expandExponent(text)
	}
	n, err := strconv.ParseInt(noCents().ReplaceAllString(text, ""), 10, 64)
	if err != nil || n < 1 || n > MaxWeight {
		return 0, false
	}
	return n, false
}

// expandExponent returns the digits of a whole number such as 4.500E+01. It returns "" for a fraction, and
// if the number's digits end before its units, because a spreadsheet may then have rounded it.
func expandExponent(text string) string {
	mantissa, power, _ := strings.Cut(text, "E")
	decimals := strings.TrimLeft(mantissa[1:], ".,")
	exponent, err := strconv.Atoi(power)
	if err != nil || exponent > len(decimals) || strings.Trim(decimals[exponent:], "0") != "" {
		return ""
	}
	return mantissa[:1] + decimals[:exponent]
}

// language parses the language of a voter's letter.
func (c *cell) language() language.Tag {
	tag, ok := locale.Find(c.text)
	if !ok {
		c.report(false, BadLanguage, "there are no letters in this language, and the voter gets one in the language of the others", "write one of these: "+locale.Names())
	}
	return tag
}

// key reads the public key of a card.
func (c *cell) key() election.CardKey {
	key, err := election.ParseCardKey(strings.ToLower(c.text))
	if err != nil {
		c.report(true, BadKey, "this is not the public key of a card", "it has 64 hex digits. The voter's computer shows it when the card is made")
	}
	return key
}

// ownKey is how pyvnode's own files mark voters who generated their card. Such a card is valid for
// one ballot only.
const ownKey = "own key"

// desk parses a voting method.
func (c *cell) desk() string {
	key := headingKey(c.text)
	label, ok := c.t.desks[key]
	if !ok && !known().card[key] && !(c.t.heading.own && c.text == ownKey) {
		c.report(true, UnknownDesk, "this is not a desk of the ballot", c.t.deskChoices())
	}
	return label
}

// deskChoices returns a hint that lists the valid voting methods.
func (t *table) deskChoices() string {
	const shown = 20
	switch n := len(t.opts.Desks); {
	case n == 0:
		return "the ballot has no desks: write " + Card
	case n > shown:
		return fmt.Sprintf("write %s or the label of a desk: %s, or one of %d more", Card, strings.Join(t.opts.Desks[:shown], ", "), n-shown)
	}
	return "write " + Card + " or the label of a desk: " + strings.Join(t.opts.Desks, ", ")
}
