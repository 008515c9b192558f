package treasury

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/base/vault"
)

// An account's feed has one line for each movement at the bank. A line exists while an import lists it.
// Only importing, undoing and merging two lines change the feed, so nothing else can change how many
// payments there are. A line is booked if a transaction has its reference, and otherwise has a
// [lineNote].

const (
	// importNote is the Name of a vault entry that holds an importRecord as JSON. Its Number is the
	// import's ID. A large import takes several entries.
	importNote = "import of a bank statement"
	// unrecordedImport is the ID of a placeholder import for lines whose files are unknown. Such lines
	// were booked by release 0.1.0, or by an earlier treasurer who did not hand over the vault.
	unrecordedImport = "unrecorded"
)

type importRecord struct {
	Account string `json:"account"`          // one of the account's aliases
	Number  string `json:"number,omitempty"` // the account at the bank, if the user selected one
	importHeader
	Part int         `json:"part,omitempty"`
	Rows []importRow `json:"rows"`

	// Releases up to 0.4.0 wrote no revision. Each of their records has Refs, Shared or Closing.
	Refs   []string     `json:"refs,omitempty"` // the lines that it booked
	IDs    []providerID `json:"ids,omitempty"`  // one for each of Refs, or none
	Shared []string     `json:"shared,omitempty"`
}

// importHeader describes an import. Each of its records repeats it.
type importHeader struct {
	// Only the highest revision counts, because adopting a vault can bring back older ones.
	Revision int `json:"revision"`

	Export  string          `json:"export,omitempty"` // a hash of the file's profile and ID prefix
	Opening *int64          `json:"opening,omitempty"`
	Closing *closingBalance `json:"closing,omitempty"`
	// PossibleOpenings is set instead of Opening if the order of the file's rows is unknown.
	PossibleOpenings []int64 `json:"possible_openings,omitempty"`
	// NotesOpening is false if release 0.6.0 or older made the import, and so wrote no note for its
	// opening balance.
	NotesOpening bool `json:"notes_opening,omitempty"`
}

// closingBalance is the last balance of a statement.
type closingBalance struct {
	Date  book.Date `json:"date"`
	Units int64     `json:"units"`           // with the bank's sign, after all rows
	Later bool      `json:"later,omitempty"` // see [bank.Held.Later]
	AsOf  book.Date `json:"as_of,omitempty"` // see [bank.Held.AsOf]
}

// importRow is a feed line as one file lists it. It has no personal data, so erasing a person keeps
// it.
type importRow struct {
	Ref     string
	Date    book.Date
	Units   int64
	ID      providerID
	Pending bool // it follows the last balance that its file states
}

// pendingMark is the last field of a pending row's stored form.
const pendingMark = "pending"

// MarshalText implements [encoding.TextMarshaler]. A JSON object would be twice as long.
func (r importRow) MarshalText() ([]byte, error) {
	text := fmt.Sprintf("%s,%d,%d,%s,%s,%s", r.Ref, int(r.Date), r.Units, r.ID.Kind, r.ID.ID, r.ID.Related)
	if r.Pending {
		text += "," + pendingMark
	}
	return []byte(strings.TrimRight(text, ",")), nil
}

// UnmarshalText implements [encoding.TextUnmarshaler].
func (r *importRow) UnmarshalText(text []byte) error {
	var date, units string
	rest := string(text)
	for _, field := range []*string{&r.Ref, &date, &units, &r.ID.Kind, &r.ID.ID, &r.ID.Related} {
		*field, rest, _ = strings.Cut(rest, ",")
	}
	day, badDate := strconv.Atoi(date)
	n, badUnits := strconv.ParseInt(units, 10, 64)
	r.Date = book.Date(day)
	r.Units = n
	r.Pending = rest == pendingMark
	return errors.Join(badDate, badUnits)
}

// feedImport is an imported file, with all of its lines.
type feedImport struct {
	importHeader
	source      lineSource
	first, last book.Date
	rows        []importRow

	position  int // its index among the book's imports
	notes     []uuid.UUID
	parts     int  // the number of records of its revision that were read
	changed   bool // The import must be saved.
	converted bool // it is being converted from the records of an earlier release
}

func (i *feedImport) add(rows ...importRow) {
	i.rows = append(i.rows, rows...)
	for _, row := range rows {
		i.cover(row.Date)
	}
}

func (i *feedImport) cover(day book.Date) {
	i.first = min(cmp.Or(i.first, day), day)
	i.last = max(i.last, day)
}

// is reports whether two imports are of the same file and the same account at the bank.
func (i *feedImport) is(other *feedImport) bool {
	return i.source.Import == other.source.Import && i.source.fitsNumber(other.source.Number)
}

// fitsNumber reports whether the source can be for the account with a number at the bank. An empty
// number fits any other.
func (s *lineSource) fitsNumber(number string) bool {
	return s.Number == "" || number == "" || s.Number == number
}

func (i *feedImport) covers(day book.Date) bool { return i.first <= day && day <= i.last }

