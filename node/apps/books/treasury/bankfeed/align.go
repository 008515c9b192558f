package bankfeed

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/banktext"
)

// Doubt grades the evidence that a row repeats a feed line; a lower value is stronger evidence. The
// values are stored. A command cannot ask the user, so the grade decides how it treats the row.
type Doubt int

// Values of [Doubt].
const (
	NoDoubt      Doubt = iota
	LikelyRepeat       // the row is not booked, with a warning
	Unclear            // the row waits in the inbox
	Redated            // the row is booked, with a warning
	noRepeat
)

// Pairing is the feed line that a row repeats, or may repeat. The line is nil for a new row.
type Pairing struct {
	Line  *Line
	Doubt Doubt

	likeness likeness
	SameID   bool
	Nearby   bool // the dates differ
}

// IsReworded reports whether the row's words differ from the line's in any way.
func (p Pairing) IsReworded() bool { return p.likeness != identical }

// NamesConflict reports whether the row and the line name different people.
func (p Pairing) NamesConflict() bool { return p.likeness.conflicts() }

// Align pairs each row of a file with at most one feed line of the same amount. It also returns the lines
// that the file lacks although it covers their days. It changes none of its arguments.
//
// It first proposes pairs, best evidence first. Those show how the file relates to each earlier import,
// which in turn decides whether a pair is certain.
func Align(feed []*Line, file *Import, words []Wording) (pairs []Pairing, missing []*Line) {
	a := &aligner{
		file:     file,
		words:    words,
		pairs:    make([]Pairing, len(file.Rows)),
		byDay:    map[dayAmount][]*Line{},
		taken:    map[*Line]bool{},
		overlaps: map[*Import]*overlap{},
	}
	a.index(feed)

	a.propose(false, func(i int, p Pairing) bool { return p.Line.Ref == file.Rows[i].Ref && a.isSettled(file.Rows[i], p) })
	a.propose(false, func(_ int, p Pairing) bool { return p.Line.ListedBy(file) })
	a.propose(false, func(_ int, p Pairing) bool { return p.SameID && p.likeness >= sameName })
	a.propose(false, func(_ int, p Pairing) bool { return p.likeness >= sameName })
	a.propose(false, func(_ int, p Pairing) bool { return p.SameID })
	a.propose(true, func(_ int, p Pairing) bool { return p.SameID })
	a.propose(false, func(_ int, p Pairing) bool { return p.likeness == nameless })
	a.propose(true, func(_ int, p Pairing) bool { return p.likeness >= sameName })
	a.propose(false, func(_ int, p Pairing) bool { return p.likeness == similarName })
	a.propose(false, func(int, Pairing) bool { return true })
	a.propose(true, func(_ int, p Pairing) bool { return p.likeness > otherName })

	missing = a.measureOverlaps(feed)
	a.checkOverlaps()
	for i, p := range a.pairs {
		if p.Line == nil {
			continue
		}
		if a.pairs[i].Doubt = a.judge(i, p); a.pairs[i].Doubt == noRepeat {
			a.pairs[i] = Pairing{}
		}
	}
	return a.pairs, missing
}

// dayAmount is the public part of a line.
type dayAmount struct {
	date  book.Date
	units int64
}

// aligner holds the state of [Align].
type aligner struct {
	file     *Import
	words    []Wording // the wording of each row
	pairs    []Pairing // the pairing of each row
	byDay    map[dayAmount][]*Line
	taken    map[*Line]bool
	overlaps map[*Import]*overlap

	// Evidence from earlier imports on whether this kind of export has stable, unique IDs.
	idsKept, idsChanged, idsReused bool
}

