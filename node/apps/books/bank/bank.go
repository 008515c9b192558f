// Package bank parses bank statements in CAMT.053, CAMT.052, MT940, OFX, QIF, CSV and workbooks
// into a common form.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with [Read]. Each format has a file of its name, and table.go begins the reading of CSV and
// workbooks.
//
// An amount, its sign, its date, and whether a row is booked are decided only by evidence:
//
//   - the format's specification, and the stored value of a workbook's cell;
//   - balances in the file, which prove or refute a reading;
//   - a profile whose headings match;
//   - a heading that is known as a whole;
//   - the user's answers, which a [Mapping] holds.
//
// If the evidence leaves two readings, or contradicts itself, [Read] returns a [*Question].
// Descriptions and unread columns never decide. They can raise a question where the evidence is
// incomplete, and suggest its answers.
//
// Findings and questions give line numbers, and quote only headings, amounts, dates, types and
// statuses, so that no name or description reaches a log.
package bank

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/node/base/text/sheet"
)

// File size limits.
const (
	MaxBytes = 64 << 20
	MaxLines = 100_000

	maxCells      = 5_000_000
	maxColumns    = 1000
	maxFields     = 10 * MaxLines // MT940 fields
	maxFieldBytes = 8 * maxText   // of an MT940 field or line; the standard allows 390
	maxFindings   = 10 * MaxLines // more than a statement within the other limits can have
	maxText       = 1000          // bytes kept of a line's description
	headingWithin = 40            // rows searched for the headings; banks put long preambles above them
)

// Line is a statement line that moved money. A row with a fee, a refund or a matching gift yields
// several lines, with the same Line and ID.
//
// A line's reference in the book is derived from Date, Units, Who, Text and Alike. If a release read
// them differently, it would book old statements again, so anything new goes into the other fields.
type Line struct {
	Line  int // line number; or the entry's ordinal if the file is a single line
	Date  book.Date
	Units int64 // negative for a debit
	Who   string
	Text  string
	// Alike is the number of identical lines before it on the same day.
	Alike int

	Kind     string // one of [Kinds]
	Type     string // the row's type in the provider's words
	Why      string // why a line of [KindAsk] needs a decision
	ID       string // the provider's ID, which a payment can share with its fee and its refund
	Related  string // space-separated IDs of the payment that the line belongs to
	Name     string // the counterparty, if Who is empty or wrong; see [Line.Party]
	Account  string // the other account of a transfer, as the file names it
	Fund     string // a fund, campaign or designation, as the file names it
	Category string
	Note     string       // the row's other text, except in ignored columns
	Dates    [3]book.Date // the row's other dates, padded with zeros
	// Parts is nil unless the file splits the line. The parts add up to Units. It is a pointer because
	// lines must stay comparable.
	Parts *[]Line
}

// Party returns the name of the counterparty.
func (l *Line) Party() string { return cmp.Or(l.Name, l.Who) }

// Finding is a problem with one line.
type Finding struct {
	Line    int    `json:"line"` // line number, from 1
	Message string `json:"message"`
}

// Statement is a parsed file. Each row of the file is in exactly one of Lines, LeftOut, Others,
// Findings and Withheld.
type Statement struct {
	Lines    []Line   // valid lines, by date; nil if the file is inconsistent
	LeftOut  []int    // lines that moved no money, such as a balance brought forward
	Unmoved  []int    // the subset that the bank marks as pending or failed
	Others   []int    // lines for other accounts or currencies
	Withheld []int    // valid lines that are not returned because the file is inconsistent
	Profile  string   // name of the profile that matched, if any
	Told     []string // columns without a known heading that were read, as HEADING=COLUMN
	Unread   []string // headings of unrecognised columns, as written
	Findings []Finding
	Held     *Held // the balance after the newest line; nil if the file does not give it
	// PossiblyHeld is set instead of Held if the file's order is unknown, as for one day whose rows cancel
	// out. It has the closing balance for oldest first, and then for newest first.
	PossiblyHeld []int64

	// File sums the file's cells, by currency. It equals Lines plus Omitted.
	File    map[book.Asset]Total
	Omitted []Omission
	// Warnings lists what was assumed, and the options that settle it.
	Warnings []string
	CardSign string // the next [Mapping.Assumed]
	// OwnAccount is the name, or the end of the number, of the file's account if it names exactly one.
	OwnAccount string
	// Turned means that unsigned amounts were read as money out, with no evidence except [Mapping.Out].
	Turned bool
}