// coversWhole reports whether a file lists all of a day. Its first and last days do not count,
// because a download can begin or end at any hour.
func (i *feedImport) coversWhole(day book.Date) bool { return i.first < day && day < i.last }

// follows reports whether a file begins on the day on which another ends.
func (i *feedImport) follows(other *feedImport, day book.Date) bool {
	return i.first == day && other.last == day
}

// divides reports whether two files may have different parts of a day.
func (i *feedImport) divides(other *feedImport, day book.Date) bool {
	return i.follows(other, day) || other.follows(i, day)
}

func (i *feedImport) refs() map[string]bool {
	all := make(map[string]bool, len(i.rows))
	for _, row := range i.rows {
		all[row.Ref] = true
	}
	return all
}

func (i *feedImport) rowsOn(day book.Date) (n int) {
	for _, row := range i.rows {
		if row.Date == day {
			n++
		}
	}
	return n
}

// loadImports gives each account its imports, and the imported entries their sources and provider IDs.
func (ix *bookIndex) loadImports() error {
	notes, err := ix.reader().Notes(ix.balance, importNote)
	if err != nil {
		return err
	}

	imports := map[lineSource]*feedImport{}
	for position, note := range notes {
		var r importRecord
		if json.Unmarshal([]byte(note.Person.Notes), &r) != nil || ix.byAlias[r.Account] == nil {
			continue
		}
		a, source := ix.byAlias[r.Account], lineSource{Import: note.Person.Number, Account: r.Account, Number: r.Number}
		if r.Revision == 0 {
			a.oldRecords = append(a.oldRecords, oldRecord{r, source, note.ID})
			continue
		}

		i := imports[source]
		if i == nil {
			i = &feedImport{position: position}
			imports[source] = i
			a.imports = append(a.imports, i)
		}
		if r.Revision > i.Revision {
			*i = feedImport{importHeader: r.importHeader, source: source, position: i.position, notes: i.notes}
		}
		if r.Revision == i.Revision && r.Part == i.parts {
			i.add(r.Rows...)
			i.parts++
		}
		if i.Closing != nil {
			i.cover(i.Closing.Date)
		}
		i.notes = append(i.notes, note.ID)
	}
	ix.linkImports()
	return nil
}

// linkImports connects the entries and the open questions with the accounts' imports.
func (ix *bookIndex) linkImports() {
	for _, a := range ix.own {
		for _, i := range a.imports {
			for _, row := range i.rows {
				ix.attribute(row, &i.source)
			}
		}
		ix.dropSettledQuestions(a, slices.Concat(a.waiting, a.doubled))
		a.doubled = slices.DeleteFunc(a.doubled, func(l *line) bool { return l.Repeats == "" })
	}
}

// attribute notes the first import that lists an entry. A transfer is an entry of two accounts.
func (ix *bookIndex) attribute(row importRow, source *lineSource) {
	for _, a := range ix.own {
		if e := a.byKey[row.Ref]; e != nil && source.Import != unrecordedImport {
			e.source = cmp.Or(e.source, source)
			e.id = cmp.Or(e.id, row.ID)
		}
	}
}

// encode returns an import's vault entries.
func (i *feedImport) encode(b *books.BookBalance) (notes []vault.Entry, err error) {
	// A note keeps 600 bytes for the header. A row takes bytesPerRow and the length of its IDs.
	const room, bytesPerRow = vault.MaxNotes - 600, 68
	r := importRecord{Account: i.source.Account, Number: i.source.Number, importHeader: i.importHeader}
	r.Revision++
	for rest := i.rows; len(rest) > 0 || (r.Part == 0 && i.Closing != nil); r.Part++ {
		n := 0
		for size := 0; n < len(rest); n++ {
			id := rest[n].ID
			if size += bytesPerRow + len(id.Kind) + len(id.ID) + len(id.Related); size > room {
				break
			}
		}
		r.Rows, rest = rest[:n], rest[n:]
		note, err := bookvault.NewNote(b, importNote, i.source.Import, r)
		if err != nil {
			return nil, fmt.Errorf("recording the import: %w", err)
		}
		notes = append(notes, note)
	}
	return notes, nil
}

// saveFeed stores an account's changed imports and some lines, and erases other entries, in one
// atomic write. The imports must be loaded again before they are saved a second time.
func (ix *bookIndex) saveFeed(ctx context.Context, a *ownAccount, lines []*line, erase []uuid.UUID) error {
	var notes []vault.Entry
	for _, i := range a.imports {
		if !i.changed {
			continue
		}
		encoded, err := i.encode(ix.balance)
		if err != nil {
			return err
		}
		notes = append(notes, encoded...)
		erase = append(erase, i.notes...)
	}
	for _, l := range lines {
		note, err := l.note(ix.balance)
		if err != nil {
			return err
		}
		notes = append(notes, note)
		erase = append(erase, l.notes...)
		l.notes = []uuid.UUID{note.ID}
	}
	return ix.store().Replace(ctx, erase, notes)
}