func (a *aligner) index(feed []*Line) {
	rowsByID := map[string][]Row{}
	for _, row := range a.file.Rows {
		if row.ID.ID != "" && row.ID.Kind == bank.KindPayment { // fees and refunds have their payment's ID
			rowsByID[row.ID.ID] = append(rowsByID[row.ID.ID], row)
		}
	}

	for _, f := range feed {
		var firstID string
		for _, in := range f.Listings {
			if key := (dayAmount{in.Date, f.Units}); !slices.Contains(a.byDay[key][max(0, len(a.byDay[key])-1):], f) {
				a.byDay[key] = append(a.byDay[key], f)
			}
			if a.overlaps[in.File] == nil {
				a.overlaps[in.File] = &overlap{
					agreeingOn: map[book.Date]int{},
					repeated:   repeatedRows(a.file, in.File),
				}
			}

			rows := rowsByID[in.ID.ID]
			isLine := func(row Row) bool { return row.Units == f.Units && DaysBetween(row.Date, in.Date) <= DaysApart }
			sharesID := len(rows) > 0 && in.ID.Kind == bank.KindPayment
			a.idsReused = a.idsReused || (sharesID && !slices.ContainsFunc(rows, isLine))
			if in.ID.ID != "" && in.File.Export == a.file.Export {
				a.idsKept = a.idsKept || firstID == in.ID.ID
				a.idsChanged = a.idsChanged || (firstID != "" && firstID != in.ID.ID)
				firstID = cmp.Or(firstID, in.ID.ID)
			}
		}
	}
}

// isSettled reports whether the file is known to list a line, from an earlier reading or an earlier
// release.
func (a *aligner) isSettled(row Row, p Pairing) bool {
	if p.Nearby {
		return false
	}
	listedByOldRelease := a.file.Converted && p.Line.Ref == row.Ref
	return p.Line.ListedBy(a.file) || listedByOldRelease
}

// propose pairs the remaining rows with the acceptable lines of their own days, or of nearby ones.
// The rows that have the closest candidates choose first.
func (a *aligner) propose(nearby bool, accept func(row int, p Pairing) bool) {
	var rows []int
	scores := map[int]int{}
	for i := range a.pairs {
		if a.pairs[i].Line != nil {
			continue
		}
		if p, score := a.closest(i, nearby, accept); p.Line != nil {
			rows = append(rows, i)
			scores[i] = score
		}
	}

	slices.SortStableFunc(rows, func(i, j int) int { return scores[j] - scores[i] })
	for _, i := range rows {
		a.pairs[i], _ = a.closest(i, nearby, accept)
		a.taken[a.pairs[i].Line] = true
	}
}

// closest returns the best free line for a row, and its score.
func (a *aligner) closest(i int, nearby bool, accept func(int, Pairing) bool) (best Pairing, bestScore int) {
	const perWholeDay, perIdentical, perDayApart = 4000, 2000, -100
	row := a.file.Rows[i]
	dates := []book.Date{row.Date}
	if nearby {
		dates = append(a.words[i].otherDates[:], CenturyLater(row.Date))
		for days := 1; days <= DaysApart; days++ {
			dates = append(dates, row.Date.AddDays(-days), row.Date.AddDays(days))
		}
	}

	for _, date := range dates {
		for _, f := range a.byDay[dayAmount{date, row.Units}] {
			if a.taken[f] {
				continue
			}
			p := Pairing{Line: f, Nearby: date != row.Date, likeness: identical}
			if f.Ref != row.Ref {
				p.likeness = compareWords(&a.words[i], &f.Wording)
			}
			p.SameID = !a.idsReused && slices.ContainsFunc(f.Listings, func(in Listing) bool { return in.ID.same(row.ID) })
			if !accept(i, p) || !a.isPossible(i, p) {
				continue
			}

			score := perDayApart * DaysBetween(date, row.Date)
			if p.likeness == identical {
				score += perIdentical
			} else {
				score += banktext.Resemblance(a.words[i].said(), f.said())
			}
			if slices.ContainsFunc(f.Listings, func(in Listing) bool { return !a.file.Divides(in.File, row.Date) }) {
				score += perWholeDay
			}
			if best.Line == nil || score > bestScore {
				best, bestScore = p, score
			}
			if score == perWholeDay+perIdentical {
				return best, bestScore
			}
		}
	}
	return best, bestScore
}

