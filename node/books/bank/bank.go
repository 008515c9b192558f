// Package bank reads statements of banks, as banks and spreadsheets save them: CAMT.053 and CAMT.052, MT940, OFX, QIF, and CSV in any
// encoding that package sheet tells, with one column of amounts or two, signs or words such as debit, and decimal commas or
// points. All become the same lines.
//
// This package is internal to pyvnode, and can change with every release.
//
// A file often says more than once what moved: by signs, by words, and by balances. These have to agree. If balances do not
// lead from one to the next by the lines between them, something was lost or turned round, and nothing is read.
//
// What could mean two things is asked for and never guessed: 3/4/2026, or 1,250 where nothing else in
// the file shows the decimal mark. Findings and errors say lines and never quote them, since nothing of a
// statement may get into a log.
//
// # Files
//
//	bank.go      mappings, and how a file becomes lines
//	formats.go   which format a file has
//	camt.go      CAMT.053 and CAMT.052
//	mt940.go     MT940 and MT942
//	ofx.go       OFX
//	qif.go       QIF
//	table.go     CSV
//	headings.go  what columns are, by their headings
//	telling.go   and by what is in them
//	accounts.go  files of several accounts or currencies
//	sides.go     tables with a source and a target in each line
//	names.go     names within texts
//	cells.go     dates and amounts
//	way.go       whether an amount came in or left
//	state.go     whether it moved at all
//	balance.go   whether balances follow from the lines
//	fees.go      what is said of lines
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

// Bounds of a file.
const (
	MaxBytes = 64 << 20
	MaxLines = 100_000

	maxCells      = 5_000_000
	maxColumns    = 1000
	maxFields     = 10 * MaxLines // of MT940
	maxFindings   = 10 * MaxLines // more than a statement within the other limits can have
	maxText       = 1000          // bytes that are kept of what a line says
	headingWithin = 40            // rows in which the headings are looked for: banks write much above them
)

// Mapping says of the statements of an account what the files do not.
type Mapping struct {
	Columns  map[string]Column `json:"columns,omitempty"` // by heading, where it is not known or means something else
	Encoding string            `json:"encoding,omitempty"`
	Dates    sheet.DateOrder   `json:"dates,omitempty"`
	Decimal  string            `json:"decimal,omitempty"` // "," or "."
	Fees     []string          `json:"fees,omitempty"`    // what is said of the bank's own fees, where that is not known
	// Transfers are accounts of the same book, by what is said of money that goes there or comes from there; "" where it only looks so.
	Transfers map[string]string `json:"transfers,omitempty"`
	// Out is what says that an amount left, if that is not known: a word beside it; or + where an amount without a minus
	// did, as on cards; or - where only one with a minus did.
	Out string `json:"out,omitempty"`
	// Number is the end of the account's number, or its name, where files have the lines of several.
	Number string `json:"number,omitempty"`
	// Card says that the account is what is owed to a card: then what has no sign left.
	Card bool `json:"-"`
	// Options are for whoever has to say what a file does not.
	Options problem.Options `json:"-"`
}

// What people can be asked for, because a file does not tell it.
const (
	SayColumns  problem.Option = "columns"  // what they are, as HEADING=COLUMN; see [ReadColumns]
	SayOut      problem.Option = "left"     // see [Mapping.Out]
	SayDecimal  problem.Option = "decimal"  // the mark, a comma or a point
	SayDates    problem.Option = "dates"    // day-first or month-first
	SayNumber   problem.Option = "number"   // see [Mapping.Number]
	SayTransfer problem.Option = "transfer" // as WORDS=ACCOUNT; see [Mapping.Transfers]
)

// With returns the mapping with what somebody says now, which goes before what was said earlier.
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

// Say says to people how they give an option.
func (m *Mapping) Say(o problem.Option, values ...string) string { return m.Options.Say(o, values...) }

// Check refuses what no file can be read with.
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
		return sheet.Unreadable("there is no such order of dates", "it is day-first or month-first")
	}
	return nil
}

// MappingsFile is where mappings are kept in a data directory, by the content ID of the account.
const MappingsFile = "statements.json"

const maxMappings = 1 << 20 // bytes

// Mappings reads what is kept in a data directory.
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

// Keep keeps the mapping of an account.
func Keep(dir, account string, m Mapping) error {
	all, err := Mappings(dir)
	if err != nil {
		return err
	}
	m.Columns = maps.Clone(m.Columns)
	maps.DeleteFunc(m.Columns, func(heading string, c Column) bool { return c == Ignore && known()[key(heading)] == Balance }) // the next file is whole
	all[account] = m
	raw, err := json.MarshalIndent(all, "", " ")
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(dir, MappingsFile), raw, 0o600)
}

// Line is a line of a statement that moved something.
type Line struct {
	Line  int // of the file; or its number, if the file has all on one line
	Date  book.Date
	Units int64 // less than 0 if it left the account
	Who   string
	Text  string
	// Alike is how many lines before it, of the same day, are the same.
	Alike int
}

// Finding is what is wrong with a line.
type Finding struct {
	Line    int    `json:"line"` // of the file, from 1
	Message string `json:"message"`
}

// Statement is what stands in a file.
type Statement struct {
	Lines    []Line   // by date, without those that are wrong; nil if the file contradicts itself
	LeftOut  []int    // lines that moved nothing, such as a balance that was carried over
	Unmoved  []int    // those of them that the bank calls pending, or failed
	Others   []int    // lines of other accounts or currencies
	Told     []string // what columns are that were told by what is in them, as HEADING=COLUMN
	Unread   []string // headings of columns that are not known, as they were written
	Findings []Finding
	Held     *Held // what the account held after the newest line; nil if the file does not say
}

// Read reads the statement of an account in which an asset is. The error is a [*sheet.FileError] for
// what is no statement, and otherwise the reader's.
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
	r := &reading{Mapping: m, asset: asset}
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

// take takes the lines that moved something. A fee is one of its own.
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

// order sorts lines by date, as they stand in the file, and numbers those that are the same.
func (s *Statement) order() {
	if n := len(s.Lines); n > 0 && s.Lines[0].Date > s.Lines[n-1].Date {
		slices.Reverse(s.Lines) // the newest stood first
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
