// Package bank parses bank statements in CAMT.053, CAMT.052, MT940, OFX, QIF and CSV into a common
// form. A CSV file can use any encoding that package sheet detects, one amount column or two, signs
// or words such as "debit", and decimal commas or points.
//
// This package is internal to pyvnode, and can change with every release.
//
// A file often describes a movement redundantly, with signs, words and running balances, and these
// must agree. If the balances do not follow from the amounts, a line is missing or has the wrong
// sign, and no lines are returned.
//
// Ambiguous input is never guessed. The user is asked about a date like 3/4/2026, or about 1,250 if
// nothing else in the file shows the decimal mark. Findings and errors give line numbers and never
// quote the lines, so that no statement data can reach a log.
//
// # Files
//
//	bank.go       mappings, and the entry point Read
//	formats.go    format detection
//	camt.go       CAMT.053 and CAMT.052
//	mt940.go      MT940 and MT942
//	ofx.go        OFX
//	qif.go        QIF
//	table.go      CSV
//	headings.go   recognising columns by heading
//	detect.go     recognising columns by content
//	accounts.go   files with several accounts or currencies
//	sides.go      tables with a source and a target in each row
//	names.go      extracting names from descriptions
//	cells.go      parsing dates and amounts
//	direction.go  telling credits from debits
//	state.go      pending and failed lines
//	balance.go    checking running balances
//	fees.go       recognising fees and transfers by description
package bank

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/durable"
	"pyvnode/node/problem"
	"pyvnode/node/text/sheet"
)

// File size limits.
const (
	MaxBytes = 64 << 20
	MaxLines = 100_000

	maxCells      = 5_000_000
	maxColumns    = 1000
	maxFields     = 10 * MaxLines // MT940 fields
	maxFindings   = 10 * MaxLines // more than a statement within the other limits can have
	maxText       = 1000          // bytes kept of a line's description
	headingWithin = 40            // rows searched for the headings; banks put long preambles above them
)

// Mapping holds the settings for parsing an account's statements that the files themselves do not
// reveal.
type Mapping struct {
	Columns  map[string]Column `json:"columns,omitempty"` // by heading, for unknown or misleading headings
	Encoding string            `json:"encoding,omitempty"`
	Dates    sheet.DateOrder   `json:"dates,omitempty"`
	Decimal  string            `json:"decimal,omitempty"` // "," or "."
	Fees     []string          `json:"fees,omitempty"`    // additional phrases that describe the bank's own fees
	// Transfers maps a phrase in a description to the own account that the money moves to or from.
	// An empty account marks a phrase that only looks like a transfer.
	Transfers map[string]string `json:"transfers,omitempty"`
	// Out says how debits are marked, if that cannot be detected. It is a word beside the amount;
	// or "+" if amounts without a minus are debits, as on card statements; or "-" if only amounts
	// with a minus are.
	Out string `json:"out,omitempty"`
	// Number selects the account in files that contain several, by name or by the last digits of
	// its number.
	Number string `json:"number,omitempty"`
	// Card marks a credit card account, for which unsigned amounts are debits.
	Card bool `json:"-"`
	// Options controls how hints spell the options for this caller.
	Options problem.Options `json:"-"`
}

// Options that hints can ask for when a file is ambiguous.
const (
	SayColumns  problem.Option = "columns"  // as HEADING=COLUMN; see [ReadColumns]
	SayOut      problem.Option = "left"     // see [Mapping.Out]
	SayDecimal  problem.Option = "decimal"  // the decimal mark: a comma or a point
	SayDates    problem.Option = "dates"    // day-first or month-first
	SayNumber   problem.Option = "number"   // see [Mapping.Number]
	SayTransfer problem.Option = "transfer" // as WORDS=ACCOUNT; see [Mapping.Transfers]
)

// With returns m merged with now, whose settings take precedence.
func (m Mapping) With(now Mapping) Mapping {
	columns := map[string]Column{}
	maps.Copy(columns, m.Columns)
	maps.Copy(columns, now.Columns)
	transfers := map[string]string{}
	maps.Copy(transfers, m.Transfers)
	maps.Copy(transfers, now.Transfers)
	all := slices.Concat(m.Fees, now.Fees)
	slices.Sort(all)
	return Mapping{columns, cmp.Or(now.Encoding, m.Encoding), cmp.Or(now.Dates, m.Dates), cmp.Or(now.Decimal, m.Decimal), slices.Compact(all), transfers, cmp.Or(now.Out, m.Out), cmp.Or(now.Number, m.Number), m.Card || now.Card, now.Options}
}

// Say formats an option and its values for a hint.
func (m *Mapping) Say(o problem.Option, values ...string) string { return m.Options.Say(o, values...) }

// Check validates the mapping.
func (m *Mapping) Check() error {
	for _, c := range m.Columns {
		if !slices.Contains(Columns, c) {
			return sheet.Unreadable("a statement has no such column", "there are: "+ColumnNames())
		}
	}
	switch {
	case m.Decimal != "" && m.Decimal != "," && m.Decimal != ".":
		return sheet.Unreadable("a decimal mark is a comma or a point", "")
	case m.Dates != sheet.Told && m.Dates != sheet.DayFirst && m.Dates != sheet.MonthFirst:
		return sheet.Unreadable("unknown date order", "it is day-first or month-first")
	}
	return nil
}

