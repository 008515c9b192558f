package roll

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/language"

	"pyvnode/ledger/election"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/original/desktop"
)

// Limits on a file.
const (
	MaxBytes = 256 << 20
	MaxRows  = 1_000_000
	MaxCells = 200      // per row
	MaxCell  = 64 << 10 // bytes per cell, before cleaning

	// MaxWeight is the greatest weight of a vote.
	MaxWeight = 1_000_000

	headingWithin = 10 // the number of rows searched for headings
)

// Card is the value of [Options.Otherwise] for card voters.
const Card = "card"

// Encodings returns the names of the encodings that can be given, in order.
func Encodings() []string { return sheet.Encodings() }

// DateOrder says which number of a date such as 3/4/1980 is the day.
type DateOrder = sheet.DateOrder

// The orders.
const (
	Told       = sheet.Told
	DayFirst   = sheet.DayFirst
	MonthFirst = sheet.MonthFirst
)

// Options supplies information that the file lacks.
type Options struct {
	// Columns maps unknown or misleading headings to their meaning. Headings are compared after
	// [vault.Fold].
	Columns map[string]Column
	// Encoding is one of [Encodings]. It is needed unless the file is UTF-8 or has a byte order mark.
	Encoding string
	// Sheet names the workbook's sheet. It may be empty if only one sheet looks like a list of
	// people.
	Sheet string
	// Separator is the cell separator. If 0, it is detected from the headings.
	Separator rune
	// Dates is the order of day and month in ambiguous dates.
	Dates DateOrder
	// Desks are the labels of the desks of the ballot.
	Desks []string
	// Otherwise is the default voting method: [Card] or a desk's label. If empty, every row must
	// give one.
	Otherwise string
	// Weighing says whether votes of the ballot count by weight.
	Weighing Weighing
	// Proxies is how many votes one voter may hold for others; 0 if the ballot has no proxies.
	Proxies int
	// RandomIDs ignores a column of voter IDs, so that each voter gets a random one.
	RandomIDs bool
	// OmitLapsed leaves out the people who seem to have died, left or lapsed, instead of asking.
	OmitLapsed bool
	// Members reads a member list rather than the roll of one ballot. Columns that only make sense
	// for one ballot are left out: desks, keys, proxies and voter IDs.
	Members bool
	// MaxRows lowers the limit [MaxRows] if it is not 0. Workbooks then have the limit of uploads too.
	MaxRows int
	// Now is the latest valid birth date; zero means time.Now.
	Now time.Time
}

// Weighing says how a list's weights are used.
type Weighing string

// Whether votes count by weight.
const (
	Unsaid     Weighing = ""          // weights are optional
	ByWeight   Weighing = "by-weight" // each voter needs one
	ByHeadOnly Weighing = "by-head"   // a weight column is ignored, unless [Options.Columns] names it
)

// Row is a voter.
type Row struct {
	Line   int // of the file
	Person vault.Person
	Weight int64 // 1 to [MaxWeight]
	// NoWeight is set if the file has a column of weights, but none for this voter.
	NoWeight bool
	// Shares is the weight in a column that this ballot leaves out, for the member list; 0 if none.
	Shares int64
	Desk   string           // label, as [Options.Desks] has it; empty for a card
	Key    election.CardKey // the key of a card that the voter generated, or zero
	// Language is that of the voter's letter; [language.Und] if the file does not say it.
	Language language.Tag
	// Holder is the 1-based index of the proxy holder's row, or 0 if there is none.
	Holder int
}

// Roll is a parsed voter list.
type Roll struct {
	// Rows are the voters, in the order of the file; nil if anything is wrong.
	Rows []Row
	// Seen holds every row that could be read, including invalid ones. It is for display only.
	Seen []Row
	// Findings holds up to [MaxFindings] errors and doubts, sorted by line.
	Findings        []Finding
	Wrong, Doubtful int // the numbers of errors and doubts, including unlisted ones
	Asked           int // doubts that need confirmation
	Lapsed          int // people who seem to have died, left or lapsed, whether omitted or not
	Read            int // the number of voter rows, excluding headings, totals and the like

	Encoding  string   // one of [Encodings], or "xlsx" or "ods"
	Separator string   // ",", ";", "|" or a tab
	Columns   []Column // in file order; empty for skipped columns
}

