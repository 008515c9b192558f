package treasury

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/bank"
)

// doubt grades the evidence that a row repeats a feed line; a lower value is stronger evidence. The
// values are stored. A command cannot ask the user, so the grade decides how it treats the row.
type doubt int

const (
	noDoubt      doubt = iota
	likelyRepeat       // the row is not booked, with a warning
	unclear            // the row waits in the inbox
	redated            // the row is booked, with a warning
	noRepeat
)

// pairing is the feed line that a row repeats, or may repeat. The line is nil for a new row.
type pairing struct {
	line  *feedLine
	doubt doubt

	likeness likeness
	sameID   bool
	nearby   bool // the dates differ
}

// align pairs each row of a file with at most one feed line of the same amount. It also returns the lines
// that the file lacks although it covers their days. It changes none of its arguments.
//
// It first proposes pairs, best evidence first. Those show how the file relates to each earlier import,
// which in turn decides whether a pair is certain.
func align(feed []*feedLine, file *feedImport, words []wording) (pairs []pairing, missing []*feedLine) {
	a := &aligner{
		file:     file,
		words:    words,
		pairs:    make([]pairing, len(file.rows)),
		byDay:    map[dayAmount][]*feedLine{},
		taken:    map[*feedLine]bool{},
		overlaps: map[*feedImport]*overlap{},
	}
	a.index(feed)

	a.propose(false, func(i int, p pairing) bool { return p.line.ref == file.rows[i].Ref && a.isSettled(file.rows[i], p) })
	a.propose(false, func(_ int, p pairing) bool { return p.line.listedBy(file) })
	a.propose(false, func(_ int, p pairing) bool { return p.sameID && p.likeness >= sameName })
	a.propose(false, func(_ int, p pairing) bool { return p.likeness >= sameName })
	a.propose(false, func(_ int, p pairing) bool { return p.sameID })
	a.propose(true, func(_ int, p pairing) bool { return p.sameID })
	a.propose(false, func(_ int, p pairing) bool { return p.likeness == nameless })
	a.propose(true, func(_ int, p pairing) bool { return p.likeness >= sameName })
	a.propose(false, func(_ int, p pairing) bool { return p.likeness == similarName })
	a.propose(false, func(int, pairing) bool { return true })
	a.propose(true, func(_ int, p pairing) bool { return p.likeness > otherName })

	missing = a.measureOverlaps(feed)
	a.checkOverlaps()
	for i, p := range a.pairs {
		if p.line == nil {
			continue
		}
		if a.pairs[i].doubt = a.judge(i, p); a.pairs[i].doubt == noRepeat {
			a.pairs[i] = pairing{}
		}
	}
	return a.pairs, missing
}

// dayAmount is the public part of a line.
type dayAmount struct {
	date  book.Date
	units int64
}

// aligner holds the state of [align].
type aligner struct {
	file     *feedImport
	words    []wording // the wording of each row
	pairs    []pairing // the pairing of each row
	byDay    map[dayAmount][]*feedLine
	taken    map[*feedLine]bool
	overlaps map[*feedImport]*overlap

	// Evidence from earlier imports on whether this kind of export has stable, unique IDs.
	idsKept, idsChanged, idsReused bool
}

