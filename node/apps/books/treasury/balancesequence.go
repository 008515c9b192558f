package treasury

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/treasury/bankfeed"
)

// A closing balance is the balance after its file's last line, which may be in the middle of a day.
// To find which other lines it includes, the files are sorted in the order in which the bank made
// them.

// sequencedFile is an import with the result of [bankfeed.Import.Stated].
type sequencedFile struct {
	*bankfeed.Import
	day     book.Date
	balance int64
}

// sequence returns an account's files sorted by where they end, oldest first. Ties keep the order of
// import.
func (a *ownAccount) sequence() (files []sequencedFile) {
	for _, i := range a.imports {
		if i.Source.Import != unrecordedImport {
			day, balance := i.Stated()
			files = append(files, sequencedFile{i, day, balance})
		}
	}
	slices.SortStableFunc(files, func(x, y sequencedFile) int { return cmp.Compare(x.day, y.day) })

	// endsAfter is not a total order, so it is used only to swap neighbours.
	for i := range files {
		for j := i; j > 0 && files[j-1].endsAfter(files[j]); j-- {
			files[j-1], files[j] = files[j], files[j-1]
		}
	}
	return files
}

// endsAfter reports whether a file ends after another, although its last date is no later.
func (f sequencedFile) endsAfter(other sequencedFile) bool {
	if f.day < other.First {
		return false
	}
	isEarlier := func(row bankfeed.Row) bool {
		return row.Date < other.day && !bankfeed.MayBeLate(row.Date, row.Units, other.day)
	}
	switch {
	case other.Continues(f.Import):
		return false
	case f.Continues(other.Import) && !slices.ContainsFunc(f.Rows, isEarlier):
		return true
	case f.day != other.day || !other.LacksRowOf(f.Import, f.day):
		return false
	}
	return !f.LacksRowOf(other.Import, f.day) || f.First > other.First
}

// firstStatement returns the file that begins first, or nil if the account has none.
func (a *ownAccount) firstStatement() (first *bankfeed.Import) {
	for _, f := range a.sequence() {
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

// firstDay returns the date of the oldest imported line, or 0.
func (a *ownAccount) firstDay() (day book.Date) {
	for _, i := range a.imports {
		day = min(cmp.Or(day, i.First), cmp.Or(i.First, day))
	}
	return day
}

// heldMoneyAtStart reports whether the first statement opens with a non-zero balance. If so, the
// book's opening balance must not be matched with one of the statement's lines.
func (a *ownAccount) heldMoneyAtStart() bool {
	first := a.firstStatement()
	if first == nil {
		return false
	}
	possible := a.openingsOf(first)
	return len(possible) > 0 && !slices.Contains(possible, 0)
}

// openingsOf returns the balances with which a file may open. There are two if neither the file nor the
// next one with balances shows the order of its rows.
func (a *ownAccount) openingsOf(file *bankfeed.Import) []int64 {
	if file.HasBalances() {
		return []int64{*file.Opening}
	}
	if file.PossibleOpenings == nil {
		return nil
	}
	files := a.sequence()
	at := slices.IndexFunc(files, sequencedFile.HasBalances)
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

// placement says where a feed line is in a sequence of files.
type placement struct {
	date        book.Date
	units       int64
	first, last int  // the positions of the first and last files that list it
	posted      int  // the first file in which it is not pending, or the number of files
	checked     bool // one of its files has a balance
	counted     bool // the book or the inbox has it
}

// placeLines returns the placement of each line by reference. batches maps a batch's total to its
// parts and vice versa, and a file that lists either form counts as listing both.
func placeLines(files []sequencedFile, batches map[string][]string) map[string]*placement {
	all := map[string]*placement{}
	for n, f := range files {
		for _, row := range f.Rows {
			for _, ref := range append([]string{row.Ref}, batches[row.Ref]...) {
				p := all[ref]
				if p == nil {
					p = &placement{date: row.Date, units: row.Units, first: n, posted: len(files)}
					all[ref] = p
				}
				p.last = n
				p.checked = p.checked || f.Closing != nil
				if !row.Pending {
					p.posted = min(p.posted, n)
				}
			}
		}
	}
	return all
}

// isDropped reports whether the bank may have withdrawn a line: it was only ever pending, or the next
// file's dates or opening balance suggest that it is gone.
func (p *placement) isDropped(files []sequencedFile) bool {
	if p.last+1 == len(files) {
		return false
	}
	next := files[p.last+1]
	neverPosted := p.posted == len(files)
	nextCoversIt := next.First < p.date
	nextOpensWithoutIt := next.Opening != nil && *next.Opening == files[p.last].balance-p.units
	return neverPosted || nextCoversIt || nextOpensWithoutIt
}