// Read parses a CSV file, a workbook or the original server's voters.pydb, and validates every row.
// The error is a [*FileError] for an unreadable format, and otherwise comes from the reader.
func Read(in io.Reader, o Options) (*Roll, error) {
	if o.Now.IsZero() {
		o.Now = time.Now()
	}
	raw, err := sheet.ReadAll(in, MaxBytes)
	if err != nil {
		return nil, err
	}
	if desktop.Is(raw) {
		if len(raw) > desktop.MaxFile {
			return nil, sheet.Unreadable(fmt.Sprintf("the file is larger than %d bytes", desktop.MaxFile), "split it into several files")
		}
		if raw, err = ofOriginal(raw); err != nil {
			return nil, err
		}
	}
	if o.Members {
		o.Otherwise = Card
	}
	t, name, err := readTable(raw, o, nil)
	if err == nil && o.OmitLapsed && len(t.lapsed) > 0 { // a second pass, so that the omitted rows cause no findings
		t, name, err = readTable(raw, o, t.lapsed)
	}
	if err != nil {
		return nil, err
	}
	if t.read == 0 && len(t.omit) > 0 {
		return nil, sheet.Unreadable("everybody on this list seems to have left or lapsed", "check that it is the right file, or keep them")
	}
	if t.read == 0 && t.wrong == 0 {
		return nil, sheet.Unreadable("there are headings, but no voters below them", "check that it is the right file, and complete")
	}
	t.settleDates()
	t.findSame()
	t.findHolders()
	t.findAlone()
	t.askWeights()
	if t.wrong == 0 { // otherwise weights are missing
		t.checkTotals()
	}
	t.askVoterIDs()
	r := &Roll{
		Seen: t.rows, Findings: t.sorted(), Wrong: t.wrong, Doubtful: t.doubtful, Asked: t.asked, Lapsed: len(t.lapsed) + len(t.omit), Read: t.read,
		Encoding: name, Separator: string(t.comma), Columns: t.heading.columns,
	}
	if t.wrong == 0 {
		r.Rows = t.rows
	}
	return r, nil
}

// readTable reads and checks each row of a file, except those that begin on the lines in omit.
func readTable(raw []byte, o Options, omit map[int]bool) (t *table, name string, err error) {
	if t, name, err = tableOf(raw, o); err != nil {
		return nil, "", err
	}
	t.omit, t.lapsed = omit, map[int]bool{}
	if err := t.indexDesks(); err != nil {
		return nil, "", err
	}
	return t, name, t.readRows()
}

// tableOf finds a file's headings and, in a workbook, the sheet that has them. name is the file's
// encoding or format.
func tableOf(raw []byte, o Options) (found *table, name string, err error) {
	if !sheet.IsWorkbook(raw) {
		text, name, err := sheet.Text(raw, o.Encoding)
		if err != nil {
			return nil, "", err
		}
		t, err := newTable(sheet.UnixLines(text), o)
		return t, name, err
	}
	limit := sheet.CommandLimit
	if o.MaxRows != 0 {
		limit = sheet.UploadLimit
	}
	sheets, name, err := sheet.Sheets(raw, limit)
	if err != nil {
		return nil, "", err
	}
	o.Separator = ','
	_, none := newTable("", o)
	var lists []string
	for _, s := range sheets {
		if o.Sheet != "" && !strings.EqualFold(s.Name, strings.TrimSpace(o.Sheet)) {
			continue
		}
		t, err := newTable(s.Text, o)
		if err != nil {
			none = err
			continue
		}
		found, lists = t, append(lists, fmt.Sprintf("%q", s.Name))
		t.askHidden(s.Hidden)
	}
	switch {
	case len(lists) > 1:
		return nil, "", sheet.Unreadable("several sheets of this workbook have the headings of a list of people: "+strings.Join(lists, ", "), "say which one is meant")
	case found == nil && o.Sheet != "" && !slices.ContainsFunc(sheets, func(s sheet.Sheet) bool { return strings.EqualFold(s.Name, strings.TrimSpace(o.Sheet)) }):
		return nil, "", noSheet(sheets)
	}
	if found == nil {
		return nil, "", none
	}
	if len(sheets) > 1 {
		found.add(Finding{Line: found.heading.line, Reason: LeftOut, Message: "the other sheets of this workbook are left out", Hint: "check that they list no voters"})
	}
	return found, name, nil
}

func noSheet(sheets []sheet.Sheet) error {
	names := make([]string, len(sheets))
	for i, s := range sheets {
		names[i] = fmt.Sprintf("%q", s.Name)
	}
	return sheet.Unreadable("this workbook has no sheet of that name", "there are: "+strings.Join(names, ", "))
}