// feedLine is one movement at the bank.
type feedLine struct {
	ref      string
	units    int64
	listings []listing // oldest first
	wording            // loaded only for lines that may match a row
}

// listing is how one import lists a feed line.
type listing struct {
	file    *feedImport
	date    book.Date
	id      providerID
	pending bool
}

func (f *feedLine) listedBy(file *feedImport) bool {
	return slices.ContainsFunc(f.listings, func(in listing) bool { return in.file.is(file) })
}

// feedOf returns the feed lines of an account's imports, as a list and as a map by reference.
func feedOf(imports []*feedImport) (all []*feedLine, byRef map[string]*feedLine) {
	byRef = map[string]*feedLine{}
	for _, i := range imports {
		for _, row := range i.rows {
			if byRef[row.Ref] == nil {
				byRef[row.Ref] = &feedLine{ref: row.Ref, units: row.Units}
				all = append(all, byRef[row.Ref])
			}
			byRef[row.Ref].listings = append(byRef[row.Ref].listings, listing{i, row.Date, row.ID, row.Pending})
		}
	}
	return all, byRef
}

// alignWith aligns a file with an account's feed. It reads the words of only those lines that it may
// compare.
func (ix *bookIndex) alignWith(a *ownAccount, feed []*feedLine, file *feedImport, words []wording) ([]pairing, []*feedLine) {
	amounts, refs := map[int64]bool{}, file.refs()
	for _, row := range file.rows {
		amounts[row.Units] = true
	}

	var compared []*feedLine
	var comparedRefs []string
	for _, f := range feed {
		date := f.listings[0].date
		isNear := file.first.AddDays(-daysToSend) <= date && (date <= file.last.AddDays(daysToSend) || date >= centuryLater(file.first))
		if !isNear || !amounts[f.units] {
			continue
		}
		if isSettled := refs[f.ref] && f.listedBy(file); !isSettled {
			compared = append(compared, f)
			comparedRefs = append(comparedRefs, f.ref)
		}
	}
	for i, w := range ix.wordings(a, comparedRefs) {
		compared[i].wording = w
	}
	return align(feed, file, words)
}

// wordings returns the words of some feed lines, from their notes or their entries.
func (ix *bookIndex) wordings(a *ownAccount, refs []string) []wording {
	var booked []*entry
	for _, ref := range refs {
		if e := a.byKey[ref]; e != nil && e.details == nil {
			booked = append(booked, e)
		}
	}
	ix.describeAll(booked)

	words := make([]wording, len(refs))
	for i, ref := range refs {
		if l := a.stored[ref]; l != nil {
			words[i] = wordingOf(l.Line)
		} else if e := a.byKey[ref]; e != nil {
			words[i] = wording{who: ix.describe(e).Who, text: ix.describe(e).Text}
		}
	}
	return words
}

// listUnrecorded adds the lines that no import lists to the [unrecordedImport], which it returns.
func (ix *bookIndex) listUnrecorded(a *ownAccount, postings *books.BookStatement) *feedImport {
	listed := map[string]bool{}
	for _, other := range ix.own {
		for _, i := range other.imports {
			for _, row := range i.rows {
				listed[row.Ref] = true
			}
		}
	}
	at := slices.IndexFunc(a.imports, func(i *feedImport) bool { return i.source.Import == unrecordedImport })
	all := &feedImport{source: lineSource{Import: unrecordedImport, Account: a.id.String()}}
	if at >= 0 {
		all = a.imports[at]
		a.imports = slices.Delete(a.imports, at, at+1)
	}

	known := len(all.rows)
	for _, row := range ix.bookedRows(a, postings) {
		// A transfer may come from the other account's statement.
		e := a.byKey[row.Ref]
		mayHaveSource := e != nil && (e.source != nil || e.crosses)
		if !listed[row.Ref] && !mayHaveSource {
			all.add(row)
		}
	}
	all.changed = all.changed || len(all.rows) > known
	a.imports = slices.Insert(a.imports, 0, all)
	return all
}

// bookedRows returns an account's imported entries with the dates and amounts that they were booked with.
// It includes those that were cancelled by hand, which must not come back.
func (ix *bookIndex) bookedRows(a *ownAccount, postings *books.BookStatement) (rows []importRow) {
	for _, e := range a.entries {
		if !e.amended && isLineRef(e.key) {
			rows = append(rows, importRow{Ref: e.key, Date: e.date, Units: e.units})
		}
	}
	for i := range postings.Lines {
		l := &postings.Lines[i]
		key := withoutSuffix(l.Ref)
		e := a.byKey[key]
		wasCancelled := e == nil && l.Type != book.Transfer
		wasAmended := e != nil && e.amended
		if !wasCancelled && !wasAmended {
			continue
		}
		if isLineRef(key) && ix.postingRef(key) == l.Ref {
			units := l.Units * books.SignOf(a.Class)
			for _, part := range a.parts[key] {
				units += part.units
			}
			rows = append(rows, importRow{Ref: key, Date: l.Date, Units: units})
		}
	}
	return rows
}
