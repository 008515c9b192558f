package treasury

import (
	"cmp"
	"encoding/json"
	"slices"

	"pyvnode/ledger/book"
)

// feedImport is an imported file, with all of its lines.
type feedImport struct {
	source      lineSource
	first, last book.Date
	closing     *closingBalance
	rows        []importRow
}

// importRow is a line as one file lists it.
type importRow struct {
	Ref   string
	Date  book.Date
	Units int64
}

func (i *feedImport) cover(date book.Date) {
	i.first = min(cmp.Or(i.first, date), date)
	i.last = max(i.last, date)
}

func (i *feedImport) add(row importRow) {
	i.rows = append(i.rows, row)
	i.cover(row.Date)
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

// loadImports gives each account its imports.
func (ix *bookIndex) loadImports() error {
	notes, err := ix.notes(ix.balance, importNote)
	for _, a := range ix.own {
		aliases := a.id.Keys()
		importOf := func(id string) *feedImport {
			at := slices.IndexFunc(a.imports, func(i *feedImport) bool { return i.source.Import == id })
			if at >= 0 {
				return a.imports[at]
			}
			a.imports = append(a.imports, &feedImport{source: lineSource{Import: id}})
			return a.imports[len(a.imports)-1]
		}

		for _, l := range a.stored {
			importOf(l.Source.Import).add(importRow{l.ref, l.Date, l.Units})
		}
		for _, note := range notes {
			var r importRecord
			if json.Unmarshal([]byte(note.Person.Notes), &r) != nil || !slices.Contains(aliases, r.Account) {
				continue
			}
			if r.Closing != nil {
				importOf(note.Person.Number).closing = r.Closing
				importOf(note.Person.Number).cover(r.Closing.Date)
			}
			for _, ref := range slices.Concat(r.Refs, r.Shared) {
				ref = ref[:min(len(ref), lineRefLength)]
				if e := a.byKey[ref]; e != nil {
					importOf(note.Person.Number).add(importRow{ref, e.date, e.units})
				} else if l := a.stored[ref]; l != nil {
					importOf(note.Person.Number).add(importRow{ref, l.Date, l.Units})
				}
			}
		}
	}
	return err
}