// newTable finds the headings in text.
func newTable(text string, o Options) (*table, error) {
	text, skipped := o.separator(text)
	if strings.TrimSpace(text) == "" {
		return nil, sheet.Unreadable("there is nothing in the file", "check that it is the right one, and complete")
	}
	t := &table{opts: o, text: text, skipped: skipped}
	return t, t.findHeading()
}

// askHidden queries lines that are hidden in the spreadsheet.
func (t *table) askHidden(lines []int) {
	for _, line := range lines {
		if line > t.heading.line {
			t.add(Finding{Line: line, Asks: true, Reason: Hidden, Message: "the spreadsheet hides this line, perhaps by a filter; it is read like the others",
				Hint: "agree if these are voters too; otherwise remove them from the table"})
		}
	}
}

// separator strips Excel's "sep=;" line and returns the number of lines removed.
func (o *Options) separator(text string) (rest string, skipped int) {
	said, rest := sheet.Separator(text)
	if said == 0 {
		return text, 0
	}
	if o.Separator == 0 {
		o.Separator = said
	}
	return rest, 1
}

// table holds the state of parsing a file.
type table struct {
	opts    Options
	text    string
	skipped int // lines before text
	comma   rune
	heading *heading
	desks   map[string]string

	rows []Row
	read int
	findings
	unclear []unclearDate
	unnamed []int // non-empty columns without a heading
	alone   []int // rows with a single cell
	given   []givenVote
	shares  *int  // the column of weights that the ballot leaves out, or nil
	light   []int // lines without a weight
	totals  []total
	lapsed  map[int]bool      // lines of people who seem to have died, left or lapsed
	omit    map[int]bool      // lines to leave out
	told    map[DateOrder]int // the line of the first date that shows each order
}

// reader returns a row reader for the given separator.
func (t *table) reader(comma rune) *sheet.Reader { return sheet.NewReader(t.text, comma) }

// line returns the line of the file on which the row that was just read begins.
func (t *table) line(r *sheet.Reader) int { return r.Line() + t.skipped }

// findHeading looks for the headings, trying each possible separator.
func (t *table) findHeading() error {
	given := map[string]Column{}
	for name, column := range t.opts.Columns {
		given[headingKey(name)] = column
	}
	candidates := sheet.Separators
	if t.opts.Separator != 0 {
		candidates = string(t.opts.Separator)
		if !strings.ContainsRune(sheet.Separators, t.opts.Separator) {
			return sheet.Unreadable("there is no such separator", "it is a semicolon, a comma, a tab or |")
		}
	}
	read := func(row sheet.Heading) *heading { return readHeading(row.Line+t.skipped, row.Cells, given) }
	found, ok := sheet.FindHeading(t.text, candidates, headingWithin, func(row sheet.Heading) int {
		if len(row.Cells) > MaxCells {
			return 0
		}
		if h := read(row); h.named() {
			return 1 + h.score()
		}
		return 0
	})
	if !ok {
		return sheet.Unreadable(fmt.Sprintf("no column among the first %d lines has the heading of a name", headingWithin),
			"the first line says what the columns are, such as: name; date of birth; number; e-mail. Another heading can be given for the name")
	}
	t.heading = read(found)
	t.comma = found.Separator
	t.checkWeights()
	if t.opts.Members {
		t.dropBallotColumns()
	}
	for _, f := range t.heading.found {
		t.add(f)
	}
	return nil
}

// checkWeights requires a weight column if votes are weighted, and drops columns that need not be
// published.
func (t *table) checkWeights() {
	h := t.heading
	if at := slices.Index(h.columns, Voter); t.opts.RandomIDs && at >= 0 {
		h.columns[at] = ""
	}
	at := slices.Index(h.columns, Weight)
	switch {
	case t.opts.Weighing == ByWeight && at < 0:
		t.add(Finding{Line: h.line, Field: Weight, Wrong: true, Reason: NoWeight, Message: "votes of this ballot count by weight, and no column has the weights",
			Hint: "add a column with the heading \"weight\", or say which one it is"})
	case t.opts.Weighing == ByHeadOnly && at >= 0 && !h.said[at]:
		h.columns[at], t.shares = "", &at
		h.found = slices.DeleteFunc(h.found, func(f Finding) bool { return f.Field == Weight && f.Reason == TwiceHeading }) // both columns are ignored
		t.add(Finding{Line: h.line, Column: Letter(at), Field: Weight, Reason: LeftOut, Cell: quoted(h.cells[at]),
			Message: "votes of this ballot do not count by weight, so this column is left out, and nothing of it is published", Hint: "nothing needs to be done"})
	}
}

