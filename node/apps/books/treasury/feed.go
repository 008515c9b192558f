package treasury

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bankfeed"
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
)

type importRecord struct {
	Account string `json:"account"`          // one of the account's aliases
	Number  string `json:"number,omitempty"` // the account at the bank, if the user selected one
	bankfeed.Header
	Part int            `json:"part,omitempty"`
	Rows []bankfeed.Row `json:"rows"`

	// Releases up to 0.4.0 wrote no revision. Each of their records has Refs, Shared or Closing.
	Refs   []string              `json:"refs,omitempty"` // the lines that it booked
	IDs    []bankfeed.ProviderID `json:"ids,omitempty"`  // one for each of Refs, or none
	Shared []string              `json:"shared,omitempty"`
}

// loadImports gives each account its imports, and the imported entries their sources and provider IDs.
func (ix *bookIndex) loadImports() error {
	notes, err := ix.reader().Notes(ix.balance, importNote)
	if err != nil {
		return err
	}

	imports := map[bankfeed.Source]*bankfeed.Import{}
	parts := map[bankfeed.Source]int{} // the number of records of the highest revision that were read
	for position, note := range notes {
		var r importRecord
		if json.Unmarshal([]byte(note.Person.Notes), &r) != nil || ix.byAlias[r.Account] == nil {
			continue
		}
		a, source := ix.byAlias[r.Account], bankfeed.Source{Import: note.Person.Number, Account: r.Account, Number: r.Number}
		if r.Revision == 0 {
			ix.oldRecords[a] = append(ix.oldRecords[a], oldRecord{r, source, note.ID})
			continue
		}

		i := imports[source]
		if i == nil {
			i = &bankfeed.Import{Position: position}
			imports[source] = i
			a.imports = append(a.imports, i)
		}
		if r.Revision > i.Revision {
			*i = bankfeed.Import{Header: r.Header, Source: source, Position: i.Position, Notes: i.Notes}
			parts[source] = 0
		}
		if r.Revision == i.Revision && r.Part == parts[source] {
			i.Add(r.Rows...)
			parts[source]++
		}
		if i.Closing != nil {
			i.Cover(i.Closing.Date)
		}
		i.Notes = append(i.Notes, note.ID)
	}
	ix.linkImports()
	return nil
}

// linkImports connects the entries and the open questions with the accounts' imports.
func (ix *bookIndex) linkImports() {
	for _, a := range ix.own {
		for _, i := range a.imports {
			for _, row := range i.Rows {
				ix.attribute(row, &i.Source)
			}
		}
		ix.dropSettledQuestions(a, slices.Concat(a.waiting, a.doubled))
		a.doubled = slices.DeleteFunc(a.doubled, func(l *line) bool { return l.Repeats == "" })
	}
}

// attribute notes the first import that lists an entry. A transfer is an entry of two accounts.
func (ix *bookIndex) attribute(row bankfeed.Row, source *bankfeed.Source) {
	for _, a := range ix.own {
		if e := a.byKey[row.Ref]; e != nil && source.Import != unrecordedImport {
			e.source = cmp.Or(e.source, source)
			e.id = cmp.Or(e.id, row.ID)
		}
	}
}

