package bankfeed

import (
	"slices"

	"pyvnode/ledger/book"
)

// Stated returns the last balance that a file states itself, and the date of the newest row before it.
// The balance is zero if the file has none.
func (i *Import) Stated() (day book.Date, units int64) {
	if i.Closing == nil {
		return i.Last, 0
	}
	units = i.Closing.Units
	pending := false
	for _, row := range i.Rows {
		if row.Pending {
			pending = true
			units -= row.Units
		} else {
			day = max(day, row.Date)
		}
	}
	if !pending || day == 0 {
		day = i.Last
	}
	return day, units
}

// closingFor returns a file's closing balance without the pending rows that the next file lacks.
func (i *Import) closingFor(next *Import) int64 {
	units := i.Closing.Units
	for _, row := range i.Rows {
		if row.Pending && !next.HasRowLike(row) {
			units -= row.Units
		}
	}
	return units
}

// HasRowLike reports whether a file has a row with the same date and amount as the given one.
func (i *Import) HasRowLike(row Row) bool {
	return slices.ContainsFunc(i.Rows, func(own Row) bool { return own.Date == row.Date && own.Units == row.Units })
}

// HasBalances reports whether a file shows what the account held before and after its lines.
func (i *Import) HasBalances() bool {
	return i.Opening != nil && i.Closing != nil && !i.Closing.Later
}

// startsFrom reports whether a file opens with another's closing balance.
func (i *Import) startsFrom(other *Import) bool {
	if i.Opening == nil || other.Closing == nil {
		return false
	}
	_, closing := other.Stated()
	return *i.Opening == closing
}

// LacksRowOf reports whether i lacks any of the posted rows that other has on the given day.
func (i *Import) LacksRowOf(other *Import, day book.Date) bool {
	listed := i.Refs()
	return slices.ContainsFunc(other.Rows, func(row Row) bool { return row.Date == day && !row.Pending && !listed[row.Ref] })
}

// Continues reports whether a file begins exactly where another ends.
func (i *Import) Continues(other *Import) bool {
	return i.startsFrom(other) && !i.Overlaps(other)
}

// isNewerThan reports whether a file's last stated balance is from a later day than another file's.
func (i *Import) isNewerThan(other *Import) bool {
	day, _ := i.Stated()
	otherDay, _ := other.Stated()
	return other.HasBalances() && day > otherDay
}

// Overlaps reports whether a file lists one of another file's posted rows.
func (i *Import) Overlaps(other *Import) bool {
	listed := i.Refs()
	return slices.ContainsFunc(other.Rows, func(row Row) bool { return !row.Pending && listed[row.Ref] })
}

// CanShare reports whether two files' balances allow for common lines with a given sum.
func (i *Import) CanShare(other *Import, sum int64) bool {
	_, closing := i.Stated()
	_, otherClosing := other.Stated()
	return slices.Contains([]int64{closing - *i.Opening, closing - *other.Opening, otherClosing - *i.Opening, otherClosing - *other.Opening}, sum)
}

// lateUntil returns the day up to which all of a file's rows may be late card payments. That is the
// day of the first deposit, but at most [DaysToSend] days after the first row.
func (i *Import) lateUntil() book.Date {
	day := i.First.AddDays(DaysToSend)
	for _, row := range i.Rows {
		if row.Units > 0 {
			return min(day, row.Date)
		}
	}
	return day
}

// ListsStartOf reports whether a file has all of another's first rows, so that it cannot begin later.
func (i *Import) ListsStartOf(other *Import) bool {
	listed, until := i.Refs(), other.lateUntil()
	return !slices.ContainsFunc(other.Rows, func(row Row) bool { return row.Date <= until && !row.Pending && !listed[row.Ref] })
}