// dropBallotColumns leaves out the columns that a member list does not keep.
func (t *table) dropBallotColumns() {
	h := t.heading
	for at, column := range h.columns {
		if column.ofBallot() {
			h.columns[at] = ""
			t.add(Finding{Line: h.line, Column: Letter(at), Field: column, Reason: LeftOut, Cell: quoted(h.cells[at]),
				Message: "this column belongs to one vote, so the member list does not keep it", Hint: "to use it, choose this file when you add members to that vote"})
		}
	}
}

// ofBallot reports whether a column's values hold for one ballot only.
func (c Column) ofBallot() bool { return c == At || c == Key || c == Proxy || c == Voter }

// indexDesks prepares the labels of desks.
func (t *table) indexDesks() error {
	t.desks, t.told = map[string]string{}, map[DateOrder]int{}
	for _, label := range t.opts.Desks {
		key := headingKey(label)
		if key == "" || known().card[key] || t.desks[key] != "" {
			return sheet.Unreadable("the labels of the desks cannot be told apart, or from the word for card", "rename the desks")
		}
		t.desks[key] = label
	}
	if t.opts.Otherwise != "" && t.opts.Otherwise != Card {
		label, ok := t.desks[headingKey(t.opts.Otherwise)]
		if !ok {
			return sheet.Unreadable("the default desk is not a desk of the ballot", t.deskChoices())
		}
		t.opts.Otherwise = label
	}
	if t.opts.Otherwise == "" && !t.heading.has(At) {
		t.add(Finding{Line: t.heading.line, Field: At, Wrong: true, Reason: NoDesk, Message: "no column says who votes by card, and who at which desk",
			Hint: "add a column with the heading \"card\", or choose one way of voting for everybody"})
	}
	return nil
}

// countRows counts the rows after the headings, so that too many are refused before any is stored.
func (t *table) countRows() (n int, err error) {
	limit := cmp.Or(t.opts.MaxRows, MaxRows)
	for r := t.reader(t.comma); n <= limit; {
		cells, err := r.Read()
		switch {
		case errors.Is(err, io.EOF):
			return n, nil
		case errors.As(err, new(*FileError)):
			return 0, err
		case err != nil || (t.line(r) > t.heading.line && !blank(cells)):
			n++
		}
	}
	return 0, sheet.Unreadable(fmt.Sprintf("the file has more than %d rows", limit), "split it into several files")
}

// readRows reads all rows after the headings.
func (t *table) readRows() error {
	n, err := t.countRows()
	if err != nil {
		return err
	}
	t.rows = make([]Row, 0, n)
	r := t.reader(t.comma)
	for {
		cells, err := r.Read()
		var bad *csv.ParseError
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case errors.As(err, &bad):
			t.badQuotes(bad)
			continue
		case err != nil:
			return err
		}
		line := t.line(r)
		switch {
		case line < t.heading.line:
			if !blank(cells) {
				t.add(Finding{Line: line, Reason: LeftOut, Message: "this line is above the headings, and is left out", Hint: "check that they list no voters"})
			}
		case t.omit[line]:
			t.add(Finding{Line: line, Reason: Gone, Message: "left out, because the membership seems to have ended or to be suspended", Hint: "nothing needs to be done"})
		case line > t.heading.line && !blank(cells):
			if t.leaveOut(line, cells) {
				continue
			}
			t.read++
			t.readRow(line, cells)
		}
	}
}

func (t *table) badQuotes(bad *csv.ParseError) {
	message := "there is a quotation mark where CSV does not allow one"
	if bad.Line > bad.StartLine {
		message = fmt.Sprintf("a quotation mark opens a cell here, and the cell is not closed as it should be; lines up to %d are lost", bad.Line+t.skipped)
	}
	t.add(Finding{Line: bad.StartLine + t.skipped, Wrong: true, Reason: BadQuotes, Message: message,
		Hint: "put the cell in quotation marks, and double those inside it, as spreadsheets do"})
}

func blank(cells []string) bool {
	for _, c := range cells {
		if strings.TrimSpace(c) != "" {
			return false
		}
	}
	return true
}
