package treasury

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
)

// A closing balance is the balance after its file's last line, which may be in the middle of a day.
// To find which other lines it includes, the files are sorted in the order in which the bank made
// them.

// stated returns the last balance that a file states itself, and the date of the newest row before it.
// The balance is zero if the file has none.
func (i *feedImport) stated() (day book.Date, units int64) {
	if i.Closing == nil {
		return i.last, 0
	}
	units = i.Closing.Units
	pending := false
	for _, row := range i.rows {
		if row.Pending {
			pending = true
			units -= row.Units
		} else {
			day = max(day, row.Date)
		}
	}
	if !pending || day == 0 {
		day = i.last
	}
	return day, units
}

// closingFor returns a file's closing balance without the pending rows that the next file lacks.
func (i *feedImport) closingFor(next *feedImport) int64 {
	units := i.Closing.Units
	for _, row := range i.rows {
		if row.Pending && !next.hasRowLike(row) {
			units -= row.Units
		}
	}
	return units
}

// hasRowLike reports whether a file has a row with the same date and amount as the given one.
func (i *feedImport) hasRowLike(row importRow) bool {
	return slices.ContainsFunc(i.rows, func(own importRow) bool { return own.Date == row.Date && own.Units == row.Units })
}

// hasBalances reports whether a file shows what the account held before and after its lines.
func (i *feedImport) hasBalances() bool {
	return i.Opening != nil && i.Closing != nil && !i.Closing.Later
}

// startsFrom reports whether a file opens with another's closing balance.
func (i *feedImport) startsFrom(other *feedImport) bool {
	if i.Opening == nil || other.Closing == nil {
		return false
	}
	_, closing := other.stated()
	return *i.Opening == closing
}

// lacksRowOf reports whether i lacks any of the posted rows that other has on the given day.
func (i *feedImport) lacksRowOf(other *feedImport, day book.Date) bool {
	listed := i.refs()
	return slices.ContainsFunc(other.rows, func(row importRow) bool { return row.Date == day && !row.Pending && !listed[row.Ref] })
}

// continues reports whether a file begins exactly where another ends.
func (i *feedImport) continues(other *feedImport) bool {
	return i.startsFrom(other) && !i.overlaps(other)
}

// isNewerThan reports whether a file's last stated balance is from a later day than another file's.
func (i *feedImport) isNewerThan(other *feedImport) bool {
	day, _ := i.stated()
	otherDay, _ := other.stated()
	return other.hasBalances() && day > otherDay
}

// overlaps reports whether a file lists one of another file's posted rows.
func (i *feedImport) overlaps(other *feedImport) bool {
	listed := i.refs()
	return slices.ContainsFunc(other.rows, func(row importRow) bool { return !row.Pending && listed[row.Ref] })
}

// canShare reports whether two files' balances allow for common lines with a given sum.
func (i *feedImport) canShare(other *feedImport, sum int64) bool {
	_, closing := i.stated()
	_, otherClosing := other.stated()
	return slices.Contains([]int64{closing - *i.Opening, closing - *other.Opening, otherClosing - *i.Opening, otherClosing - *other.Opening}, sum)
}

// lateUntil returns the day up to which all of a file's rows may be late card payments. That is the
// day of the first deposit, but at most [daysToSend] days after the first row.
func (i *feedImport) lateUntil() book.Date {
	day := i.first.AddDays(daysToSend)
	for _, row := range i.rows {
		if row.Units > 0 {
			return min(day, row.Date)
		}
	}
	return day
}

// mayBeLate reports whether the bank may have posted a line after a day, although it has an earlier date.
// Card payments keep the date of the purchase.
func mayBeLate(date book.Date, units int64, day book.Date) bool {
	return units < 0 && day.Sub(date) <= daysToSend
}

// sequencedFile is an import with the result of [feedImport.stated].
type sequencedFile struct {
	*feedImport
	day     book.Date
	balance int64
}

// sequence returns an account's files sorted by where they end, oldest first. Ties keep the order of
// import.
func (a *ownAccount) sequence() (files []sequencedFile) {
	for _, i := range a.imports {
		if i.source.Import != unrecordedImport {
			day, balance := i.stated()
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
	if f.day < other.first {
		return false
	}
	isEarlier := func(row importRow) bool { return row.Date < other.day && !mayBeLate(row.Date, row.Units, other.day) }
	switch {
	case other.continues(f.feedImport):
		return false
	case f.continues(other.feedImport) && !slices.ContainsFunc(f.rows, isEarlier):
		return true
	case f.day != other.day || !other.lacksRowOf(f.feedImport, f.day):
		return false
	}
	return !f.lacksRowOf(other.feedImport, f.day) || f.first > other.first
}

// firstStatement returns the file that begins first, or nil if the account has none.
func (a *ownAccount) firstStatement() (first *feedImport) {
	for _, f := range a.sequence() {
		isEarlier := func(row importRow) bool {
			return row.Date < first.first && !mayBeLate(row.Date, row.Units, first.first)
		}
		switch {
		case first == nil, slices.ContainsFunc(f.rows, isEarlier):
			first = f.feedImport
		case !f.listsStartOf(first):
		case !first.hasBalances(), f.hasBalances(), f.first < first.first:
			first = f.feedImport
		}
	}
	return first
}

// listsStartOf reports whether a file has all of another's first rows, so that it cannot begin later.
func (i *feedImport) listsStartOf(other *feedImport) bool {
	listed, until := i.refs(), other.lateUntil()
	return !slices.ContainsFunc(other.rows, func(row importRow) bool { return row.Date <= until && !row.Pending && !listed[row.Ref] })
}

// firstDay returns the date of the oldest imported line, or 0.
func (a *ownAccount) firstDay() (day book.Date) {
	for _, i := range a.imports {
		day = min(cmp.Or(day, i.first), cmp.Or(i.first, day))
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
func (a *ownAccount) openingsOf(file *feedImport) []int64 {
	if file.hasBalances() {
		return []int64{*file.Opening}
	}
	if file.PossibleOpenings == nil {
		return nil
	}
	files := a.sequence()
	at := slices.IndexFunc(files, sequencedFile.hasBalances)
	if at < 0 {
		return file.PossibleOpenings
	}

	units := *files[at].Opening
	listed := files[at].refs()
	for _, row := range file.rows {
		if listed[row.Ref] {
			continue
		}
		if files[at].hasRowLike(row) { // the two may yet turn out to be one payment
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
		for _, row := range f.rows {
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
	nextCoversIt := next.first < p.date
	nextOpensWithoutIt := next.Opening != nil && *next.Opening == files[p.last].balance-p.units
	return neverPosted || nextCoversIt || nextOpensWithoutIt
}