// encodeImport returns an import's vault entries.
func encodeImport(i *bankfeed.Import, b *books.BookBalance) (notes []vault.Entry, err error) {
	// A note keeps 600 bytes for the header. A row takes bytesPerRow and the length of its IDs.
	const room, bytesPerRow = vault.MaxNotes - 600, 68
	r := importRecord{Account: i.Source.Account, Number: i.Source.Number, Header: i.Header}
	r.Revision++
	for rest := i.Rows; len(rest) > 0 || (r.Part == 0 && i.Closing != nil); r.Part++ {
		n := 0
		for size := 0; n < len(rest); n++ {
			id := rest[n].ID
			if size += bytesPerRow + len(id.Kind) + len(id.ID) + len(id.Related); size > room {
				break
			}
		}
		r.Rows, rest = rest[:n], rest[n:]
		note, err := bookvault.NewNote(b, importNote, i.Source.Import, r)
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
		if !i.Changed {
			continue
		}
		encoded, err := encodeImport(i, ix.balance)
		if err != nil {
			return err
		}
		notes = append(notes, encoded...)
		erase = append(erase, i.Notes...)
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

// alignWith aligns a file with an account's feed. It reads the words of only those lines that it may
// compare.
func (ix *bookIndex) alignWith(a *ownAccount, feed []*bankfeed.Line, file *bankfeed.Import, words []bankfeed.Wording) ([]bankfeed.Pairing, []*bankfeed.Line) {
	amounts, refs := map[int64]bool{}, file.Refs()
	for _, row := range file.Rows {
		amounts[row.Units] = true
	}

	var compared []*bankfeed.Line
	var comparedRefs []string
	for _, f := range feed {
		date := f.Listings[0].Date
		isNear := file.First.AddDays(-bankfeed.DaysToSend) <= date && (date <= file.Last.AddDays(bankfeed.DaysToSend) || date >= bankfeed.CenturyLater(file.First))
		if !isNear || !amounts[f.Units] {
			continue
		}
		if isSettled := refs[f.Ref] && f.ListedBy(file); !isSettled {
			compared = append(compared, f)
			comparedRefs = append(comparedRefs, f.Ref)
		}
	}
	for i, w := range ix.wordings(a, comparedRefs) {
		compared[i].Wording = w
	}
	return bankfeed.Align(feed, file, words)
}

// wordings returns the words of some feed lines, from their notes or their entries.
func (ix *bookIndex) wordings(a *ownAccount, refs []string) []bankfeed.Wording {
	var booked []*entry
	for _, ref := range refs {
		if e := a.byKey[ref]; e != nil && e.details == nil {
			booked = append(booked, e)
		}
	}
	ix.describeAll(booked)

	words := make([]bankfeed.Wording, len(refs))
	for i, ref := range refs {
		if l := a.stored[ref]; l != nil {
			words[i] = bankfeed.WordingOf(l.Line)
		} else if e := a.byKey[ref]; e != nil {
			words[i] = bankfeed.Wording{Who: ix.describe(e).Who, Text: ix.describe(e).Text}
		}
	}
	return words
}

// listUnrecorded adds the lines that no import lists to the [unrecordedImport], which it returns.
func (ix *bookIndex) listUnrecorded(a *ownAccount, postings *books.BookStatement) *bankfeed.Import {
	listed := map[string]bool{}
	for _, other := range ix.own {
		for _, i := range other.imports {
			for _, row := range i.Rows {
				listed[row.Ref] = true
			}
		}
	}
	at := slices.IndexFunc(a.imports, func(i *bankfeed.Import) bool { return i.Source.Import == unrecordedImport })
	all := &bankfeed.Import{Source: bankfeed.Source{Import: unrecordedImport, Account: a.id.String()}}
	if at >= 0 {
		all = a.imports[at]
		a.imports = slices.Delete(a.imports, at, at+1)
	}

	known := len(all.Rows)
	for _, row := range ix.bookedRows(a, postings) {
		// A transfer may come from the other account's statement.
		e := a.byKey[row.Ref]
		mayHaveSource := e != nil && (e.source != nil || e.crosses)
		if !listed[row.Ref] && !mayHaveSource {
			all.Add(row)
		}
	}
	all.Changed = all.Changed || len(all.Rows) > known
	a.imports = slices.Insert(a.imports, 0, all)
	return all
}

// bookedRows returns an account's imported entries with the dates and amounts that they were booked with.
// It includes those that were cancelled by hand, which must not come back.
func (ix *bookIndex) bookedRows(a *ownAccount, postings *books.BookStatement) (rows []bankfeed.Row) {
	for _, e := range a.entries {
		if !e.amended && isLineRef(e.key) {
			rows = append(rows, bankfeed.Row{Ref: e.key, Date: e.date, Units: e.units})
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
			rows = append(rows, bankfeed.Row{Ref: key, Date: l.Date, Units: units})
		}
	}
	return rows
}

// unrecordedImport is the ID of a placeholder import for lines whose files are unknown. Such lines
// were booked by release 0.1.0, or by an earlier treasurer who did not hand over the vault.
const unrecordedImport = "unrecorded"
