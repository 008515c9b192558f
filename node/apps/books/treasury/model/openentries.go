package model

import (
	"cmp"
	"slices"
	"sort"
	"strings"

	"pyvnode/ledger/book"
)

// openEntries holds an account's entries that had no statement line when the run began. Each list is
// sorted by date.
type openEntries struct {
	byAmount map[int64][]*Entry
	in, out  []*Entry
}

// IsOpen reports whether an entry of the account still waits for its statement line. An opening balance
// never does.
func (v *View) IsOpen(e *Entry) bool {
	return e.Units != 0 && e.Kind != book.Opening && e.From == nil && !v.Account.HasLine(e)
}

// openEntries returns the open entries, without those that were reconciled before a line's date.
func (v *View) openEntries(l *Line) *openEntries {
	var reconciled book.Date
	if n, _ := slices.BinarySearch(v.Reconciled, l.Date); n > 0 {
		reconciled = v.Reconciled[n-1]
	}
	if cached := v.open[reconciled]; cached != nil {
		return cached
	}

	open := &openEntries{byAmount: map[int64][]*Entry{}}
	for _, e := range v.Account.Entries {
		if !v.IsOpen(e) || (e.Reconciled != 0 && e.Reconciled <= reconciled) {
			continue
		}
		open.byAmount[e.Units] = append(open.byAmount[e.Units], e)
		if e.Units > 0 {
			open.in = append(open.in, e)
		} else {
			open.out = append(open.out, e)
		}
	}
	v.open[reconciled] = open
	return open
}

// withAmount returns the unmatched entries that have a line's amount, the nearest first.
func (open *openEntries) withAmount(l *Line) []*Entry {
	const maxCompared = 4 * MaxCandidates // bounds the work for a book that was typed for years
	return nearest(open.byAmount[l.Units], l.Date, maxCompared, func(e *Entry) bool { return e.Link == nil })
}

// addingUpTo returns several unmatched entries that add up to a line, or nil. It tries every combination
// of the nearest ones, and every run of consecutive ones, because cheques are banked together.
func (open *openEntries) addingUpTo(l *Line) []*Entry {
	const maxCombined = 12 // The number of combinations doubles with each entry.

	entries := open.in
	if l.Units < 0 {
		entries = open.out
	}
	isPart := func(e *Entry) bool { return e.Link == nil && e.Size() < l.Size() }
	near := nearest(entries, l.Date, maxCombined, isPart)

	var total int64
	for _, e := range near {
		total += e.Size()
	}
	found := subsetWithSum(near, total, l.Size())
	if found == nil && len(near) == maxCombined {
		found = runWithSum(entries, isPart, l.Size())
	}
	slices.SortFunc(found, func(a, b *Entry) int { return cmp.Or(cmp.Compare(a.Date, b.Date), cmp.Compare(a.Ref, b.Ref)) })
	return found
}

// subsetWithSum returns some entries whose sizes add up to units, or nil. total is the size of all.
func subsetWithSum(entries []*Entry, total, units int64) []*Entry {
	for i, e := range entries {
		if total < units {
			break
		}
		total -= e.Size()
		if e.Size() == units {
			return []*Entry{e}
		}
		if e.Size() > units {
			continue
		}
		if rest := subsetWithSum(entries[i+1:], total, units-e.Size()); rest != nil {
			return append(rest, e)
		}
	}
	return nil
}

// runWithSum returns the first consecutive entries that count, and whose sizes add up to units, or nil.
func runWithSum(entries []*Entry, counts func(*Entry) bool, units int64) []*Entry {
	from := 0
	for to, e := range entries {
		if !counts(e) {
			continue
		}
		for units -= e.Size(); units < 0; from++ {
			if counts(entries[from]) {
				units += entries[from].Size()
			}
		}
		if units == 0 {
			return slices.DeleteFunc(slices.Clone(entries[from:to+1]), func(e *Entry) bool { return !counts(e) })
		}
	}
	return nil
}

// nearest returns up to n entries for which keep is true, by their distance from a day. Of two equally
// distant entries, the earlier comes first. The entries must be sorted by date.
func nearest(entries []*Entry, day book.Date, n int, keep func(*Entry) bool) (found []*Entry) {
	after := sort.Search(len(entries), func(i int) bool { return entries[i].Date > day })
	before := after - 1
	for len(found) < n {
		for before >= 0 && !keep(entries[before]) {
			before--
		}
		for after < len(entries) && !keep(entries[after]) {
			after++
		}

		hasEarlier, hasLater := before >= 0, after < len(entries)
		switch {
		case !hasEarlier && !hasLater:
			return found
		case !hasLater, hasEarlier && day.Sub(entries[before].Date) <= entries[after].Date.Sub(day):
			found = append(found, entries[before])
			before--
		default:
			found = append(found, entries[after])
			after++
		}
	}
	return found
}

// OpenTransfer returns the nearest open transfer or exchange that has a line's amount and an answer's
// other account, or nil. An empty account fits any.
func (v *View) OpenTransfer(l *Line, a Answer) *Entry {
	fits := func(e *Entry) bool {
		if !e.Crosses || e.Link != nil || (e.Kind == book.Exchange) != (a.What == AsExchange) {
			return false
		}
		return e.Kind == book.Exchange || a.Account == "" || strings.EqualFold(v.Label(a.Account), e.Other)
	}
	if found := nearest(v.openEntries(l).byAmount[l.Units], l.Date, 1, fits); found != nil {
		return found[0]
	}
	return nil
}

// OpenEntry returns the account's open entry with a reference, or nil.
func (v *View) OpenEntry(ref string) *Entry {
	if e, _ := v.EntryByRef(ref); e != nil && v.Account.ByKey[e.Key] == e && v.IsOpen(e) {
		return e
	}
	return nil
}