// isPossible reports whether dates, balances and IDs allow row i to be the same payment as p's line.
func (a *aligner) isPossible(i int, p Pairing) bool {
	row := a.file.Rows[i]
	if a.isSettled(row, p) {
		return true
	}
	return slices.ContainsFunc(p.Line.Listings, func(in Listing) bool {
		stableIDs := a.idsKept && !a.idsChanged && !a.idsReused
		switch {
		case in.File.Is(a.file), (in.Date != row.Date) != p.Nearby:
			return false
		case p.Nearby && !p.SameID:
			return a.namesDate(i, in) || (a.isMissing(row, in) && !(stableIDs && a.hasOtherID(row, in)))
		case p.Nearby, !a.file.Divides(in.File, row.Date):
			return true
		}
		if repeats, known := a.overlaps[in.File].repeated[i]; known {
			return repeats
		}
		return !a.hasOtherID(row, in) || (!stableIDs && !p.likeness.conflicts())
	})
}

func (a *aligner) hasOtherID(row Row, in Listing) bool {
	return row.ID.ID != "" && in.ID.ID != "" && row.ID.ID != in.ID.ID && in.File.Export == a.file.Export
}

// namesDate reports whether an earlier import may have listed row i under another of the row's dates,
// such as its value date.
func (a *aligner) namesDate(i int, in Listing) bool {
	row := a.file.Rows[i]
	otherID := row.ID.ID != "" && in.ID.ID != "" && !in.ID.same(row.ID)
	return !otherID && (slices.Contains(a.words[i].otherDates[:], in.Date) || in.Date == CenturyLater(row.Date))
}

// isMissing reports whether, if a row and a listed line were different payments, one of the two files
// should have listed both.
func (a *aligner) isMissing(row Row, in Listing) bool {
	eitherCoversWholeDay := in.File.CoversWhole(row.Date) || a.file.CoversWhole(in.Date)
	eachCoversOthersDay := in.File.covers(row.Date) && a.file.covers(in.Date)
	return eitherCoversWholeDay || eachCoversOthersDay
}

// mayBeTwin reports whether the balances suggest that a pair at the start of a file is two equal
// payments. A late payment makes a file seem to cover days that it lists only in part.
func (a *aligner) mayBeTwin(i int, p Pairing, in Listing) bool {
	row, o := a.file.Rows[i], a.overlaps[in.File]
	switch {
	case p.SameID, row.Pending && in.Pending:
		return false
	case row.Pending: // a posted payment does not become pending again
		return a.file.isNewerThan(in.File)
	case in.Pending:
		return in.File.isNewerThan(a.file)
	case !o.contradicted, row.Date > o.lateUntil:
		return false
	case p.likeness == identical:
		return a.file.startsFrom(in.File) || in.File.startsFrom(a.file)
	}
	return p.likeness.conflicts() || numbersDiffer(&a.words[i], &p.Line.Wording) || a.file.CanShare(in.File, o.shared-row.Units)
}

// judge returns the doubt about a proposed pair. The import with the best evidence decides.
func (a *aligner) judge(i int, p Pairing) Doubt {
	row := a.file.Rows[i]
	if a.isSettled(row, p) {
		return NoDoubt
	}

	least := noRepeat
	for _, in := range p.Line.Listings {
		switch {
		case p.Nearby:
			least = min(least, a.judgeOtherDay(i, p, in))
		case in.Date != row.Date:
		case a.mayBeTwin(i, p, in):
			least = min(least, Unclear)
		case a.file.Divides(in.File, row.Date):
			least = min(least, a.judgeDividedDay(i, p, in))
		default:
			least = min(least, a.judgeSharedDay(i, p, in))
		}
	}
	return least
}

// judgeSharedDay judges a pair on a day that one of the two files covers at least as fully as the
// other. If both files list every movement, rows of equal amount are paired one to one.
func (a *aligner) judgeSharedDay(i int, p Pairing, in Listing) Doubt {
	o := a.overlaps[in.File]
	fewGaps := o.agreeing+o.others >= o.gaps()
	switch {
	case p.SameID, a.file.Opening != nil && in.File.Closing != nil:
		return NoDoubt
	case p.likeness >= sameName && o.complementary() && a.hasOtherID(a.file.Rows[i], in):
		return LikelyRepeat
	case p.likeness >= sameName, p.likeness == nameless && fewGaps:
		return NoDoubt
	case o.onlyFile > 0 && o.onlyImport > 0:
		return Unclear
	case o.agreeing > 0 && fewGaps:
		return NoDoubt
	}

	// No name agrees. One export may use codes, or the two may list different people's equal payments.
	const pairsByCoincidence = 3
	if o.others > pairsByCoincidence*(1+o.gaps()) && !a.hasOtherID(a.file.Rows[i], in) {
		return NoDoubt
	}
	return Unclear
}

