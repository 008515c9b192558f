package model

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/treasury/bankfeed"
)

// SequencedFile is an import with the result of [bankfeed.Import.Stated].
type SequencedFile struct {
	*bankfeed.Import
	Day     book.Date // the day on which the file ends
	Balance int64     // its closing balance
}

// Sequence returns an account's files sorted by where they end, oldest first. Ties keep the order of
// import.
func (a *Account) Sequence() (files []SequencedFile) {
	for _, i := range a.Imports {
		if i.Source.Import != UnrecordedImport {
			day, balance := i.Stated()
			files = append(files, SequencedFile{i, day, balance})
		}
	}
	slices.SortStableFunc(files, func(x, y SequencedFile) int { return cmp.Compare(x.Day, y.Day) })

	// endsAfter is not a total order, so it is used only to swap neighbours.
	for i := range files {
		for j := i; j > 0 && files[j-1].endsAfter(files[j]); j-- {
			files[j-1], files[j] = files[j], files[j-1]
		}
	}
	return files
}

// endsAfter reports whether a file ends after another, although its last date is no later.
func (f SequencedFile) endsAfter(other SequencedFile) bool {
	if f.Day < other.First {
		return false
	}
	isEarlier := func(row bankfeed.Row) bool {
		return row.Date < other.Day && !bankfeed.MayBeLate(row.Date, row.Units, other.Day)
	}
	switch {
	case other.Continues(f.Import):
		return false
	case f.Continues(other.Import) && !slices.ContainsFunc(f.Rows, isEarlier):
		return true
	case f.Day != other.Day || !other.LacksRowOf(f.Import, f.Day):
		return false
	}
	return !f.LacksRowOf(other.Import, f.Day) || f.First > other.First
}

// FirstStatement returns the file that begins first, or nil if the account has none.
func (a *Account) FirstStatement() (first *bankfeed.Import) {
	for _, f := range a.Sequence() {
		isEarlier := func(row bankfeed.Row) bool {
			return row.Date < first.First && !bankfeed.MayBeLate(row.Date, row.Units, first.First)
		}
		switch {
		case first == nil, slices.ContainsFunc(f.Rows, isEarlier):
			first = f.Import
		case !f.ListsStartOf(first):
		case !first.HasBalances(), f.HasBalances(), f.First < first.First:
			first = f.Import
		}
	}
	return first
}

// FirstDay returns the date of the oldest imported line, or 0.
func (a *Account) FirstDay() (day book.Date) {
	for _, i := range a.Imports {
		day = min(cmp.Or(day, i.First), cmp.Or(i.First, day))
	}
	return day
}

// HeldMoneyAtStart reports whether the first statement opens with a non-zero balance. If so, the
// book's opening balance must not be matched with one of the statement's lines.
func (a *Account) HeldMoneyAtStart() bool {
	first := a.FirstStatement()
	if first == nil {
		return false
	}
	possible := a.OpeningsOf(first)
	return len(possible) > 0 && !slices.Contains(possible, 0)
}

// OpeningsOf returns the balances with which a file may open. There are two if neither the file nor the
// next one with balances shows the order of its rows.
func (a *Account) OpeningsOf(file *bankfeed.Import) []int64 {
	if file.HasBalances() {
		return []int64{*file.Opening}
	}
	if file.PossibleOpenings == nil {
		return nil
	}
	files := a.Sequence()
	at := slices.IndexFunc(files, SequencedFile.HasBalances)
	if at < 0 {
		return file.PossibleOpenings
	}

	units := *files[at].Opening
	listed := files[at].Refs()
	for _, row := range file.Rows {
		if listed[row.Ref] {
			continue
		}
		if files[at].HasRowLike(row) { // the two may yet turn out to be one payment
			return file.PossibleOpenings
		}
		units -= row.Units
	}
	if slices.Contains(file.PossibleOpenings, units) {
		return []int64{units}
	}
	return file.PossibleOpenings
}

// UnrecordedImport is the ID of a placeholder import for lines whose files are unknown. Such lines
// were booked by release 0.1.0, or by an earlier treasurer who did not hand over the vault.
const UnrecordedImport = "unrecorded"