// parser holds the state of parsing one file.
type parser struct {
	Mapping
	Statement
	asset   book.Asset
	format  format
	sheet   *sheet.Sheet // nil unless the file is a workbook
	profile *profile     // never nil; the zero profile if none matches
	near    *profile     // one that nearly matches, or nil

	separator  string
	headings   []string
	columns    []Column          // the meaning of each column; "" if it is not read
	byMeaning  map[Column][]int  // cache for [parser.indexes]
	given      map[string]Column // Mapping.Columns, by normalised heading
	describing []int             // unread columns that serve as the description
	inferred   bool              // no heading or answer names the amount column
	details    []Column          // the detail in each column, or ""
	dated      []int             // unread columns with dates
	statuses   []int             // the status columns that are read
	flags      []flag            // the profile's flags that the table has
	typeColumn int               // the column with the row types, or -1; it can also be part of the description
	doubts     []doubt
	proven     bool // the balances confirm the amounts

	rows    []row
	parts   []part
	splits  map[int][]qifSplit // by line
	size    int                // bytes of text in rows from formats other than CSV
	account string             // the account that the following rows belong to
}

// Read parses a statement for an account that holds the given asset. If the input is not a usable
// statement, the error is a [*sheet.FileError]. If the user must decide how to read it, the error
// is a [*Question], which wraps one. Any other error comes from the reader.
func Read(in io.Reader, asset book.Asset, m Mapping) (*Statement, error) {
	if err := m.Check(); err != nil {
		return nil, err
	}
	raw, err := sheet.ReadAll(in, MaxBytes)
	if err != nil {
		return nil, err
	}
	r := newParser(asset, m)
	how, err := r.interpret(raw)
	if err != nil {
		return nil, err
	}
	r.joinContinuations()
	r.collect(how)
	r.Turned = r.isTurnedByAnswer(how)
	slices.SortStableFunc(r.Findings, func(a, b Finding) int { return a.Line - b.Line })
	result := r.Statement // a copy, so that the rows can be freed
	result.order()
	result.dropSharedIDs()
	return &result, nil
}

func newParser(asset book.Asset, m Mapping) *parser {
	m.Today = cmp.Or(m.Today, book.DateOf(time.Now()))
	r := &parser{asset: asset, profile: new(profile)}
	r.use(m)
	return r
}

func (r *parser) use(m Mapping) {
	m.Marks, m.Types = byKey(m.Marks), byKey(m.Types)
	r.Mapping, r.given = m, byKey(m.Columns)
}

// interpret parses a file's rows and decides how to read them.
func (r *parser) interpret(raw []byte) (*reading, error) {
	if err := r.file(raw); err != nil {
		return nil, err
	}
	if len(r.parts) > MaxLines || len(r.Findings) > MaxLines {
		return nil, tooLong()
	}
	for _, step := range []func() error{r.chooseAccount, r.parseAmounts, r.parseDates} {
		if err := step(); err != nil {
			return nil, err
		}
	}
	how, err := r.chooseReading()
	r.findDoubts()
	// An unread column comes first, since it may be what leaves the reading open.
	if err := cmp.Or(r.askUnread(), err); err != nil {
		return nil, err
	}
	r.warnUnread()
	r.warnOfBalances(how)
	return how, cmp.Or(r.raiseCurrencies(), r.raiseTypes(how))
}

func (s *Statement) warn(format string, args ...any) {
	s.Warnings = append(s.Warnings, fmt.Sprintf(format, args...))
}

func (s *Statement) wrong(line int, format string, args ...any) {
	if len(s.Findings) < maxFindings {
		s.Findings = append(s.Findings, Finding{line, fmt.Sprintf(format, args...)})
	}
}

// order sorts the lines by date, keeping the file's order within a day, and numbers identical
// lines.
func (s *Statement) order() {
	if n := len(s.Lines); n > 0 && s.Lines[0].Date > s.Lines[n-1].Date {
		slices.Reverse(s.Lines)                     // the file is sorted newest first
		for from, to := 0, 0; from < n; from = to { // keep a row's fee and refund after its payment
			for to < n && s.Lines[to].Line == s.Lines[from].Line {
				to++
			}
			slices.Reverse(s.Lines[from:to])
		}
	}
	slices.SortStableFunc(s.Lines, func(a, b Line) int { return int(a.Date - b.Date) })
	type identity struct {
		date      book.Date
		units     int64
		who, text string
	}
	alike := map[identity]int{}
	for i := range s.Lines {
		l := &s.Lines[i]
		same := identity{l.Date, l.Units, l.Who, l.Text}
		l.Alike = alike[same]
		alike[same]++
	}
}