// judgeDividedDay judges a pair on the day on which one file ends and the other begins.
func (a *aligner) judgeDividedDay(i int, p Pairing, in Listing) Doubt {
	row, o := a.file.Rows[i], a.overlaps[in.File]
	if repeats, known := o.repeated[i]; known && !repeats {
		return noRepeat
	} else if known {
		return NoDoubt
	}

	switch {
	case p.SameID && (!p.likeness.conflicts() || in.File.Export != a.file.Export):
		return NoDoubt
	case p.Line.Who+p.Line.Text == "" && p.likeness != identical: // the line's text was erased, or another treasurer imported it
		if others := in.File.rowsOn(row.Date) - 1; others > 0 && o.agreeingOn[row.Date] == others {
			return NoDoubt // the file repeats the rest of that day by name
		}
		return LikelyRepeat
	case p.likeness < sameName, p.likeness == sameName && numbersDiffer(&a.words[i], &p.Line.Wording):
		return Unclear
	}

	// A download that includes its whole first day repeats every earlier row of that day.
	agreeing := o.agreeingOn[row.Date]
	repeatsDay := func(later, earlier *Import) bool {
		return later.follows(earlier, row.Date) && agreeing == earlier.rowsOn(row.Date)
	}
	wholeDay := repeatsDay(a.file, in.File) || repeatsDay(in.File, a.file)
	renumbered := a.idsChanged || a.idsReused || agreeing > 1
	if wholeDay && (renumbered || !a.hasOtherID(row, in)) {
		return NoDoubt
	}
	return LikelyRepeat
}

// judgeOtherDay judges a pair whose dates differ.
func (a *aligner) judgeOtherDay(i int, p Pairing, in Listing) Doubt {
	switch {
	case p.SameID && a.isMissing(a.file.Rows[i], in) && !p.likeness.conflicts():
		return NoDoubt
	case p.SameID, a.namesDate(i, in):
		return Unclear
	case a.overlaps[in.File].complementary() && a.file.Closing == nil:
		return noRepeat
	}
	return Redated
}

// repeatedRows uses the balances to decide which rows two files share on the day on which one ends
// and the other begins. The result is keyed by index in file.rows, and is nil if the balances prove
// nothing.
func repeatedRows(file, other *Import) map[int]bool {
	var day book.Date
	var shared int64 // the sum of the rows that both have
	switch {
	case file.Closing != nil && file.Closing.Later, other.Closing != nil && other.Closing.Later:
		return nil
	case file.follows(other, file.First) && file.Opening != nil && other.Closing != nil:
		day = file.First
		shared = other.closingFor(file) - *file.Opening
	case other.follows(file, file.Last) && other.Opening != nil && file.Closing != nil:
		day = file.Last
		shared = file.closingFor(other) - *other.Opening
	default:
		return nil
	}

	var rows []int // The day's rows, starting at the end that touches the other file.
	for i, row := range file.Rows {
		if row.Date == day && (!row.Pending || other.HasRowLike(row)) {
			rows = append(rows, i)
		}
	}
	if day != file.First {
		slices.Reverse(rows)
	}

	var fitting []int // the row counts whose amounts add up to the shared sum
	for n := 0; n <= len(rows); n++ {
		if shared == 0 {
			fitting = append(fitting, n)
		}
		if n < len(rows) {
			shared -= file.Rows[rows[n]].Units
		}
	}
	if len(fitting) != 1 {
		return nil
	}

	// A file of one day may be sorted either way, so it can only share all of its rows or none.
	sharesSomeRows := fitting[0] > 0 && fitting[0] < len(rows)
	if file.First == file.Last && sharesSomeRows {
		return nil
	}

	repeated := map[int]bool{}
	for n, i := range rows {
		repeated[i] = n < fitting[0]
	}
	return repeated
}
