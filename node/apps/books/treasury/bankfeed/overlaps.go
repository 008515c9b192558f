package bankfeed

import (
	"slices"

	"pyvnode/ledger/book"
)

// overlap describes how the file relates to an earlier import.
type overlap struct {
	// agreeing counts the pairs with the same day and the same name or ID, and others the remaining
	// pairs of one day.
	agreeing, others int

	// onlyFile and onlyImport count the lines that the other side lacks on days that it fully
	// covers.
	onlyFile, onlyImport int

	agreeingOn   map[book.Date]int // agreeing, by day
	repeated     map[int]bool      // see [repeatedRows]
	shared       int64             // the sum of the pairs
	contradicted bool              // The balances rule out the sum in shared.
	lateUntil    book.Date         // see [Import.lateUntil]; 0 if both files begin with a deposit
}

func (o *overlap) gaps() int { return o.onlyFile + o.onlyImport }

// complementary reports whether the two exports list different parts of an account's movements.
func (o *overlap) complementary() bool {
	return o.onlyFile > 0 && o.onlyImport > 0 && o.agreeing+o.others < o.gaps()
}

// measureOverlaps fills in the file's [overlap] with each earlier import. It counts three things:
//
//   - the proposed pairs, and whether their names or IDs agree;
//   - the rows without a pair, on days that the import covers;
//   - the feed lines without a pair, on days that the file covers.
//
// It returns those of the last kind that the file should have listed. For example, a download of
// March with balances lacks a payment of 15 March that an earlier import has. That line is missing.
// If the file has no balances and lacks many lines, it may be filtered, and none is missing.
func (a *aligner) measureOverlaps(feed []*Line) (missing []*Line) {
	for i, p := range a.pairs {
		if p.Line == nil {
			a.countNewRow(a.file.Rows[i])
		} else {
			a.countPair(a.file.Rows[i], p)
		}
	}
	for _, f := range feed {
		if !a.taken[f] {
			a.countUnpairedLine(f)
		}
	}

	start := a.provenStart()
	for _, f := range feed {
		isExpected := func(in Listing) bool { return a.shouldList(in, f.Units, start) }
		if !a.taken[f] && slices.ContainsFunc(f.Listings, isExpected) {
			missing = append(missing, f)
		}
	}
	return missing
}

// countNewRow counts a row without a pair as a gap in each import that covers its day.
func (a *aligner) countNewRow(row Row) {
	for other, o := range a.overlaps {
		if other.CoversWhole(row.Date) {
			o.onlyFile++
		}
	}
}

// countPair adds a pair to the overlap with each import that lists its line.
func (a *aligner) countPair(row Row, p Pairing) {
	sameDayOrID := !p.Nearby || p.SameID
	for _, in := range p.Line.Listings {
		o := a.overlaps[in.File]
		if !in.Pending && !row.Pending && sameDayOrID {
			o.shared += p.Line.Units
		}

		switch {
		case p.Nearby:
		case p.SameID || p.likeness >= sameName:
			o.agreeing++
			o.agreeingOn[row.Date]++
		default:
			o.others++
		}
	}
}

// countUnpairedLine counts a feed line without a pair as a gap in the file, if that covers its day.
func (a *aligner) countUnpairedLine(f *Line) {
	for _, in := range f.Listings {
		if a.file.CoversWhole(in.Date) {
			a.overlaps[in.File].onlyImport++
		}
	}
}

// shouldList reports whether the file should have a line of some amount that an earlier import lists.
// start is the result of [aligner.provenStart].
func (a *aligner) shouldList(in Listing, units int64, start book.Date) bool {
	switch {
	case in.Pending: // The bank may have dropped it.
		return false
	case in.File.Last > a.file.Last && MayBeLate(in.Date, units, a.file.Last): // It may have been posted later.
		return false
	case in.Date <= start, !a.file.CoversWhole(in.Date), in.File.Is(a.file):
		return false
	}

	// A file without balances may be filtered, unless it has nearly all of an import's lines.
	const linesPerMissing = 3
	o := a.overlaps[in.File]
	return a.file.Closing != nil || o.agreeing+o.others >= linesPerMissing*o.gaps()
}

// checkOverlaps compares the proposed pairs with the balances.
func (a *aligner) checkOverlaps() {
	for other, o := range a.overlaps {
		o.contradicted = a.file.HasBalances() && other.HasBalances() && !a.file.CanShare(other, o.shared)
		for _, f := range []*Import{a.file, other} {
			if until := f.lateUntil(); until > f.First {
				o.lateUntil = max(o.lateUntil, until)
			}
		}
	}
}

// provenStart returns the day by which the file has certainly begun. New rows with earlier dates may
// be card payments that were posted late.
func (a *aligner) provenStart() book.Date {
	start := a.file.lateUntil()
	for i, p := range a.pairs {
		if p.Line != nil {
			start = min(start, a.file.Rows[i].Date)
		}
	}
	return start
}
