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
	"pyvnode/node/apps/books/treasury/model"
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
	notes, err := ix.reader().Notes(ix.Balance, importNote)
	if err != nil {
		return err
	}

	imports := map[bankfeed.Source]*bankfeed.Import{}
	parts := map[bankfeed.Source]int{} // the number of records of the highest revision that were read
	for position, note := range notes {
		var r importRecord
		if json.Unmarshal([]byte(note.Person.Notes), &r) != nil || ix.ByAlias[r.Account] == nil {
			continue
		}
		a, source := ix.ByAlias[r.Account], bankfeed.Source{Import: note.Person.Number, Account: r.Account, Number: r.Number}
		if r.Revision == 0 {
			ix.oldRecords[a] = append(ix.oldRecords[a], oldRecord{r, source, note.ID})
			continue
		}

		i := imports[source]
		if i == nil {
			i = &bankfeed.Import{Position: position}
			imports[source] = i
			a.Imports = append(a.Imports, i)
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
	for _, a := range ix.OwnAccounts {
		for _, i := range a.Imports {
			for _, row := range i.Rows {
				ix.attribute(row, &i.Source)
			}
		}
		ix.returnCancelled(a)
		ix.dropSettledQuestions(a, slices.Concat(a.Waiting, a.Doubled))
		a.Doubled = slices.DeleteFunc(a.Doubled, func(l *model.Line) bool { return l.Repeats == "" })
	}
}

// returnCancelled makes the lines wait again whose entries were cancelled with [books.ReturnsLine]. A line
// that was only ever pending stays out, because such an entry is cancelled when the bank drops it.
func (ix *bookIndex) returnCancelled(a *model.Account) {
	if len(ix.Cancelled) == 0 {
		return
	}
	for _, i := range a.Imports {
		for _, row := range i.Rows {
			e := ix.Cancelled[row.Ref]
			isGone := e != nil && !ix.Known[ix.PostingRef(row.Ref)]
			if !isGone || row.Pending || i.Source.Import == model.UnrecordedImport {
				continue
			}
			if other := e.Link; other != nil { // The rule of a transfer's other line must not bring it back.
				other.Question = cmp.Or(other.Question, model.WasCancelled)
			}
			if a.Stored[row.Ref] != nil {
				continue
			}

			cells := ix.BankLineOf(e)
			cells.Date = row.Date
			cells.Units = row.Units
			cells.Kind = row.ID.Kind
			l := &model.Line{
				Line:    cells,
				Source:  &i.Source,
				Aligned: true,
				Ref:     row.Ref,
			}
			l.Question = model.WasCancelled
			l.Prepare()
			a.Stored[l.Ref] = l
			a.Waiting = append(a.Waiting, l)
		}
	}
	slices.SortStableFunc(a.Waiting, func(x, y *model.Line) int { return cmp.Compare(x.Date, y.Date) })
}

// attribute notes the first import that lists an entry. A transfer is an entry of two accounts.
func (ix *bookIndex) attribute(row bankfeed.Row, source *bankfeed.Source) {
	for _, a := range ix.OwnAccounts {
		if e := a.ByKey[row.Ref]; e != nil && source.Import != model.UnrecordedImport {
			e.Source = cmp.Or(e.Source, source)
			e.ID = cmp.Or(e.ID, row.ID)
		}
	}
}

// encodeImport returns an import's vault entries.
func encodeImport(i *bankfeed.Import, b *books.BookBalance) (notes []vault.Entry, err error) {
	// A note keeps 850 bytes for the header. A row takes bytesPerRow and the length of its IDs.
	const room, bytesPerRow = vault.MaxNotes - 850, 68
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
func (ix *bookIndex) saveFeed(ctx context.Context, a *model.Account, lines []*model.Line, erase []uuid.UUID) error {
	var notes []vault.Entry
	for _, i := range a.Imports {
		if !i.Changed {
			continue
		}
		encoded, err := encodeImport(i, ix.Balance)
		if err != nil {
			return err
		}
		notes = append(notes, encoded...)
		erase = append(erase, i.Notes...)
	}
	for _, l := range lines {
		note, err := lineNoteEntry(l, ix.Balance)
		if err != nil {
			return err
		}
		notes = append(notes, note)
		erase = append(erase, l.Notes...)
		l.Notes = []uuid.UUID{note.ID}
	}
	return ix.store().Replace(ctx, erase, notes)
}

// alignWith aligns a file with an account's feed. It reads the words of only those lines that it may
// compare.
func (ix *bookIndex) alignWith(a *model.Account, feed []*bankfeed.Line, file *bankfeed.Import, words []bankfeed.Wording) ([]bankfeed.Pairing, []*bankfeed.Line) {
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
func (ix *bookIndex) wordings(a *model.Account, refs []string) []bankfeed.Wording {
	var booked []*model.Entry
	for _, ref := range refs {
		if e := a.ByKey[ref]; e != nil && e.Details == nil {
			booked = append(booked, e)
		}
	}
	ix.DescribeAll(booked)

	words := make([]bankfeed.Wording, len(refs))
	for i, ref := range refs {
		if l := a.Stored[ref]; l != nil {
			words[i] = bankfeed.WordingOf(l.Line)
		} else if e := a.ByKey[ref]; e != nil {
			words[i] = bankfeed.Wording{Who: ix.Describe(e).Who, Text: ix.Describe(e).Text}
		}
	}
	return words
}

// listUnrecorded adds the lines that no import lists to the [model.UnrecordedImport], which it returns.
func (ix *bookIndex) listUnrecorded(a *model.Account, postings *books.BookStatement) *bankfeed.Import {
	listed := map[string]bool{}
	for _, other := range ix.OwnAccounts {
		for _, i := range other.Imports {
			for _, row := range i.Rows {
				listed[row.Ref] = true
			}
		}
	}
	at := slices.IndexFunc(a.Imports, func(i *bankfeed.Import) bool { return i.Source.Import == model.UnrecordedImport })
	all := &bankfeed.Import{Source: bankfeed.Source{Import: model.UnrecordedImport, Account: a.StableID.String()}}
	if at >= 0 {
		all = a.Imports[at]
		a.Imports = slices.Delete(a.Imports, at, at+1)
	}

	known := len(all.Rows)
	for _, row := range ix.bookedRows(a, postings) {
		// A transfer may come from the other account's statement.
		e := a.ByKey[row.Ref]
		mayHaveSource := e != nil && (e.Source != nil || e.Crosses)
		if !listed[row.Ref] && !mayHaveSource {
			all.Add(row)
		}
	}
	all.Changed = all.Changed || len(all.Rows) > known
	a.Imports = slices.Insert(a.Imports, 0, all)
	return all
}

// bookedRows returns an account's imported entries with the dates and amounts that they were booked with.
// It includes those that were cancelled by hand, which must not come back.
func (ix *bookIndex) bookedRows(a *model.Account, postings *books.BookStatement) (rows []bankfeed.Row) {
	for _, e := range a.Entries {
		if !e.Amended && isLineRef(e.Key) {
			rows = append(rows, bankfeed.Row{Ref: e.Key, Date: e.Date, Units: e.Units})
		}
	}
	for i := range postings.Lines {
		l := &postings.Lines[i]
		key := withoutSuffix(l.Ref)
		e := a.ByKey[key]
		wasCancelled := e == nil && l.Type != book.Transfer
		wasAmended := e != nil && e.Amended
		if !wasCancelled && !wasAmended {
			continue
		}
		if isLineRef(key) && ix.PostingRef(key) == l.Ref {
			units := l.Units * books.SignOf(a.Class)
			for _, part := range a.Parts[key] {
				units += part.Units
			}
			rows = append(rows, bankfeed.Row{Ref: key, Date: l.Date, Units: units})
		}
	}
	return rows
}