func (a *aligner) index(feed []*feedLine) {
	rowsByID := map[string][]importRow{}
	for _, row := range a.file.rows {
		if row.ID.ID != "" && row.ID.Kind == bank.KindPayment { // fees and refunds have their payment's ID
			rowsByID[row.ID.ID] = append(rowsByID[row.ID.ID], row)
		}
	}

	for _, f := range feed {
		var firstID string
		for _, in := range f.listings {
			if key := (dayAmount{in.date, f.units}); !slices.Contains(a.byDay[key][max(0, len(a.byDay[key])-1):], f) {
				a.byDay[key] = append(a.byDay[key], f)
			}
			if a.overlaps[in.file] == nil {
				a.overlaps[in.file] = &overlap{
					agreeingOn: map[book.Date]int{},
					repeated:   repeatedRows(a.file, in.file),
				}
			}

			rows := rowsByID[in.id.ID]
			isLine := func(row importRow) bool { return row.Units == f.units && daysBetween(row.Date, in.date) <= daysApart }
			sharesID := len(rows) > 0 && in.id.Kind == bank.KindPayment
			a.idsReused = a.idsReused || (sharesID && !slices.ContainsFunc(rows, isLine))
			if in.id.ID != "" && in.file.Export == a.file.Export {
				a.idsKept = a.idsKept || firstID == in.id.ID
				a.idsChanged = a.idsChanged || (firstID != "" && firstID != in.id.ID)
				firstID = cmp.Or(firstID, in.id.ID)
			}
		}
	}
}

func daysBetween(a, b book.Date) int { return max(a.Sub(b), b.Sub(a)) }

// isSettled reports whether the file is known to list a line, from an earlier reading or an earlier
// release.
func (a *aligner) isSettled(row importRow, p pairing) bool {
	if p.nearby {
		return false
	}
	listedByOldRelease := a.file.converted && p.line.ref == row.Ref
	return p.line.listedBy(a.file) || listedByOldRelease
}

// propose pairs the remaining rows with the acceptable lines of their own days, or of nearby ones.
// The rows that have the closest candidates choose first.
func (a *aligner) propose(nearby bool, accept func(row int, p pairing) bool) {
	var rows []int
	scores := map[int]int{}
	for i := range a.pairs {
		if a.pairs[i].line != nil {
			continue
		}
		if p, score := a.closest(i, nearby, accept); p.line != nil {
			rows = append(rows, i)
			scores[i] = score
		}
	}

	slices.SortStableFunc(rows, func(i, j int) int { return scores[j] - scores[i] })
	for _, i := range rows {
		a.pairs[i], _ = a.closest(i, nearby, accept)
		a.taken[a.pairs[i].line] = true
	}
}