// MappingsFile is the file in a data directory that stores the mappings, by the account's content
// ID.
const MappingsFile = "statements.json"

const maxMappings = 1 << 20 // bytes

// Mappings loads the mappings stored in a data directory.
func Mappings(dir string) (map[string]Mapping, error) {
	all := map[string]Mapping{}
	raw, err := durable.ReadFile(filepath.Join(dir, MappingsFile), maxMappings)
	if errors.Is(err, fs.ErrNotExist) {
		return all, nil
	}
	if err == nil {
		err = json.Unmarshal(raw, &all)
	}
	return all, err
}

// Keep stores an account's mapping.
func Keep(dir, account string, m Mapping) error {
	all, err := Mappings(dir)
	if err != nil {
		return err
	}
	m.Columns = maps.Clone(m.Columns)
	maps.DeleteFunc(m.Columns, func(heading string, c Column) bool { return c == Ignore && known()[key(heading)] == Balance }) // ignoring the balance applies to one file only
	all[account] = m
	raw, err := json.MarshalIndent(all, "", " ")
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(dir, MappingsFile), raw, 0o600)
}

// Line is a statement line that moved money.
type Line struct {
	Line  int // line number; or the entry's ordinal if the file is a single line
	Date  book.Date
	Units int64 // negative for a debit
	Who   string
	Text  string
	// Alike is the number of identical lines before it on the same day.
	Alike int
}

// Finding is a problem with one line.
type Finding struct {
	Line    int    `json:"line"` // line number, from 1
	Message string `json:"message"`
}

// Statement is a parsed file.
type Statement struct {
	Lines    []Line   // valid lines, by date; nil if the file is inconsistent
	LeftOut  []int    // lines that moved no money, such as a balance brought forward
	Unmoved  []int    // the subset that the bank marks as pending or failed
	Others   []int    // lines for other accounts or currencies
	Told     []string // columns detected from their contents, as HEADING=COLUMN
	Unread   []string // headings of unrecognised columns, as written
	Findings []Finding
	Held     *Held // the balance after the newest line; nil if the file does not give it
}

// Read parses a statement for an account that holds the given asset. It returns a
// [*sheet.FileError] if the input is not a usable statement. Any other error comes from the reader.
func Read(in io.Reader, asset book.Asset, m Mapping) (*Statement, error) {
	if err := m.Check(); err != nil {
		return nil, err
	}
	raw, err := sheet.ReadAll(in, MaxBytes)
	if err != nil {
		return nil, err
	}
	text, err := textOf(raw, m.Encoding)
	if err != nil {
		return nil, err
	}
	r := &parser{Mapping: m, asset: asset}
	if err := r.file(sheet.UnixLines(text)); err != nil {
		return nil, err
	}
	if len(r.parts) > MaxLines || len(r.Findings) > MaxLines {
		return nil, tooLong()
	}
	if err := r.choose(); err != nil {
		return nil, err
	}
	if err := r.resolveAmbiguities(); err != nil {
		return nil, err
	}
	var all []entry
	for i, p := range r.parts {
		if p.other {
			continue
		}
		to := len(r.rows)
		if i+1 < len(r.parts) {
			to = r.parts[i+1].from
		}
		var entries []entry
		for i := range r.rows[p.from:to] {
			if e, ok := r.read(&r.rows[p.from+i]); ok {
				entries = append(entries, e)
			}
		}
		kept, whole := r.balanced(&p, entries)
		if !whole {
			all = nil
			r.broken = true
		}
		all = append(all, kept...)
	}
	slices.SortStableFunc(r.Findings, func(a, b Finding) int { return a.Line - b.Line })
	if r.broken {
		return &r.Statement, nil
	}
	r.take(all)
	r.order()
	return &r.Statement, nil
}

func (s *Statement) wrong(line int, format string, args ...any) {
	if len(s.Findings) < maxFindings {
		s.Findings = append(s.Findings, Finding{line, fmt.Sprintf(format, args...)})
	}
}

// take adds the entries that moved money to Lines. A fee becomes a separate line.
func (s *Statement) take(entries []entry) {
	for _, e := range entries {
		if e.Units != 0 && !e.unread {
			s.Lines = append(s.Lines, e.Line)
		}
		if e.fee != 0 && !e.unread {
			s.Lines = append(s.Lines, Line{Line: e.Line.Line, Date: e.Date, Units: e.fee, Text: "fee"})
		}
	}
}

// order sorts the lines by date, keeping the file's order within a day, and numbers identical
// lines.
func (s *Statement) order() {
	if n := len(s.Lines); n > 0 && s.Lines[0].Date > s.Lines[n-1].Date {
		slices.Reverse(s.Lines) // the file is sorted newest first
	}
	slices.SortStableFunc(s.Lines, func(a, b Line) int { return int(a.Date - b.Date) })
	alike := map[Line]int{}
	for i := range s.Lines {
		l := &s.Lines[i]
		same := *l
		same.Line = 0
		l.Alike = alike[same]
		alike[same]++
	}
}
