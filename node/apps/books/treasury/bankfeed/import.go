package bankfeed

import (
	"cmp"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
)

// Import is an imported file, with all of its lines.
type Import struct {
	Header
	Source      Source
	First, Last book.Date
	Rows        []Row

	Converted bool // it is being converted from the records of an earlier release

	// These fields belong to the caller that stores the import.
	Position int         // its index among the book's imports
	Notes    []uuid.UUID // its vault entries
	Changed  bool        // The import must be saved.
}

// Source identifies an import, and holds the defaults that its lines share.
type Source struct {
	Import   string `json:"import,omitempty"`
	Account  string `json:"account"`          // one of its aliases
	Number   string `json:"number,omitempty"` // the account at the bank, if the user selected one
	From     string `json:"from,omitempty"`   // the defaults, as in treasury.Importing
	To       string `json:"to,omitempty"`
	Fund     string `json:"fund,omitempty"`
	Category string `json:"category,omitempty"`
	Opening  bool   `json:"opening,omitempty"` // the treasurer confirmed a change to the opening balance with this import
}

// WithoutDefaults returns only the fields that identify the import.
func (s Source) WithoutDefaults() Source {
	return Source{Import: s.Import, Account: s.Account, Number: s.Number}
}

// FitsNumber reports whether the source can be for the account with a number at the bank. An empty
// number fits any other.
func (s *Source) FitsNumber(number string) bool {
	return s.Number == "" || number == "" || s.Number == number
}

// Header describes an import. Each of its records repeats it.
type Header struct {
	// Only the highest revision counts, because adopting a vault can bring back older ones.
	Revision int `json:"revision"`

	Export  string          `json:"export,omitempty"` // a hash of the file's profile and ID prefix
	Opening *int64          `json:"opening,omitempty"`
	Closing *ClosingBalance `json:"closing,omitempty"`
	// PossibleOpenings is set instead of Opening if the order of the file's rows is unknown.
	PossibleOpenings []int64 `json:"possible_openings,omitempty"`
	// NotesOpening is false if release 0.6.0 or older made the import, and so wrote no note for its
	// opening balance.
	NotesOpening bool `json:"notes_opening,omitempty"`

	// Unread describes the rows that could not be read. It is nil if there are none, or a person has
	// dismissed them.
	Unread *UnreadRows `json:"unread,omitempty"`
}

// UnreadRows are the rows of a file that did not become lines.
type UnreadRows struct {
	Count int   `json:"count"`
	Rows  []int `json:"rows"` // the numbers of the first few in the file
	// Since and Until are the dates of the readable rows around them.
	Since book.Date `json:"since"`
	Until book.Date `json:"until"`
}

// ClosingBalance is the last balance of a statement.
type ClosingBalance struct {
	Date  book.Date `json:"date"`
	Units int64     `json:"units"`           // with the bank's sign, after all rows
	Later bool      `json:"later,omitempty"` // see [bank.Held.Later]
	AsOf  book.Date `json:"as_of,omitempty"` // see [bank.Held.AsOf]
}

// Add appends rows, and extends the days that the file covers.
func (i *Import) Add(rows ...Row) {
	i.Rows = append(i.Rows, rows...)
	for _, row := range rows {
		i.Cover(row.Date)
	}
}

// Cover extends the days that the file covers to include one.
func (i *Import) Cover(day book.Date) {
	i.First = min(cmp.Or(i.First, day), day)
	i.Last = max(i.Last, day)
}

// Is reports whether two imports are of the same file and the same account at the bank.
func (i *Import) Is(other *Import) bool {
	return i.Source.Import == other.Source.Import && i.Source.FitsNumber(other.Source.Number)
}

func (i *Import) covers(day book.Date) bool { return i.First <= day && day <= i.Last }

// CoversWhole reports whether a file lists all of a day. Its first and last days do not count,
// because a download can begin or end at any hour.
func (i *Import) CoversWhole(day book.Date) bool { return i.First < day && day < i.Last }

// follows reports whether a file begins on the day on which another ends.
func (i *Import) follows(other *Import, day book.Date) bool {
	return i.First == day && other.Last == day
}

// Divides reports whether two files may have different parts of a day.
func (i *Import) Divides(other *Import, day book.Date) bool {
	return i.follows(other, day) || other.follows(i, day)
}

// Refs returns the set of the rows' references.
func (i *Import) Refs() map[string]bool {
	all := make(map[string]bool, len(i.Rows))
	for _, row := range i.Rows {
		all[row.Ref] = true
	}
	return all
}

func (i *Import) rowsOn(day book.Date) (n int) {
	for _, row := range i.Rows {
		if row.Date == day {
			n++
		}
	}
	return n
}

// Itemises reports whether a whole file adds up to one row that another file has on the same day, as
// the report of a single batch does.
func (i *Import) Itemises(other *Import) bool {
	if len(i.Rows) < 2 || i.First != i.Last {
		return false
	}

	var total int64
	for _, row := range i.Rows {
		total += row.Units
	}
	return slices.ContainsFunc(other.Rows, func(row Row) bool { return row.Date == i.First && row.Units == total })
}