// closest returns the best free line for a row, and its score.
func (a *aligner) closest(i int, nearby bool, accept func(int, pairing) bool) (best pairing, bestScore int) {
	const perWholeDay, perIdentical, perDayApart = 4000, 2000, -100
	row := a.file.rows[i]
	dates := []book.Date{row.Date}
	if nearby {
		dates = append(a.words[i].otherDates[:], centuryLater(row.Date))
		for days := 1; days <= daysApart; days++ {
			dates = append(dates, row.Date.AddDays(-days), row.Date.AddDays(days))
		}
	}

	for _, date := range dates {
		for _, f := range a.byDay[dayAmount{date, row.Units}] {
			if a.taken[f] {
				continue
			}
			p := pairing{line: f, nearby: date != row.Date, likeness: identical}
			if f.ref != row.Ref {
				p.likeness = compareWords(&a.words[i], &f.wording)
			}
			p.sameID = !a.idsReused && slices.ContainsFunc(f.listings, func(in listing) bool { return in.id.same(row.ID) })
			if !accept(i, p) || !a.isPossible(i, p) {
				continue
			}

			score := perDayApart * daysBetween(date, row.Date)
			if p.likeness == identical {
				score += perIdentical
			} else {
				score += resemblance(a.words[i].said(), f.said())
			}
			if slices.ContainsFunc(f.listings, func(in listing) bool { return !a.file.divides(in.file, row.Date) }) {
				score += perWholeDay
			}
			if best.line == nil || score > bestScore {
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
func (a *aligner) isPossible(i int, p pairing) bool {
	row := a.file.rows[i]
	if a.isSettled(row, p) {
		return true
	}
	return slices.ContainsFunc(p.line.listings, func(in listing) bool {
		stableIDs := a.idsKept && !a.idsChanged && !a.idsReused
		switch {
		case in.file.is(a.file), (in.date != row.Date) != p.nearby:
			return false
		case p.nearby && !p.sameID:
			return a.namesDate(i, in) || (a.isMissing(row, in) && !(stableIDs && a.hasOtherID(row, in)))
		case p.nearby, !a.file.divides(in.file, row.Date):
			return true
		}
		if repeats, known := a.overlaps[in.file].repeated[i]; known {
			return repeats
		}
		return !a.hasOtherID(row, in) || (!stableIDs && !p.likeness.conflicts())
	})
}

func (a *aligner) hasOtherID(row importRow, in listing) bool {
	return row.ID.ID != "" && in.id.ID != "" && row.ID.ID != in.id.ID && in.file.Export == a.file.Export
}

// namesDate reports whether an earlier import may have listed row i under another of the row's dates,
// such as its value date.
func (a *aligner) namesDate(i int, in listing) bool {
	row := a.file.rows[i]
	otherID := row.ID.ID != "" && in.id.ID != "" && !in.id.same(row.ID)
	return !otherID && (slices.Contains(a.words[i].otherDates[:], in.date) || in.date == centuryLater(row.Date))
}

// isMissing reports whether, if a row and a listed line were different payments, one of the two files
// should have listed both.
func (a *aligner) isMissing(row importRow, in listing) bool {
	eitherCoversWholeDay := in.file.coversWhole(row.Date) || a.file.coversWhole(in.date)
	eachCoversOthersDay := in.file.covers(row.Date) && a.file.covers(in.date)
	return eitherCoversWholeDay || eachCoversOthersDay
}

// mayBeTwin reports whether the balances suggest that a pair at the start of a file is two equal
// payments. A late payment makes a file seem to cover days that it lists only in part.
func (a *aligner) mayBeTwin(i int, p pairing, in listing) bool {
	row, o := a.file.rows[i], a.overlaps[in.file]
	switch {
	case p.sameID, row.Pending && in.pending:
		return false
	case row.Pending: // a posted payment does not become pending again
		return a.file.isNewerThan(in.file)
	case in.pending:
		return in.file.isNewerThan(a.file)
	case !o.contradicted, row.Date > o.lateUntil:
		return false
	case p.likeness == identical:
		return a.file.startsFrom(in.file) || in.file.startsFrom(a.file)
	}
	return p.likeness.conflicts() || numbersDiffer(&a.words[i], &p.line.wording) || a.file.canShare(in.file, o.shared-row.Units)
}

// judge returns the doubt about a proposed pair. The import with the best evidence decides.
func (a *aligner) judge(i int, p pairing) doubt {
	row := a.file.rows[i]
	if a.isSettled(row, p) {
		return noDoubt
	}

	least := noRepeat
	for _, in := range p.line.listings {
		switch {
		case p.nearby:
			least = min(least, a.judgeOtherDay(i, p, in))
		case in.date != row.Date:
		case a.mayBeTwin(i, p, in):
			least = min(least, unclear)
		case a.file.divides(in.file, row.Date):
			least = min(least, a.judgeDividedDay(i, p, in))
		default:
			least = min(least, a.judgeSharedDay(i, p, in))
		}
	}
	return least
}

// judgeSharedDay judges a pair on a day that one of the two files covers at least as fully as the
// other. If both files list every movement, rows of equal amount are paired one to one.
func (a *aligner) judgeSharedDay(i int, p pairing, in listing) doubt {
	o := a.overlaps[in.file]
	fewGaps := o.agreeing+o.others >= o.gaps()
	switch {
	case p.sameID, a.file.Opening != nil && in.file.Closing != nil:
		return noDoubt
	case p.likeness >= sameName && o.complementary() && a.hasOtherID(a.file.rows[i], in):
		return likelyRepeat
	case p.likeness >= sameName, p.likeness == nameless && fewGaps:
		return noDoubt
	case o.onlyFile > 0 && o.onlyImport > 0:
		return unclear
	case o.agreeing > 0 && fewGaps:
		return noDoubt
	}

	// No name agrees. One export may use codes, or the two may list different people's equal payments.
	const pairsByCoincidence = 3
	if o.others > pairsByCoincidence*(1+o.gaps()) && !a.hasOtherID(a.file.rows[i], in) {
		return noDoubt
	}
	return unclear
}

// judgeDividedDay judges a pair on the day on which one file ends and the other begins.
func (a *aligner) judgeDividedDay(i int, p pairing, in listing) doubt {
	row, o := a.file.rows[i], a.overlaps[in.file]
	if repeats, known := o.repeated[i]; known && !repeats {
		return noRepeat
	} else if known {
		return noDoubt
	}

	switch {
	case p.sameID && (!p.likeness.conflicts() || in.file.Export != a.file.Export):
		return noDoubt
	case p.line.who+p.line.text == "" && p.likeness != identical: // the line's text was erased, or another treasurer imported it
		if others := in.file.rowsOn(row.Date) - 1; others > 0 && o.agreeingOn[row.Date] == others {
			return noDoubt // the file repeats the rest of that day by name
		}
		return likelyRepeat
	case p.likeness < sameName, p.likeness == sameName && numbersDiffer(&a.words[i], &p.line.wording):
		return unclear
	}

	// A download that includes its whole first day repeats every earlier row of that day.
	agreeing := o.agreeingOn[row.Date]
	repeatsDay := func(later, earlier *feedImport) bool {
		return later.follows(earlier, row.Date) && agreeing == earlier.rowsOn(row.Date)
	}
	wholeDay := repeatsDay(a.file, in.file) || repeatsDay(in.file, a.file)
	renumbered := a.idsChanged || a.idsReused || agreeing > 1
	if wholeDay && (renumbered || !a.hasOtherID(row, in)) {
		return noDoubt
	}
	return likelyRepeat
}

// judgeOtherDay judges a pair whose dates differ.
func (a *aligner) judgeOtherDay(i int, p pairing, in listing) doubt {
	switch {
	case p.sameID && a.isMissing(a.file.rows[i], in) && !p.likeness.conflicts():
		return noDoubt
	case p.sameID, a.namesDate(i, in):
		return unclear
	case a.overlaps[in.file].complementary() && a.file.Closing == nil:
		return noRepeat
	}
	return redated
}

// repeatedRows uses the balances to decide which rows two files share on the day on which one ends
// and the other begins. The result is keyed by index in file.rows, and is nil if the balances prove
// nothing.
func repeatedRows(file, other *feedImport) map[int]bool {
	var day book.Date
	var shared int64 // the sum of the rows that both have
	switch {
	case file.Closing != nil && file.Closing.Later, other.Closing != nil && other.Closing.Later:
		return nil
	case file.follows(other, file.first) && file.Opening != nil && other.Closing != nil:
		day = file.first
		shared = other.closingFor(file) - *file.Opening
	case other.follows(file, file.last) && other.Opening != nil && file.Closing != nil:
		day = file.last
		shared = file.closingFor(other) - *other.Opening
	default:
		return nil
	}

	var rows []int // The day's rows, starting at the end that touches the other file.
	for i, row := range file.rows {
		if row.Date == day && (!row.Pending || other.hasRowLike(row)) {
			rows = append(rows, i)
		}
	}
	if day != file.first {
		slices.Reverse(rows)
	}

	var fitting []int // the row counts whose amounts add up to the shared sum
	for n := 0; n <= len(rows); n++ {
		if shared == 0 {
			fitting = append(fitting, n)
		}
		if n < len(rows) {
			shared -= file.rows[rows[n]].Units
		}
	}
	if len(fitting) != 1 {
		return nil
	}

	// A file of one day may be sorted either way, so it can only share all of its rows or none.
	sharesSomeRows := fitting[0] > 0 && fitting[0] < len(rows)
	if file.first == file.last && sharesSomeRows {
		return nil
	}

	repeated := map[int]bool{}
	for n, i := range rows {
		repeated[i] = n < fitting[0]
	}
	return repeated
}
